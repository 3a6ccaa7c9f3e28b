/**
 * The actions of the resource `ocf:pacemaker:remote`; `messages/executor-remote.ts` describes them.
 */

import { addDuration, durationBetween, hasTimedOut, milliseconds } from '../../../base/time.ts';
import type { ExecutorResult } from '../../../messages/executor.ts';
import { EXECUTION, OCF } from '../../../model/operation-status.ts';
import type { EffectId } from '../../contract.ts';
import { listUnfinished } from '../listing.ts';
import { CANCELLED, INTERRUPTED_START, type Outcome } from '../outcome.ts';
import { startNextAction } from '../queue.ts';
import { endRun } from '../run.ts';
import { type ActionRun, getQueue, isConnectionAction, setRun, type Turn } from '../state.ts';
import { abandonCalls } from './calls.ts';
import { type Connection, isRegistered, isUp, sendCommand } from './connection.ts';
import { createClosedConnection } from './connection-state.ts';
import {
  closeLink,
  continueAttempts,
  formatAddress,
  loseConnection,
  readAddress,
  startAttempts,
} from './link.ts';

type ConnectionOutcome = Outcome & Pick<ExecutorResult, 'daemon' | 'isHandedOver'>;

const OK: Outcome = { status: EXECUTION.done, exitStatus: OCF.ok };
const NOT_RUNNING: Outcome = { status: EXECUTION.done, exitStatus: OCF.notRunning };

const createError = (exitReason: string, exitStatus: number = OCF.unknownError): Outcome => ({
  status: EXECUTION.error,
  exitStatus,
  exitReason,
});

function findConnectionRun({ state }: Turn, { node }: Connection): ActionRun | undefined {
  const { running } = getQueue(state, node);
  const run = running === undefined ? undefined : state.runs.get(running);
  return run?.kind === 'action' && isConnectionAction(run.action) ? run : undefined;
}

/** Performs the queued actions of the connection resource, until one has to wait. */
export function continueConnectionActions(turn: Turn, connection: Connection): void {
  for (;;) {
    startNextAction(turn, connection.node);
    const run = findConnectionRun(turn, connection);
    const outcome = run && continueAction(turn, connection, run);
    if (run === undefined || outcome === undefined) return;
    endRun(turn, run, outcome);
  }
}

/** Returns the outcome of an action, or undefined while it has to wait. Each step that concerns the connection calls this again. */
function continueAction(turn: Turn, connection: Connection, run: ActionRun): ConnectionOutcome | undefined {
  // The executor is ending the run, as after a cancellation. The run has no process whose exit could be awaited.
  if (run.ending !== undefined) return CANCELLED;

  switch (run.action.operation) {
    case 'start':
    case 'migrate_from':
      return continueStart(turn, connection, run);
    case 'monitor':
      return run.action.interval === 0 ? probe(turn, connection) : continueMonitor(turn, connection, run);
    case 'migrate_to':
      return continueLeaving(turn, connection, run);
    case 'stop':
      return continueStop(turn, connection, run);
    // These operations change nothing in a connection, and their failure would have it restarted.
    case 'reload':
    case 'reload-agent':
    case 'notify':
      return OK;
    default:
      return { status: EXECUTION.done, exitStatus: OCF.unimplemented };
  }
}

function close(turn: Turn, connection: Connection): void {
  closeLink(turn, connection);
  abandonCalls(turn, connection);
  Object.assign(connection, createClosedConnection(connection.node));
}

/** Opens the connection. Returns undefined while attempts are left. */
function continueStart(turn: Turn, connection: Connection, run: ActionRun): ConnectionOutcome | undefined {
  const isFirstCall = connection.openingRun !== run.effect;
  if (isFirstCall) {
    // No node could use this port, so the exit status keeps the cluster from trying the others.
    if (readAddress(turn, run.action) === undefined) {
      const reason = `The parameter port is no number from 1 to 65535: ${run.action.parameters.port}`;
      return createError(reason, OCF.notConfigured);
    }
    beginConnection(turn, connection, run);
  }

  continueAttempts(turn, connection);
  const { phase, daemon, attempts, problem } = connection;
  // The registration sets both fields. The controller needs the daemon's uptime and start state from the result.
  if (phase === 'open' && daemon !== undefined) return { ...OK, daemon };

  // `self-heal` has ended its attempt by `interrupt-start`, because other work would wait for the whole timeout of this start. The link is
  // closed, so that the connection cannot open after its failure.
  if (run.isInterrupted && run.deadline <= turn.env.now) {
    close(turn, connection);
    return INTERRUPTED_START;
  }
  // `link.ts` deletes the attempts when their time is up, or when no further one can succeed.
  if (attempts !== undefined) return undefined;

  // A problem of this host, such as a missing key, gets the exit status with which the cluster tries another node.
  const reason = `Could not connect to ${formatAddress(turn, connection)}: ${problem?.reason}`;
  close(turn, connection);
  return createError(reason, problem?.lasts === 'here' ? OCF.invalidParameter : OCF.unknownError);
}

