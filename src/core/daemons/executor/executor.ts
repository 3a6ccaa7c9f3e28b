/**
 * Runs agents and keeps their results. It continues without `pacemakerd` and makes no decisions about the cluster.
 * Invariants:
 *
 * 1. Of each resource one action runs at a time, in the order of the requests. One with a start delay joins its queue after that delay.
 * 2. A recurring operation runs again one interval after the end of its last run. Its outcome is reported after the
 *    first run and when it changes. If it is requested again, it runs at once and its outcome is reported again.
 *    The monitor of PostgreSQL can run sooner; see `rest.ts`.
 * 3. A stop ends the recurring operations of its resource before it starts.
 * 4. If an action exceeds its timeout, its process group gets TERM, then KILL; then the executor continues without it.
 * 5. Each reported result is kept until it is acknowledged. Above a limit the oldest one is dropped. The last result of
 *    a recurring operation is kept as long as the operation: the CIB with that result may be lost.
 * 6. Alert agents run beside all actions. Their end is awaited before the executor exits, up to a limit.
 * 7. Resources that may be active are recorded for later executors until the host restarts; see `active-resources.ts`.
 * 8. Rules 1, 2, 3 and 5 also hold for each remote node; see `remote/connections.ts`.
 * 9. The options of a resource run its agent earlier or once more, end its processes at a stop, or reset the connections of an address;
 *    see `early-monitor.ts`, `repetitions.ts` and `verify-stop.ts`. `verify-stop`, `verify-writes` and `check-restart` can also
 *    fail a successful run.
 * 10. The stop of a service succeeds without its agent only if the resource is known to be stopped; see `stopped-resources.ts`.
 *     The stop of a fence device or of a connection runs no agent.
 * 11. No action waits for the check of a URL, or for a task of a client; see `url-checks.ts`.
 * 12. A start on a disk first stops the copies of its units that run outside the cluster; see `stray-copies.ts`.
 */

import { unreachable } from '../../base/assert.ts';
import { addDuration, earliest, type Instant, type StepTime, seconds } from '../../base/time.ts';
import type { ExecutorRequest } from '../../messages/executor.ts';
import { REMOTE_PORT } from '../../messages/remote.ts';
import { EMPTY_OPTION_TABLE, type ExecutorOptionTable } from '../../model/executor-options.ts';
import type { ExecutorEffect, ExecutorEvent } from '../contract.ts';
import { finishAlert, hasAlerts, reportAlert, startAlerts, submitAlert } from './alerts.ts';
import { restoreVerdicts } from './check-verdicts.ts';
import { checkClient, endClientCheck, handlePing } from './client-check.ts';
import { handleHint, updateAllWatches } from './early-monitor.ts';
import { listNode } from './listing.ts';
import { finishMetadataRun, handleMetadataExit, handleMetadataRequest } from './metadata.ts';
import { createSpawnFailure } from './outcome.ts';
import {
  cancelRecurring,
  clearResource,
  enqueueDueActions,
  startNextActions,
  submitAction,
} from './queue.ts';
import { findFirstDueTime } from './queue-index.ts';
import {
  changeConnection,
  continueConnections,
  findRequestedNode,
  handleConnectionRequest,
  handleLinkEvent,
  handleRequestForNode,
  interruptRemoteStart,
  listConnections,
  updateChannels,
} from './remote/connections.ts';
import { reportTask, requestRemoteTask, type TaskRequest } from './remote/tasks.ts';
import { endKill, endRun, enforceTimeouts, handleExit, interruptStart, keepFlightRecord } from './run.ts';
import { type ExecutorState, INITIAL_STATE, type Turn } from './state.ts';
import { takeOver } from './takeover.ts';
import { findRepeatDeadline, handleAnswer, repeatDueRequests, updateAllChecks } from './url-checks.ts';

export type State = ExecutorState;
export type Event = ExecutorEvent;
export type Effect = ExecutorEffect;
export interface Env extends StepTime {
  /** The distance of the host clock from `now`; see `HostProperties.clockOffset`. */
  readonly clockOffset?: number;
  /** `PCMK_remote_port`: for a connection without the parameter `port`. */
  readonly remotePort?: number;
}

