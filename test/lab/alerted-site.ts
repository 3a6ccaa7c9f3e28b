/** The three servers of the guides for PostgreSQL, with an alert agent that appends to a file on each. */
import assert from 'node:assert/strict';
import { chmodSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { type Hosts, waitUntil } from './hosts.ts';
import { DATA, SLOW_MS } from './postgresql.ts';
import { createSite, type DatabaseSite } from './postgresql-site.ts';

export const NEEDED_FILES = [DATA, '/usr/bin/pgbackrest'];
/** The longest delay of the alerts in these tests, and the time in which the DC sends one. */
export const ALERT_DELAY_MS = 100_000;

const AGENT = '/usr/lib/pacemaker-ts/alerts/alert_file.sh.sample';
const ALERTS = '/var/lib/alerts';

/** The fourth host is the client. */
export async function createAlertedSite(hosts: Hosts, packageFile?: string): Promise<DatabaseSite> {
  const site = await createSite(hosts, packageFile);
  const nodes = hosts.selectFirst(site.nodes.length);
  chmodSync(hosts.sharedFolder, 0o755);
  await site.run('node1', `install -d -o postgres ${hosts.sharedFolder}/backup`);
  await nodes.executeOnAll(`set -e; mkdir -p /mnt; ln -s ${hosts.sharedFolder}/backup /mnt
install -m 666 /dev/null ${ALERTS}`);

  await site.run('node1', `crm configure alert file ${AGENT} meta incidents=true to ${ALERTS}`);
  await site.follow('operating/replicated-database.md', 'crm_mon');
  await site.follow('operating/postgresql-backups.md', 'postgresql-restore');
  await site.client.start();
  await site.expectWhole();
  return site;
}

/** Those of all nodes, sorted, such as `open: node3 is not ready for shop: …`. */
export async function listAlerts({ hosts, nodes }: DatabaseSite): Promise<readonly string[]> {
  const files = await Promise.all(nodes.map(node => hosts.execute(node, `cat ${ALERTS}`)));
  return (files.join('').match(/(?<=Incident \S+ is ).*/g) ?? []).sort();
}

export async function waitForAlerts(site: DatabaseSite, count: number): Promise<readonly string[]> {
  const hasArrived = async () => (await listAlerts(site)).length >= count || wait(1000, false);
  await waitUntil(`${count} alerts`, hasArrived, 3 * ALERT_DELAY_MS);
  return listAlerts(site);
}

/** The hourly check can come at any time, and its result stays for an hour. */
export const checkNodes = ({ hosts, nodes }: DatabaseSite) =>
  Promise.all(nodes.map(node => hosts.succeeds(node, 'systemctl start pacemaker-check')));

/** Waits for the line of the monitoring, without a new check of the nodes. */
export async function waitForLine({ hosts }: DatabaseSite, pattern: RegExp): Promise<void> {
  let line = '';
  const isReached = async () => {
    line = await hosts.execute('node1', 'crm_mon -s 2>&1 || true');
    return pattern.test(line) || wait(1000, false);
  };
  await waitUntil(`${pattern}`, isReached, SLOW_MS).catch(() => assert.fail(line));
}

export async function readDc(site: DatabaseSite, host = 'node1'): Promise<string> {
  return (await site.run(host, 'crmadmin --dc_lookup --quiet')).trim();
}

/** As in the guide: a drain, the reboot, and the end of the standby. */
export async function reboot(site: DatabaseSite, node: string): Promise<void> {
  const { hosts } = site;
  await site.run(node, `crm node drain ${node}; touch /run/not-rebooted`);
  await hosts.succeeds(node, 'systemctl reboot');

  const isBack = `test ! -e /run/not-rebooted && crmadmin -S ${node} | grep -Eq 'S_IDLE|S_NOT_DC'`;
  await waitUntil(
    `${node} is back`,
    async () => (await hosts.succeeds(node, isBack)) || wait(1000, false),
    SLOW_MS,
  );
  await site.run(node, `crm --wait node online ${node}`);
}
