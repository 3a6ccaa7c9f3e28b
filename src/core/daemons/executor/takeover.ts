/**
 * After an upgrade, the new executor takes over the state of the old one, from its reply `listed`. So the node's history
 * stays valid: no resource is probed, no failure is deleted, and the recurring operations continue.
 */
import { addDuration, milliseconds } from '../../base/time.ts';
import type { ExecutorAction, ExecutorListing, ExecutorResult } from '../../messages/executor.ts';
import {
  formatRecurringKey,
  getQueue,
  getQueueName,
  recordResourceAction,
  setQueue,
  setRecurring,
  type Turn,
} from './state.ts';

/** Between the first runs of two recurring operations, so that not all agents start at the same time. */
const START_SPACING_MS = 20;

const isResultOf = (action: ExecutorAction, { action: { asker, call } }: ExecutorResult): boolean =>
  action.asker === asker && action.call === call;

/** Whether the executor has only recurring operations, and no result but the last of each. */
export function canBeTakenOver({ running, recurring, unacknowledged }: ExecutorListing): boolean {
  const reported = recurring.filter(action => unacknowledged.some(result => isResultOf(action, result)));
  return running.length === 0 && unacknowledged.length === reported.length;
}

/** Does nothing if this executor has had an action already: its own state is newer. */
export function takeOver(turn: Turn, { known, recurring, unacknowledged }: ExecutorListing): void {
  if (turn.state.resourceActions.size > 0) return;
  for (const action of known) recordResourceAction(turn, action);
  for (const [i, action] of recurring.entries()) {
    const name = getQueueName(action);
    const reported = unacknowledged.find(result => isResultOf(action, result));
    const spacing = milliseconds(Math.min(i * START_SPACING_MS, action.interval));
    const delay = reported === undefined ? (action.startDelay ?? spacing) : spacing;
    setRecurring(turn, name, formatRecurringKey(action), {
      action,
      nextAt: addDuration(turn.now, delay),
      ...(reported === undefined ? {} : { reported }),
    });
    if (action.agent.standard === 'stonith')
      setQueue(turn, name, { ...getQueue(turn.state, name), deviceStarted: true });
  }
  const lastResult = unacknowledged.reduce((highest, { result }) => Math.max(highest, result), 0);
  turn.state = { ...turn.state, nextResult: Math.max(turn.state.nextResult, lastResult + 1) };
  const text = `took over ${known.length} resources and ${recurring.length} recurring operations from the previous executor`;
  turn.effects.push({ kind: 'log', level: 'notice', text });
}