export const initial: State = INITIAL_STATE;

/** An alert can be important, such as the last message before the host is switched off. */
const MAX_EXIT_DELAY = seconds(30);

export function step(
  state: State,
  event: Event,
  { now, isReading = false, clockOffset = 0, remotePort = REMOTE_PORT }: Env,
): readonly [State, readonly Effect[]] {
  const turn: Turn = { state, effects: [], env: { now, isReading, clockOffset, remotePort } };
  handleEvent(turn, event);

  // Any event can have freed a queue or added work, so the handlers start nothing themselves.
  startNextActions(turn);
  repeatDueRequests(turn);
  continueConnections(turn, state.runs);
  startAlerts(turn);
  exitWhenDone(turn);
  return [turn.state, turn.effects];
}

/** Time of the next `tick`. */
export function deadline({
  runs,
  queueIndex,
  remoteNodes,
  exitDeadline,
  pingDeadline,
  checks,
}: State): Instant | undefined {
  let first = earliest(exitDeadline, pingDeadline, findRepeatDeadline(checks));
  for (const node of remoteNodes.values()) first = earliest(first, node.deadline);
  for (const run of runs.values()) first = earliest(first, run.deadline);
  return earliest(first, findFirstDueTime(queueIndex));
}

function handleEvent(turn: Turn, event: Event): void {
  switch (event.kind) {
    case 'started':
      // Invariant 7: the services of an earlier executor are still running.
      turn.state = {
        ...turn.state,
        activeResources: new Map(event.activeResources.map(action => [action.resource, action])),
        verdicts: restoreVerdicts(event.activeResources),
      };
      return;
    case 'connected':
    case 'disconnected':
      changeClient(turn, { connected: event.kind === 'connected' });
      return;
    case 'request': {
      // Invariant 8: the same handler serves a remote node, with the queues of that node in the place of the local ones.
      const node = findRequestedNode(event.request);
      if (node === undefined) handleRequest(turn, event.request);
      else handleRequestForNode(turn, node, inner => handleRequest(inner, event.request));
      return;
    }
    case 'exited':
      handleAgentExit(turn, event);
      return;
    case 'spawn-failed':
      handleSpawnFailure(turn, event);
      return;
    case 'link-opened':
    case 'link-message':
    case 'link-closed':
      handleLinkEvent(turn, event);
      return;
    case 'recorded':
      keepFlightRecord(turn, event.effect, event.record);
      return;
    case 'hint':
      runEarlyMonitor(turn, event.resource, event.reason);
      return;
    case 'url-answered':
      handleAnswer(turn, event);
      return;
    case 'task-ended':
      reportTask(turn, event.id, event.answer);
      return;
    case 'service-killed': {
      // The run is missing if the kill has exceeded its time, and the stop has failed already.
      const run = turn.state.runs.get(event.effect);
      if (run?.kind === 'action') endKill(turn, run, event);
      return;
    }
    case 'tick':
      // The connections come first and end their late actions themselves: those have no process that a signal could end.
      continueConnections(turn, turn.state.runs);
      enforceTimeouts(turn);
      enqueueDueActions(turn);
      checkClient(turn);
      return;
    case 'shut-down':
      // Invariant 6: `exitWhenDone` waits for the alerts until then.
      turn.state = { ...turn.state, exitDeadline: addDuration(turn.env.now, MAX_EXIT_DELAY) };
      return;
    default:
      unreachable(event);
  }
}

function handleAgentExit(turn: Turn, exit: Extract<Event, { readonly kind: 'exited' }>): void {
  const run = turn.state.runs.get(exit.effect);
  // Invariant 4: the executor has continued without this agent, and has reported its timeout.
  if (run === undefined) return;

  if (run.kind === 'metadata') handleMetadataExit(turn, run, exit);
  else if (run.kind === 'alert') finishAlert(turn, run, exit);
  else handleExit(turn, run, exit);
}

