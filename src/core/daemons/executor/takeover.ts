/**
 * After an upgrade, the new executor takes over the state of the old one, from its reply `listed`. So the node's history
 * stays valid: no resource is probed, no failure is deleted, and the recurring operations continue. The new executor connects
 * to the remote nodes again; `pacemakerd` gets a failure only if that does not succeed.
 */
import { addDuration, milliseconds } from '../../base/time.ts';
import type {
  ConnectionListing,
  ExecutorAction,
  ExecutorListing,
  ExecutorResult,
  NodeListing,
} from '../../messages/executor.ts';
import { changeWork } from './remote/connection.ts';
import { changeConnection } from './remote/connections.ts';
import { startAttempts } from './remote/link.ts';
import {
  formatRecurringKey,
  getQueue,
  getQueueName,
  isConnectionAction,
  recordResourceAction,
  setQueue,
  setRecurring,
  type Turn,
} from './state.ts';

/** The time between the first runs of two recurring operations, so that not all agents start at the same time. */
const START_SPACING_MS = 20;

const isResultOf = (action: ExecutorAction, { action: { asker, call } }: ExecutorResult): boolean =>
  action.asker === asker && action.call === call;

export const canBeTakenOver = (listing: ExecutorListing): boolean =>
  isIdle(listing) && listing.connections.every(connection => isIdle(connection) && isSteady(connection));

/** A daemon that is shutting down exits when its connection ends. */
const isSteady = ({ phase, shutdown }: ConnectionListing): boolean =>
  phase === 'lost' || (phase === 'open' && shutdown === undefined);

/** Whether the node has only recurring operations, and no result but the last of each. */
function isIdle({ running, recurring, unacknowledged }: NodeListing): boolean {
  const reported = recurring.filter(action => unacknowledged.some(result => isResultOf(action, result)));
  return running.length === 0 && unacknowledged.length === reported.length;
}

/** Does nothing if this executor has had an action already: its own state is newer. */
export function takeOver(turn: Turn, listing: ExecutorListing): void {
  if (turn.state.resourceActions.size > 0) return;

  turn.state = { ...turn.state, options: listing.options ?? turn.state.options };
  takeOverNode(turn, listing, listing.begun.filter(isConnectionAction));
  for (const connection of listing.connections) takeOverConnection(turn, connection);
}

function takeOverConnection(turn: Turn, listing: ConnectionListing): void {
  const { node, phase, openedBy, daemon, clientId } = listing;
  // A closed connection has no state that could continue.
  if (openedBy === undefined) return;

  changeConnection(turn, node, connection => {
    Object.assign(connection, { phase, openedBy, daemon, clientId });
    // Only a start opens a lost connection: the services of its node may have changed meanwhile.
    if (phase === 'lost') connection.problem = { reason: 'it ended before the upgrade of pacemaker-execd' };
    else startAttempts(turn, connection, openedBy.timeout);
    changeWork(turn, connection, inner => takeOverNode(inner, listing, listing.begun));
  });
}

/** Restores the records and the recurring operations of one node. `unsaved` has its active resources without a record on disk. */
function takeOverNode(turn: Turn, listing: NodeListing, unsaved: readonly ExecutorAction[]): void {
  const { known, recurring, unacknowledged } = listing;
  const activeResources = new Map(turn.state.activeResources);
  for (const action of unsaved) activeResources.set(action.resource, action);
  turn.state = {
    ...turn.state,
    activeResources,
    stoppedResources: new Map(listing.stopped),
    verdicts: new Map(listing.verdicts),
  };
  for (const action of known) recordResourceAction(turn, action);

  for (const [i, action] of recurring.entries()) {
    // The listing has the last result of each recurring operation, unless its first run has not ended.
    const reported = unacknowledged.find(result => isResultOf(action, result));
    takeOverRecurring(turn, action, { reported, position: i });
  }

  // A new result with the number of an old one would be deleted by the acknowledgement of the old one.
  const lastResult = unacknowledged.reduce((highest, { result }) => Math.max(highest, result), 0);
  turn.state = { ...turn.state, nextResult: Math.max(turn.state.nextResult, lastResult + 1) };

  const text = `took over ${known.length} resources and ${recurring.length} recurring operations from the previous executor`;
  turn.effects.push({ kind: 'log', level: 'notice', text });
}

/** Schedules a recurring operation. With its last result in `reported`, only a change of the outcome is reported. */
function takeOverRecurring(
  turn: Turn,
  action: ExecutorAction,
  { reported, position }: { readonly reported: ExecutorResult | undefined; readonly position: number },
): void {
  const name = getQueueName(action);
  const spacing = milliseconds(Math.min(position * START_SPACING_MS, action.interval));
  // An operation without a result may still be in its start delay.
  const delay = reported === undefined ? (action.startDelay ?? spacing) : spacing;
  setRecurring(turn, name, formatRecurringKey(action), {
    action,
    nextAt: addDuration(turn.env.now, delay),
    ...(reported === undefined ? {} : { reported }),
  });

  // A fence device with a monitor was started here. Without the mark, its next probe would report it as stopped.
  if (action.agent.standard === 'stonith')
    setQueue(turn, name, { ...getQueue(turn.state, name), deviceStarted: true });
}
