/**
 * A stray copy is a unit that somebody has started outside the cluster. Suppose it runs on node2, with its files in the empty mount
 * point. A move would mount the disk over them, and the start of the unit would keep that process: its writes never reach the disk.
 * So a start with `unitsToStop` begins with the stops of these units. Invariants:
 *
 * 1. The start has one result. It fails, without a run of its agent, if one of the stops fails. That has no node fenced.
 * 2. Each stop has the timeout of its own resource, and then the start has its whole timeout.
 * 3. A unit that this executor has started or found active is no stray copy, so a repeated start restarts nothing.
 */
import type { UnitOnDisk } from '../../cib/units-on-disks.ts';
import type { ExecutorAction } from '../../messages/executor.ts';
import { isSameUnit } from '../../model/known-agents.ts';
import { EXECUTION, OCF } from '../../model/operation-status.ts';
import { isActive, type Outcome } from './outcome.ts';
import type { ActionRun, ExecutorState } from './state.ts';

/** The action whose agent runs now. */
export const getCurrentAction = ({ strayActions, action }: Omit<ActionRun, 'effect'>): ExecutorAction =>
  strayActions?.[0] ?? action;

/** The actions that precede a start. Must be called before the start marks its own resource as active. */
export function listStrayActions(
  { activeResources }: ExecutorState,
  { unitsToStop = [], asker, node, call, interval }: ExecutorAction,
): readonly ExecutorAction[] {
  // Invariant 3. Another resource can have the same unit.
  const isOfCluster = ({ resource, agent }: UnitOnDisk): boolean =>
    activeResources.has(resource) ||
    [...activeResources.values()].some(other => isSameUnit(other.agent, agent));

  return unitsToStop
    .filter(unit => !isOfCluster(unit))
    .flatMap(({ resource, agent, stopTimeout: timeout }) => {
      // The class `service` can be an init script, whose stop may fail without the disk. The monitor of a unit would wait for one
      // that keeps restarting, and its stop does nothing if it is inactive.
      const operations = agent.standard === 'systemd' ? ['stop'] : ['monitor', 'stop'];
      const parameters = { CRM_meta_timeout: String(timeout) };
      const common = { asker, ...(node !== undefined && { node }), call, interval };
      return operations.map(operation => ({ ...common, resource, agent, operation, timeout, parameters }));
    });
}

/** Returns the actions that are left after the first has ended, or nothing if the start must fail. */
export function findNextStrayActions(
  [ended, ...rest]: readonly ExecutorAction[],
  outcome: Outcome,
): readonly ExecutorAction[] | undefined {
  const { status, exitStatus } = outcome;
  const withoutUnit = rest.filter(({ resource }) => resource !== ended?.resource);

  // The program can be on the disk itself.
  if (status === EXECUTION.notInstalled || exitStatus === OCF.notInstalled) return withoutUnit;
  if (status !== EXECUTION.done) return undefined;

  if (ended?.operation === 'monitor') return isActive(outcome) ? rest : withoutUnit;
  return exitStatus === OCF.ok ? rest : undefined;
}

/** The outcome of the start. Another exit status than 1 could ban the group from all nodes. */
export const describeFailedStrayStop = (
  { agent }: ExecutorAction,
  { status, exitReason }: Outcome,
): Outcome => ({
  status,
  exitStatus: OCF.unknownError,
  exitReason: `${agent.type} runs outside the cluster, and "systemctl stop ${agent.type}" must succeed first${exitReason === undefined ? '' : `: ${exitReason}`}`,
});
