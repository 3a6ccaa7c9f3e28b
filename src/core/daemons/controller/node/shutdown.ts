/**
 * Orderly shutdown of a node: it asks the DC, the next transition stops its resources, and the DC orders it to exit.
 * Without a DC it exits as soon as no resource is active, and in any case when `shutdown-escalation` is over.
 */

import { addDuration } from '../../../base/time.ts';
import { mayBeActive } from '../../../history/operation-record.ts';
import type { NodeName } from '../../../model/names.ts';
import { hostNow } from '../../host-clock.ts';
import { log, send, stopController, type Turn, updateState, writeNodeAttribute } from '../turn.ts';
import { executorStartDeadline } from './join.ts';

export function startShutdown(turn: Turn): void {
  if (turn.state.shutdown !== undefined) return;
  log(turn, 'notice', 'shutting down');
  const deadline = addDuration(turn.env.now, turn.state.options.shutdownEscalation);
  updateState(turn, { shutdown: { deadline } });
}

export function continueShutdown(turn: Turn): void {
  const { shutdown, dc, join, election } = turn.state;
  if (shutdown === undefined || turn.state.stopped) return;
  if (shutdown.deadline <= turn.env.now) {
    stopController(turn, 'shutdown-escalation is over');
  } else if (dc !== undefined && join?.phase === 'joined') {
    if (shutdown.requestedFrom === dc) return;
    updateState(turn, { shutdown: { deadline: shutdown.deadline, requestedFrom: dc } });
    send(turn, dc, { kind: 'req_shutdown' });
  } else if (dc === undefined && election.kind === 'none' && !isAnyResourceActive(turn)) {
    stopController(turn, 'no active resources and no DC');
  } else if (shutdown.requestedFrom !== undefined) {
    // The request may be lost, and the same node may become the DC again.
    updateState(turn, { shutdown: { deadline: shutdown.deadline } });
  }
}

/** Also true while it is unknown: before the executor has reported, and before a deleted history is probed. */
function isAnyResourceActive(turn: Turn): boolean {
  const { history, running, executor, listing, unrecordedResources } = turn.state.local;
  if (running.size > 0 || listing !== undefined || unrecordedResources.size > 0) return true;
  if (history === undefined) {
    return executor === 'listing' || executorStartDeadline(turn.state) > turn.env.now;
  }
  return [...history.values()].some(({ records }) => mayBeActive([...records.values()]));
}

/** On the DC: sets the node attribute `shutdown`, by which the scheduler stops the node's resources. */
export function handleShutdownRequest(turn: Turn, node: NodeName): void {
  if (turn.state.dcState === undefined) return;
  log(turn, 'notice', `${node} requests its shutdown`);
  writeNodeAttribute(turn, node, 'shutdown', String(Math.floor(hostNow(turn.env) / 1000)));
}
