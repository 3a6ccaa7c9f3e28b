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
import { readStopProofs } from './stopped-resources.ts';

/** Between the first runs of two recurring operations, so that not all agents start at the same time. */
const START_SPACING_MS = 20;

const isResultOf = (action: ExecutorAction, { action: { asker, call } }: ExecutorResult): boolean =>
  action.asker === asker && action.call === call;

export const canBeTakenOver = (listing: ExecutorListing): boolean =>
  isIdle(listing) &&
  (listing.connections ?? []).every(connection => isIdle(connection) && isSteady(connection));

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
  for (const connection of listing.connections ?? []) takeOverConnection(turn, connection);
}

function takeOverConnection(turn: Turn, listing: ConnectionListing): void {
  const { node, phase, openedBy, daemon, clientId } = listing;
  if (openedBy === undefined) return;
  changeConnection(turn, node, connection => {
    Object.assign(connection, { phase, openedBy, daemon, clientId });
    if (phase === 'lost') connection.problem = { reason: 'it ended before the upgrade of pacemaker-execd' };
    else startAttempts(turn, connection, openedBy.timeout);
    changeWork(turn, connection, inner => takeOverNode(inner, listing, listing.begun));
  });
}

/** `unsaved`: the active resources that have no record on disk. */
function takeOverNode(turn: Turn, listing: NodeListing, unsaved: readonly ExecutorAction[]): void {
  const { known, recurring, unacknowledged } = listing;
  const activeResources = new Map(turn.state.activeResources);
  for (const action of unsaved) activeResources.set(action.resource, action);
  turn.state = {
    ...turn.state,
    activeResources,
    stoppedResources: readStopProofs(listing),
    verdicts: new Map(listing.verdicts),
  };
  for (const action of known) recordResourceAction(turn, action);
  for (const [i, action] of recurring.entries()) {
    const name = getQueueName(action);
    const reported = unacknowledged.find(result => isResultOf(action, result));
    const spacing = milliseconds(Math.min(i * START_SPACING_MS, action.interval));
    const delay = reported === undefined ? (action.startDelay ?? spacing) : spacing;
    setRecurring(turn, name, formatRecurringKey(action), {
      action,
      nextAt: addDuration(turn.env.now, delay),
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
