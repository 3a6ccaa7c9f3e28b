/** `crm cluster start`, `stop`, `restart`, `enable` and `disable`. */
import { type ClusterHost, selectHosts } from '../hosts/cluster-hosts.ts';
import { reportFailures, runOnHost, runOnHosts } from '../hosts/run-on-hosts.ts';
import { SKIP_DELAY_SCRIPT } from '../sbd/start-delay.ts';
import type { Session } from '../shell/session.ts';

interface Step {
  readonly script: string;
  /** Completes "cannot …". Default: the script. */
  readonly purpose?: string;
  /** Printed for each node afterwards. */
  readonly result?: string;
}

const START: readonly Step[] = [
  { script: SKIP_DELAY_SCRIPT, purpose: 'skip the start delay of sbd' },
  { script: 'systemctl start corosync pacemaker', result: 'started' },
];

/** All nodes stop their services before the first one leaves Corosync. Otherwise the last nodes would lose the quorum. */
const STOP: readonly Step[] = [
  { script: 'systemctl stop pacemaker' },
  { script: 'systemctl stop corosync', result: 'stopped' },
];

const ACTIONS = {
  start: START,
  stop: STOP,
  restart: [...STOP, ...START],
  enable: [{ script: 'systemctl --quiet enable corosync pacemaker', result: 'starts after a boot' }],
  disable: [
    { script: 'systemctl --quiet disable corosync pacemaker', result: 'does not start after a boot' },
  ],
} as const satisfies Readonly<Record<string, readonly Step[]>>;

/** Stopping the services of a node takes as long as their agents need. */
const TIMEOUT_SECONDS = 1800;

/** Controls the cluster's services on the given nodes, on all with `--all`, and otherwise on this host. */
export async function controlServices(
  session: Session,
  action: keyof typeof ACTIONS,
  words: readonly string[],
): Promise<boolean> {
  const names = words.filter(word => word !== '--all');
  const all = await selectHosts(session, []);
  const selected = names.length === 0 ? all : await selectHosts(session, names);
  if (all === undefined || selected === undefined) return false;
  const isDefault = names.length === 0 && !words.includes('--all');
  const hosts = isDefault ? selected.filter(({ host }) => host === undefined) : selected;
  if (hosts.length === 0)
    return session.error('this host is not in corosync.conf; name the nodes or use --all');
  if (
    (action === 'stop' || action === 'restart') &&
    hosts.length < all.length &&
    !(await confirmQuorumLoss(session, hosts))
  )
    return false;
  for (const { script, purpose = `execute "${script}"`, result } of ACTIONS[action] as readonly Step[]) {
    const results = await runOnHosts(session, hosts, { script, timeoutSeconds: TIMEOUT_SECONDS });
    if (!reportFailures(session, hosts, results, purpose)) return false;
    if (result !== undefined) for (const { name } of hosts) session.info(`${name}: the cluster ${result}`);
  }
  return true;
}

/** Asks before a stop that would make the other nodes stop their services, too. */
async function confirmQuorumLoss(session: Session, hosts: readonly ClusterHost[]): Promise<boolean> {
  for (const host of hosts) {
    const { output } = await runOnHost(session, host, {
      script: 'corosync-quorumtool -s',
      timeoutSeconds: 20,
    });
    const readNumber = (label: string) => Number(new RegExp(`^${label}:\\s*(\\d+)`, 'm').exec(output)?.[1]);
    const votes = readNumber('Total votes');
    const quorum = readNumber('Quorum');
    // Without Corosync, the host has no vote that could be missing.
    if (!(votes >= quorum)) continue;
    if (votes - hosts.length >= quorum) return true;
    session.warn(
      `the remaining nodes would have ${votes - hosts.length} votes and need ${quorum}: all services would stop`,
    );
    return (await session.confirm('Stop anyway')) || session.error('not confirmed; nothing was changed');
  }
  return true;
}