function handleSpawnFailure(turn: Turn, failure: Extract<Event, { readonly kind: 'spawn-failed' }>): void {
  const run = turn.state.runs.get(failure.effect);
  if (run === undefined) return;

  if (run.kind === 'metadata') finishMetadataRun(turn, run, undefined, failure.error);
  else if (run.kind === 'alert') reportAlert(turn, run, { succeeded: false, outcome: failure.error });
  else endRun(turn, { ...run, executedNothing: true }, createSpawnFailure(run.action, failure));
}

function changeClient(turn: Turn, { connected }: Pick<State, 'connected'>): void {
  turn.state = { ...turn.state, connected, isListed: false };
  endClientCheck(turn);
  updateChannels(turn);
}

function runEarlyMonitor(turn: Turn, resource: string, reason: string): void {
  handleHint(turn, resource, reason);
  enqueueDueActions(turn);
}

function setOptions(turn: Turn, table: ExecutorOptionTable): void {
  // `sendList` and `findExecutorOptions` recognize an empty table by its identity.
  const options = Object.keys(table).length === 0 ? EMPTY_OPTION_TABLE : table;
  turn.state = { ...turn.state, options };

  updateAllWatches(turn);
  updateAllChecks(turn);
  for (const node of turn.state.remoteNodes.keys()) handleRequestForNode(turn, node, updateAllChecks);
}

function runTask(turn: Turn, request: TaskRequest): void {
  const { id, node, task } = request;
  if (node === undefined) turn.effects.push({ kind: 'run-task', id, task });
  else changeConnection(turn, node, connection => requestRemoteTask(turn, connection, request));
}

/** Ends a stopping executor after its last alert, or at its deadline. */
function exitWhenDone(turn: Turn): void {
  const { exitDeadline, ...state } = turn.state;
  if (exitDeadline === undefined || (hasAlerts(turn) && exitDeadline > turn.env.now)) return;
  turn.state = state;
  turn.effects.push({ kind: 'exit' });
}

/** Handles a request of `pacemakerd`. `messages/executor.ts` describes each request and its reply. */
function handleRequest(turn: Turn, request: ExecutorRequest): void {
  switch (request.kind) {
    case 'execute':
      submitAction(turn, request.action);
      return;
    case 'cancel':
      cancelRecurring(turn, request);
      return;
    case 'interrupt-start':
      // A request without a node is for this host.
      if (request.node === undefined) interruptStart(turn, request.resource);
      else interruptRemoteStart(turn, request.node, request.resource);
      return;
    case 'acknowledge':
      // Invariant 5: no later `pacemakerd` needs this result any more.
      turn.state = {
        ...turn.state,
        unacknowledged: turn.state.unacknowledged.filter(({ result }) => result !== request.result),
      };
      return;
    case 'list':
      sendList(turn);
      return;
    case 'take-over':
      takeOver(turn, request.listing);
      return;
    case 'ping':
      handlePing(turn);
      return;
    case 'metadata':
      handleMetadataRequest(turn, request);
      return;
    case 'forget':
      clearResource(turn, request.resource);
      return;
    case 'set-options':
      setOptions(turn, request.options);
      return;
    case 'hint':
      runEarlyMonitor(turn, request.resource, 'a command has requested it');
      return;
    case 'alert':
      submitAlert(turn, request.alert);
      return;
    case 'run-task':
      runTask(turn, request);
      return;
    case 'answer-shutdown':
    case 'node-fenced':
    case 'check-watchdog':
    case 'channel':
      handleConnectionRequest(turn, request);
      return;
    default:
      unreachable(request);
  }
}

/** Sends the whole state to a `pacemakerd` that has connected, which brings the history in the CIB up to date from it. */
function sendList(turn: Turn): void {
  const { state } = turn;
  // The results of a remote node are listed with its connection.
  const results = state.unacknowledged.filter(({ action }) => action.node === undefined);
  turn.effects.push({
    kind: 'reply',
    reply: {
      kind: 'listed',
      ...listNode(state, results),
      connections: listConnections(turn),
      // Without this field, `pacemakerd` sends no `set-options` in a cluster that sets no options.
      ...(state.options !== EMPTY_OPTION_TABLE && { options: state.options }),
    },
  });

  // The messages of tools on remote nodes have waited for this reply.
  turn.state = { ...state, isListed: true };
  updateChannels(turn);
}
