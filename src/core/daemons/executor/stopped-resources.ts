/**
 * A start that executed nothing needs no stop. Suppose the agent has been removed from an idle node. Its start fails there,
 * and so would the stop that follows, for which the node would be fenced. Invariants:
 *
 * 1. Only the agent proves that a resource is stopped: by a probe or a stop. A cleanup deletes that proof, and so does the
 *    crash of the executor.
 * 2. The stop is tried all the same, and its result counts if the agent runs: somebody may have started the service by hand.
 *    The exception is a route with `self-heal`: see `acceptNeedlessStop`.
 * 3. A stop that executes nothing succeeds only with the proof `nothing-executed`. Any other stop can be for a migration
 *    that has failed on the other node.
 *
 * | proof | the last of these has happened |
 * | --- | --- |
 * | `stopped` | The agent has reported the resource as stopped. |
 * | `nothing-executed` | A start of the stopped resource has executed nothing, or a later probe has found the agent still unusable. |
 * | `agent-unusable` | The stop after such a start has executed nothing either. |
 */

import { withEntry, withoutEntry } from '../../base/map-edits.ts';
import type { StopProof } from '../../messages/executor.ts';
import { EXECUTION, OCF } from '../../model/operation-status.ts';
import type { Outcome } from './outcome.ts';
import { triesStop } from './route-trial.ts';
import { type ActionRun, type ExecutorState, isClusterService, isProbeAction, type Turn } from './state.ts';

const NOTHING_TO_STOP: Outcome = {
  status: EXECUTION.done,
  exitStatus: OCF.ok,
  exitReason: 'no stop was needed, because the start had executed nothing',
};

/** A stop is repeated only after its agent has run, and has failed or left a part of the service. */
export const isNeedlessStop = (
  { stoppedResources }: ExecutorState,
  { action, remains, misses }: Omit<ActionRun, 'effect'>,
): boolean =>
  action.operation === 'stop' &&
  stoppedResources.get(action.resource) === 'nothing-executed' &&
  remains === undefined &&
  misses === undefined;

/** Returns the outcome that counts. The stop of a route fails here for the same cause as its trial. */
export const acceptNeedlessStop = ({ state }: Turn, run: ActionRun, outcome: Outcome): Outcome =>
  (run.executedNothing || triesStop(state, run.action)) && isNeedlessStop(state, run)
    ? NOTHING_TO_STOP
    : outcome;

export function updateStopProof(turn: Turn, run: ActionRun, outcome: Outcome): void {
  if (!isClusterService(run.action)) return;
  const { resource, isFirstProbe } = run.action;
  // After a cleanup during the run, only the next probe counts.
  if (!turn.state.resourceActions.has(resource)) return;

  // A cleanup does not reach `pacemaker-remoted`, so its holder marks the probe that follows.
  const proof = isFirstProbe ? undefined : turn.state.stoppedResources.get(resource);
  setStopProof(turn, resource, findNextProof(proof, run, outcome));
}

/**
 * Returns why the resource is known to be stopped after a run, or undefined if it may be active. A wrong proof lets a later stop
 * succeed beside a running service; a missing one has the node fenced for an agent that cannot run.
 */
function findNextProof(
  proof: StopProof | undefined,
  { action, executedNothing }: ActionRun,
  { status, exitStatus }: Outcome,
): StopProof | undefined {
  const hasReturned = (expected: number): boolean => status === EXECUTION.done && exitStatus === expected;
  switch (action.operation) {
    case 'stop':
      if (!hasReturned(OCF.ok)) return undefined;
      // Invariant 3: after a stop that was accepted without its agent, the next stop is not needless.
      return executedNothing ? 'agent-unusable' : 'stopped';

    case 'start':
      // An agent that has run may have done a part of its work, with any exit status.
      return proof !== undefined && executedNothing ? 'nothing-executed' : undefined;

    case 'monitor':
      // A recurring monitor also reports "not running" for a crashed service, whose workers may be left.
      if (hasReturned(OCF.notRunning)) return isProbeAction(action) ? 'stopped' : proof;
      // `self-heal` probes before each attempt. That probe must not bring the fencing that the start has avoided. With `stopped`, no such
      // start has happened since the agent last worked, so the probe is an ordinary failure, like that of a recurring monitor.
      if (executedNothing && isProbeAction(action) && proof !== 'stopped') return proof && 'nothing-executed';
      // A cancelled monitor has found nothing. After any other outcome, the service may run.
      return status === EXECUTION.cancelled ? proof : undefined;

    case 'notify':
      // A notification starts no service.
      return proof;

    default:
      // The proof ends even if the agent has not run: before `migrate_from`, the other node has sent the service here.
      return undefined;
  }
}

export function setStopProof(turn: Turn, resource: string, proof: StopProof | undefined): void {
  const proofs = turn.state.stoppedResources;
  if (proofs.get(resource) === proof) return;
  const stoppedResources =
    proof === undefined ? withoutEntry(proofs, resource) : withEntry(proofs, resource, proof);
  turn.state = { ...turn.state, stoppedResources };
}
