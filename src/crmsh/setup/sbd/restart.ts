/**
 * `sbd` reads its settings only when Corosync starts, and nodes with different settings cannot fence each other safely. So
 * all nodes restart together, in maintenance mode: their services continue.
 */

import { attribute } from '../../../core/xml/element.ts';
import { setProperty } from '../../../planning/procedures/setup/operations.ts';
import { predictEdits } from '../../../planning/procedures/setup/predict-edits.ts';
import {
  findSbdObstacle,
  isUnfinished,
  type Restart,
  type SbdChange,
} from '../../../planning/procedures/setup/restart-steps.ts';
import { admitChange } from '../../cib/admit.ts';
import type { Session } from '../../session/session.ts';
import { prepareRestart, runRestart } from '../maintenance-restart.ts';
import type { SbdCluster } from './cluster.ts';

interface Changes extends Omit<SbdChange, 'kind' | 'timeouts'> {
  /** The command that the health shows. */
  readonly command: string;
  /** The user must confirm them. */
  readonly warnings: readonly string[];
}

export async function restartCluster(
  session: Session,
  cluster: SbdCluster,
  { command, warnings, ...change }: Changes,
): Promise<boolean> {
  const begin = session.accept(
    await prepareRestart(session, cluster.hosts, '/var/lib/pacemaker/sbd-change.json'),
  );
  if (begin === undefined) return false;
  const obstacle = findSbdObstacle(begin.first);
  if (obstacle !== undefined) return session.error(obstacle);

  const timeouts = [...cluster.properties].filter(
    ([name]) => change.task !== undefined && /^(?:stonith|fencing)-watchdog-timeout$/.test(name),
  );
  if (!(await admitEdits(session, cluster, { ...change, timeouts }))) return false;
  if (!(await confirmRestart(session, cluster, warnings))) return false;

  session.info('restarting the cluster on all nodes');
  const restart: Restart = {
    ...begin,
    record: isUnfinished(begin.first) ? begin.record : undefined,
    command,
    change: { kind: 'sbd', ...change, timeouts },
  };
  return runRestart(session, restart, {
    advice:
      'the cluster stays in maintenance mode, perhaps without fencing. Correct the problem, run "crm cluster start --all", and repeat the command on this host',
  });
}

/** The edits follow the restart, when no refusal could undo the changes of the hosts. The restart itself waits for the quorum. */
async function admitEdits(
  session: Session,
  { cib: before }: SbdCluster,
  { task, timeouts, edits }: Omit<SbdChange, 'kind'>,
): Promise<boolean> {
  if (task === undefined) return true;

  const after = predictEdits(before, [
    ...timeouts.map(([name]) => setProperty(name)),
    // The DC sets this option.
    setProperty('have-watchdog', String(task.kind === 'write-sbd')),
    ...edits,
  ]);

  // The set-up has tested the devices on the hosts, and the agent would reject a disk that has no header yet.
  const change = { before, after, write: undefined, inspect: async () => [] };
  return (await admitChange(session, change, { isConfirmed: true })) !== undefined;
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
    session.error('not confirmed; nothing was changed ("crm --yes" confirms)')
  );
}