function beginConnection(turn: Turn, connection: Connection, { action, effect, deadline }: ActionRun): void {
  close(turn, connection);

  // The results of the last connection are outdated: the node is probed again, or has had another holder.
  const unacknowledged = turn.state.unacknowledged.filter(result => result.action.node !== connection.node);
  turn.state = { ...turn.state, unacknowledged };

  connection.phase = 'connecting';
  connection.openedBy = action;
  connection.openingRun = effect;
  startAttempts(turn, connection, durationBetween(turn.env.now, deadline));
}

function probe(turn: Turn, connection: Connection): Outcome {
  // No stop follows "not running", so the probe deletes the rest of the connection itself.
  const isHandedOver = connection.successor === 'connected';
  if (!isUp(connection) || isHandedOver) {
    close(turn, connection);
    return NOT_RUNNING;
  }

  // A cleanup has deleted the record of `migrate_to`, so no stop may follow. The monitors of the node must run again.
  if (connection.successor === 'expected') connection.phase = 'open';
  return OK;
}

const describeLoss = (turn: Turn, connection: Connection): string =>
  `Lost the connection to ${formatAddress(turn, connection)}: ${connection.problem?.reason}`;

/** Pokes the daemon. Returns undefined while the monitor waits; `handlePokeReply` ends a successful one. */
function continueMonitor(turn: Turn, connection: Connection, run: ActionRun): Outcome | undefined {
  if (connection.phase === 'lost') {
    // The daemon of Pacemaker 2.1.5 exits before the answer to its request for a shutdown. In maintenance mode a stop then
    // ends this monitor, so it waits: its failure would have the node fenced. `refused` is the answer in that mode, after which
    // every daemon exits.
    const mayBeStopped = connection.shutdown === 'requested' || connection.shutdown === 'refused';
    if (mayBeStopped && run.deadline > turn.env.now) return undefined;
    return createError(describeLoss(turn, connection));
  }
  if (!isUp(connection)) return NOT_RUNNING;

  // A host that has lost its power does not close its link.
  if (hasTimedOut(turn.env, run.deadline)) {
    loseConnection(turn, connection, `no answer within ${(run.deadline - run.startedAt) / 1000} s`);
    return { ...createError(describeLoss(turn, connection)), status: EXECUTION.timeout };
  }

  // Each link gets one poke for the run. A link that is opened again needs its own, after its registration.
  const isSent = [...(connection.link?.pending.values() ?? [])].some(
    purpose => purpose.kind === 'poke' && purpose.run === run.effect,
  );
  if (isRegistered(connection) && !isSent)
    sendCommand(turn, connection, { kind: 'poke' }, { kind: 'poke', run: run.effect });
  return undefined;
}

export function handlePokeReply(turn: Turn, connection: Connection, effect: EffectId): void {
  const run = findConnectionRun(turn, connection);
  if (run?.effect === effect) endRun(turn, run, OK);
}

/** Returns whether the first half of the timeout still lasts, and sets the deadline to its end. */
function waitForHalfTimeout(turn: Turn, run: ActionRun): boolean {
  const deadline = addDuration(run.startedAt, milliseconds(Math.floor(run.action.timeout / 2)));
  if (deadline > turn.env.now) setRun(turn, { ...run, deadline });
  return deadline > turn.env.now;
}

const isBusy = ({ work }: Connection): boolean => listUnfinished(work).length > 0;

/** `migrate_to`: prepares the connection for its next holder. */
function continueLeaving(turn: Turn, connection: Connection, run: ActionRun): Outcome | undefined {
  // The next holder would not notice that the services may have ended.
  if (!isUp(connection))
    return createError(
      connection.phase === 'lost' ? describeLoss(turn, connection) : 'This node has no connection',
    );

  connection.phase = 'leaving';
  connection.successor ??= 'expected';

  // The daemon obeys only its last holder, so the actions of this one should end first. A link that is opened again should be registered
  // first, too: after the next holder, the daemon would refuse it, and the connection would be lost.
  const mustWait = isBusy(connection) || !isRegistered(connection);
  return mustWait && waitForHalfTimeout(turn, run) ? undefined : OK;
}

function continueStop(turn: Turn, connection: Connection, run: ActionRun): ConnectionOutcome | undefined {
  // After `migrate_to`, the link stays until the next holder has one and the last results have arrived.
  const isHandedOver = connection.successor === 'connected';
  const mustWait = connection.phase === 'leaving' && (!isHandedOver || isBusy(connection));
  if (mustWait && waitForHalfTimeout(turn, run)) return undefined;

  const wasUp = isUp(connection);
  close(turn, connection);
  if (isHandedOver) return { ...OK, isHandedOver };
  // The holder reads the reason: only the stop of a working connection proves that the node runs nothing.
  return wasUp ? OK : { ...OK, exitReason: 'The connection had already ended' };
}
