/**
 * Debian's crmsh and pcs, unmodified, and the resource agents of Debian manage services on this project's cluster.
 * Every command has to succeed and to have its effect on the cluster. With `PACEMAKER_REFERENCE=1`, the hosts run Debian's
 * Pacemaker instead, which shows that the expected effects are Pacemaker's.
 */
import assert from 'node:assert/strict';
import { copyFileSync, existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { CRMSH, EFFECT_TIMEOUT_MS, performCommands, withCluster } from './client-cluster.ts';
import { CRMSH_COMMANDS, PCS_COMMANDS } from './client-commands.ts';
import { findObstacle, waitUntil } from './hosts.ts';

const CLIENTS = [CRMSH, '/usr/sbin/pcs'];
const SERVICES = [
  'nginx',
  'apache2',
  'haproxy',
  'mariadbd',
  'redis-server',
  'rsync',
  'socat',
  'ifconfig',
  '/usr/lib/galera/libgalera_smm.so',
  '/usr/lib/postgresql/15/bin/pg_ctl',
];

const findMissing = (programs: readonly string[]): string | undefined =>
  programs.find(program => !['/usr/sbin', '/usr/bin'].some(folder => existsSync(resolve(folder, program))));

const skipWithout = (programs: readonly string[]): string | false => {
  const missing = findMissing(programs);
  return findObstacle() ?? (missing === undefined ? false : `${missing} is not installed`);
};

for (const [client, commands] of Object.entries({ crmsh: CRMSH_COMMANDS, pcs: PCS_COMMANDS })) {
  test(`everyday commands of ${client}`, { skip: skipWithout(CLIENTS), timeout: 3_600_000 }, context =>
    withCluster(3, ({ hosts }) => performCommands(context, hosts, commands)),
  );
}

const AGENTS = readFileSync(join(import.meta.dirname, 'agents.crm'), 'utf8');

test(
  'agents of Debian start, monitor, promote and stop',
  { skip: skipWithout(SERVICES), timeout: 1_200_000 },
  context =>
    withCluster(1, async ({ hosts }) => {
      for (const name of ['agents.sh', 'agents.crm'])
        copyFileSync(join(import.meta.dirname, name), join(hosts.sharedFolder, name));
      const execute = (command: string) => hosts.execute('node1', command);
      const readStatus = async () => {
        const status = await execute('crm_resource --wait --timeout=600s && crm_mon -1 -r');
        assert.doesNotMatch(status, /FAILED|Failed Resource Actions/, status);
        return status;
      };
      await execute(`sh ${hosts.sharedFolder}/agents.sh`);
      await execute(`/usr/bin/crm configure load update ${hosts.sharedFolder}/agents.crm`);
      // Some agents set their promotion score only in a later monitor.
      const isPromoted = async () =>
        (await readStatus()).match(/Promoted: \[ node1 \]/g)?.length ===
        AGENTS.match(/promotable=true/g)?.length;
      await waitUntil('all clones are promoted', isPromoted, 5 * EFFECT_TIMEOUT_MS);
      const active = await readStatus();
      context.diagnostic(active);
      assert.doesNotMatch(active, /Stopped/);
      const history = await execute('cibadmin --query --scope status');
      for (const [, id] of AGENTS.matchAll(/^primitive (\S+)/gm))
        assert.ok(
          new RegExp(`id="${id}_monitor_[1-9][^>]* rc-code="[08]"`).test(history),
          `${id} is monitored`,
        );
      await execute('crm_attribute -n stop-all-resources -v true');
      assert.doesNotMatch(await readStatus(), /Started|Promoted:|Unpromoted:/);
    }),
);
