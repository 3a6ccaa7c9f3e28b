/**
 * `sbd` reads its settings only when Corosync starts, and nodes with different settings cannot fence each other safely. So
 * all nodes restart together, in maintenance mode: their services continue.
 */
import { attribute } from '../../core/xml/element.ts';
import { quoteForShell } from '../../system/ssh/host-command.ts';
import {
  isUnfinished,
  prepareRestart,
  runOnAll,
  runRestart,
  type Stage,
} from '../setup/maintenance-restart.ts';
import { type Facts, isActive, isStopped, listNames } from '../setup/observation.ts';
import { waitOrStop } from '../setup/steps.ts';
import { listRemoteResets } from '../setup/takeover-checks.ts';
import { runHere, WAIT_UNTIL_IDLE } from '../setup/takeover-status.ts';
import type { Session } from '../shell/session.ts';
import { formatOptionCommand, type SbdCluster } from './cluster.ts';

/** Its unit follows that of Corosync with a delay. */
const SBD_SECONDS = 30;

interface Changes {
  /** Whether `sbd` runs afterwards. */
  readonly usesSbd: boolean;
  /** The user must confirm them. */
  readonly warnings: readonly string[];
  readonly prepare?: () => Promise<boolean>;
  /** Runs while the cluster is stopped. */
  readonly changeHosts: () => Promise<boolean>;
  /** Commands that change the CIB after the start. */
  readonly commands: readonly string[];
}

function findObstacle({ hosts, status }: Facts): string | undefined {
  const users = listNames(hosts.filter(({ hasDlm }) => hasDlm));
  if (users === '') return status && listRemoteResets(status)[0];
  return `${users}: cannot restart the cluster: DLM runs, and does not survive a restart of Corosync: stop its resources first`;
}

const changeCib = (title: string, lines: readonly string[]): Stage => ({
  title,
  run: ({ session }) => runHere(session, ['set -e', ...lines, WAIT_UNTIL_IDLE].join('\n')),
});

/** The cluster must not count on the reset of a node that no `sbd` watches. */
const requireSbd =
  (isNeeded: boolean): NonNullable<Stage['check']> =>
  now => {
    const { hosts } = now;
    const wrong = listNames(hosts.filter(host => !(isNeeded ? isActive : isStopped)(host, 'sbd')));
    return wrong === ''
      ? undefined
      : waitOrStop(
          now,
          'sbd',
          SBD_SECONDS,
          `sbd ${isNeeded ? 'does not run' : 'still runs'} on ${wrong}; see "journalctl -u sbd" there`,
        );
  };

export async function restartCluster(
  session: Session,
  cluster: SbdCluster,
  changes: Changes,
): Promise<boolean> {
  const { usesSbd, warnings, prepare, changeHosts, commands } = changes;
  const begin = session.accept(
    await prepareRestart(session, cluster.hosts, '/var/lib/pacemaker/sbd-change.json'),
  );
  if (begin === undefined) return false;
  const obstacle = findObstacle(begin.first);
  if (obstacle !== undefined) return session.error(obstacle);
  if (!(await confirmRestart(session, cluster, warnings))) return false;
  // A node whose new watchdog does not fit the old timeout would leave the cluster.
  const timeouts = [...cluster.properties].filter(([name]) =>
    /^(?:stonith|fencing)-watchdog-timeout$/.test(name),
  );
  session.info('restarting the cluster on all nodes');
  return runRestart(session, {
    ...begin,
    record: isUnfinished(begin.first) ? begin.record : undefined,
    command: usesSbd ? 'crm sbd' : 'crm sbd purge',
    findObstacle,
    firstStages: prepare === undefined ? [] : [{ title: 'Initialize the new disks', run: prepare }],
    beforeStop: [
      changeCib(
        'Delete the timeout',
        timeouts.map(([name]) => formatOptionCommand(name)),
      ),
    ],
    afterStop: [{ title: 'Stop Corosync', run: runOnAll('stop Corosync', 'systemctl stop corosync') }],
    change: { title: 'Change the settings', check: requireSbd(false), run: changeHosts },
    lastStages: [{ ...changeCib('Change the CIB', commands), check: requireSbd(usesSbd) }],
    undoStages: [
      changeCib(
        'Restore the timeout',
        timeouts.map(([name, value]) => formatOptionCommand(name, quoteForShell(value))),
      ),
    ],
    advice:
      'the cluster stays in maintenance mode, perhaps without fencing. Correct the problem, run "crm cluster start --all", and repeat the command on this host',
  });
}

/** Asks the user if services run or `warnings` has entries. */
async function confirmRestart(
  session: Session,
  cluster: SbdCluster,
  warnings: readonly string[],
): Promise<boolean> {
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
