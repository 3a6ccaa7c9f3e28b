/**
 * `sbd` reads its settings only when Corosync starts, and nodes with different settings cannot fence each other safely. So
 * all nodes restart together, in maintenance mode: their services continue.
 */
import { isTrue } from '../../core/model/boolean.ts';
import { attribute } from '../../core/xml/element.ts';
import { waitForNodes } from '../setup/cluster-state.ts';
import type { Session } from '../shell/session.ts';
import { formatOptionCommand, type SbdCluster } from './cluster.ts';
import { runEverywhere, skipStartDelay } from './hosts.ts';

const START_TIMEOUT_SECONDS = 180;

const START_SCRIPT = `systemctl start corosync pacemaker || exit
! systemctl --quiet is-enabled corosync-qdevice 2>/dev/null || systemctl start corosync-qdevice`;

const DLM_SCRIPT = `! pidof dlm_controld >/dev/null ||
  { echo 'DLM runs, and does not survive a restart of Corosync: stop its resources first' >&2; exit 1; }`;

/** Checks that the cluster can restart, and asks the user if services run or `warnings` has entries. */
export async function confirmRestart(
  session: Session,
  cluster: SbdCluster,
  warnings: readonly string[],
): Promise<boolean> {
  const missing = await waitForNodes(session.io.runCommand, listNames(cluster), { timeoutSeconds: 10 });
  if (missing.length > 0) return session.error(`all nodes must be online, but not: ${missing.join(', ')}`);
  if (!(await runEverywhere(session, cluster.hosts, DLM_SCRIPT, 'restart the cluster'))) return false;
  const hasServices = cluster.primitives.some(primitive => attribute(primitive, 'class') !== 'stonith');
  const texts = [
    ...warnings,
    ...(hasServices
      ? ['the cluster restarts on all nodes; meanwhile the services continue, but are not recovered']
      : []),
  ];
  for (const text of texts) session.warn(text);
  return (
    texts.length === 0 ||
    (await session.confirm('Continue')) ||
    session.error('not confirmed; nothing was changed ("crm --force" confirms)')
  );
}

const listNames = ({ hosts }: SbdCluster): readonly string[] => hosts.map(({ name }) => name);

interface Changes {
  /** Runs while the cluster is stopped. */
  readonly changeHosts: () => Promise<boolean>;
  /** Commands that change the CIB after the start. */
  readonly commands: readonly string[];
}

export async function restartCluster(
  session: Session,
  cluster: SbdCluster,
  { changeHosts, commands }: Changes,
): Promise<boolean> {
  const { hosts, properties } = cluster;
  const changeCib = (lines: readonly string[]) =>
    runEverywhere(session, [hosts[0]], ['set -e', ...lines].join('\n'), 'change the CIB');
  const wasInMaintenance = isTrue(properties.get('maintenance-mode'));
  // A node whose new watchdog does not fit the old timeout would leave the cluster.
  const oldTimeouts = ['stonith-watchdog-timeout', 'fencing-watchdog-timeout'].filter(name =>
    properties.has(name),
  );
  session.info('restarting the cluster on all nodes');
  const isDone =
    (await changeCib([
      formatOptionCommand('maintenance-mode', 'true'),
      ...oldTimeouts.map(name => formatOptionCommand(name)),
      'crm_resource --wait',
    ])) &&
    (await runEverywhere(session, hosts, 'systemctl stop pacemaker', 'stop Pacemaker')) &&
    (await runEverywhere(session, hosts, 'systemctl stop corosync', 'stop Corosync')) &&
    (await changeHosts()) &&
    (await skipStartDelay(session, hosts)) &&
    (await runEverywhere(session, hosts, START_SCRIPT, 'start the cluster')) &&
    (await waitForStart(session, cluster)) &&
    (await changeCib([
      ...commands,
      'crm_resource --wait',
      ...(wasInMaintenance ? [] : [formatOptionCommand('maintenance-mode')]),
    ]));
  // The shell's connection has ended with pacemakerd.
  await session.close();
  if (!isDone)
    return session.error(
      'the cluster stays in maintenance mode, perhaps without fencing. Correct the problem, run "crm cluster start --all", and repeat the command',
    );
  if (wasInMaintenance)
    session.warn('the cluster was in maintenance mode, and stays there: "crm maintenance off" ends it');
  return true;
}

async function waitForStart(session: Session, cluster: SbdCluster): Promise<boolean> {
  const missing = await waitForNodes(session.io.runCommand, listNames(cluster), {
    timeoutSeconds: START_TIMEOUT_SECONDS,
  });
  return (
    missing.length === 0 ||
    session.error(
      `not online after the restart: ${missing.join(', ')}; see "journalctl -u sbd -u pacemaker" there`,
    )
  );
}
