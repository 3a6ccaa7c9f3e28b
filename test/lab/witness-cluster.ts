/** Two servers and a witness that fence by watchdog, with a service whose data are in the folder that all hosts share. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage } from './lab-test.ts';

export const SERVERS = ['node1', 'node2'];
export const WITNESS_PROGRAMS = ['/usr/sbin/sbd', '/usr/bin/corosync-qnetd', '/usr/sbin/corosync-qdevice'];

/** While this file exists, the service ignores its stop, as a database does whose disk hangs. A boot deletes it. */
export const STUCK_FILE = '/run/ledger-is-stuck';

const formatWriter = (ledger: string): string => `#!/bin/bash
trap '[ -e ${STUCK_FILE} ] || exit 0' TERM
writer=$HOSTNAME/$EPOCHREALTIME
exec 3<> <(:)
while :; do echo "$EPOCHREALTIME $writer" >>${ledger}; read -rt 0.05 -u 3; done
`;

const UNIT = '[Service]\nExecStart=/bin/bash /usr/local/bin/ledger\nTimeoutStopSec=100\n';

const locateLedger = (hosts: Hosts): string => join(hosts.sharedFolder, 'ledger');

/** Gives all hosts but the last one the package and the service. `sbd` is enabled there, as its package leaves it. */
export async function prepareServers(hosts: Hosts): Promise<void> {
  const servers = hosts.selectFirst(hosts.names.length - 1);
  await hosts.allowSsh();
  await servers.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}`);

  writeFileSync(locateLedger(hosts), '');
  await servers.writeFile('/usr/local/bin/ledger', formatWriter(locateLedger(hosts)));
  await servers.writeFile('/etc/systemd/system/ledger.service', UNIT);

  // The hosts have no watchdog: sbd resets them itself, up to two seconds later than a watchdog would.
  await servers.executeOnAll(`sed -i 's|^SBD_WATCHDOG_DEV=.*|SBD_WATCHDOG_DEV=/dev/null|' /etc/default/sbd
    systemctl enable sbd`);
}

export const addLedger = (hosts: Hosts): Promise<string> =>
  hosts.execute(
    'node1',
    `crm --wait configure primitive ledger systemd:ledger op start timeout=100s op stop timeout=120s op monitor interval=10s timeout=100s`,
  );

export interface Entry {
  readonly timeMs: number;
  /** The host, a slash, and the time at which the process has started. */
  readonly writer: string;
}

export const readLedger = (hosts: Hosts): readonly Entry[] =>
  [...readFileSync(locateLedger(hosts), 'utf8').matchAll(/^(\S+) (\S+)\n/gm)].map(([, time, writer]) => ({
    timeMs: Number(time) * 1000,
    writer,
  }));

export const clearLedger = (hosts: Hosts): void => writeFileSync(locateLedger(hosts), '');

/** Both servers are online and idle, and have the vote of the witness. */
export async function waitUntilWhole(hosts: Hosts): Promise<void> {
  const check = `corosync-quorumtool | grep -q '^Total votes: *3' && crm_mon -1 | grep -q 'Online: . node1 node2 ' &&
    timeout 20 crm_resource --wait`;
  const isWhole = async () => (await hosts.succeeds('node1', check)) && hosts.succeeds('node2', check);
  await waitUntil('both servers are online, and have three votes', isWhole, 240_000);
}
