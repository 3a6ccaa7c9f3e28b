/**
 * Opens the link of a connection, registers on it, and handles its end.
 *
 * A connection has `attempts` only until a link is registered. Their `nextAt` is the end of the wait for the present link, or without a
 * link the start of the next attempt. A connection that is up can have attempts, too: after a broken link, or after an upgrade of the
 * executor.
 */
import { addDuration, type Duration, earliest, hasTimedOut, seconds } from '../../../base/time.ts';
import type { ExecutorAction } from '../../../messages/executor.ts';
import { parsePort, type RemoteReply } from '../../../messages/remote.ts';
import { enqueueDueActions } from '../queue.ts';
import { getQueue, setRecurring, type Turn, takeEffectId } from '../state.ts';
import { reportEndOfChannels } from './channels.ts';
import { type Connection, isUp, log, sendCommand, sendReply } from './connection.ts';
import type { Problem } from './connection-state.ts';

/** Pacemaker's daemon would request schema files from a cluster with the version 1.2. */
const PROTOCOL_VERSION = '1.1';
const ATTEMPT_TIMEOUT = seconds(10);
const ATTEMPT_PAUSE = seconds(1);
/** The time for connecting again after a broken link, and the least age of that link. */
const RESUME_TIME = seconds(3);

interface Address {
  readonly host: string;
  readonly port: number;
}

/** Returns undefined if the parameter `port` is no port. */
export function readAddress({ env }: Turn, { resource, parameters }: ExecutorAction): Address | undefined {
  const port = parameters.port && parameters.port !== '0' ? parsePort(parameters.port) : env.remotePort;
  const host = (parameters.addr || parameters.server || '').trim() || resource;
  return port === undefined ? undefined : { host, port };
}

export function formatAddress(turn: Turn, { openedBy, node }: Connection): string {
  const { host, port } = (openedBy && readAddress(turn, openedBy)) ?? {
    host: node,
    port: turn.env.remotePort,
  };
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

export function startAttempts({ env: { now } }: Turn, connection: Connection, time: Duration): void {
  connection.attempts = { until: addDuration(now, time), nextAt: now };
}

/** Starts the next attempt to connect, or gives up the present one. */
export function continueAttempts(turn: Turn, connection: Connection): void {
  const { attempts, link, openedBy } = connection;
  // A connection with attempts always has an address: its start fails at once for a wrong port.
  const address = openedBy && readAddress(turn, openedBy);
  if (attempts === undefined || attempts.nextAt > turn.env.now || address === undefined) return;

  // The daemon's answer may have arrived, and not have been read yet.
  if (link !== undefined && !hasTimedOut(turn.env, attempts.nextAt)) return;

  // The present attempt has had no answer, or no time is left for another. An attempt that the end of the time has cut short has
  // less to report than the one before it.
  const isTimeUp = attempts.until <= turn.env.now;
  if (link !== undefined || isTimeUp) {
    const earlierProblem = isTimeUp ? connection.problem : undefined;
    failAttempt(turn, connection, earlierProblem ?? { reason: 'no answer' });
    return;
  }

  const id = takeEffectId(turn);
  connection.link = { id, nextRequest: 1, pending: new Map(), resources: new Map() };
  connection.attempts = { ...attempts, nextAt: limitTime(turn, ATTEMPT_TIMEOUT, attempts) };
  turn.effects.push({ kind: 'open-link', link: id, node: connection.node, ...address });
}

const limitTime = ({ env: { now } }: Turn, delay: Duration, { until }: NonNullable<Connection['attempts']>) =>
  earliest(addDuration(now, delay), until) ?? until;

/** Closes the link of a failed attempt, and schedules another attempt if one can succeed. */
function failAttempt(turn: Turn, connection: Connection, problem: Problem): void {
  const { attempts } = connection;
  closeLink(turn, connection);

  const hasTimeLeft = attempts !== undefined && attempts.until > turn.env.now;
  // `isSingle`: a broken link is resumed by one attempt only. `lasts`: each further attempt would meet the same problem.
  const mayTryAgain = hasTimeLeft && !attempts.isSingle && problem.lasts === undefined;
  if (mayTryAgain) {
    // The attempts follow each second while a host boots, so only a new reason is logged.
    const text = `cannot connect to ${formatAddress(turn, connection)} yet: ${problem.reason}`;
    if (problem.reason !== connection.problem?.reason) log(turn, connection, 'notice', text);
    connection.attempts = { ...attempts, nextAt: limitTime(turn, ATTEMPT_PAUSE, attempts) };
  } else if (isUp(connection)) {
    // The attempts were to continue an open connection, which the cluster must now recover.
    loseConnection(turn, connection, problem.reason);
  } else {
    // Without attempts, the start of the connection fails with the problem.
    connection.attempts = undefined;
  }
  connection.problem = problem;
}

/** Sends the first request of a link. With `resumes`, the daemon refuses it after its restart, or after another holder. */
export function register(turn: Turn, connection: Connection): void {
  const { node, clientId, daemon } = connection;
  const command = {
    kind: 'register',
    clientName: `pacemaker-remote-${node}`,
    version: PROTOCOL_VERSION,
    providesChannels: true,
    keepsResults: true,
    ...(daemon?.keepsResults && clientId !== undefined ? { resumes: clientId } : {}),
  } as const;
  sendCommand(turn, connection, command, { kind: 'register' });
}

/** Handles the daemon's reply to `register`, after which the link can carry actions. */
export function finishRegistration(turn: Turn, connection: Connection, reply: RemoteReply): void {
  const { link, phase } = connection;
  if (link === undefined) return;

  // The daemon would refuse each further attempt, too. If the connection was open, the daemon has refused to resume it.
  if (reply.code < 0 || reply.daemon === undefined) {
    const reason = isUp(connection)
      ? 'the daemon has restarted, or has had another holder'
      : `the daemon has refused the connection (error ${reply.code}, protocol ${reply.daemon?.version ?? 'unknown'})`;
    failAttempt(turn, connection, { reason, lasts: 'there' });
    return;
  }

  const isNew = phase === 'connecting';
  log(turn, connection, 'notice', `connected to ${formatAddress(turn, connection)}${isNew ? '' : ' again'}`);
  connection.link = { ...link, registeredAt: turn.env.now };
  connection.attempts = undefined;
  connection.problem = undefined;
  connection.daemon = reply.daemon;
  connection.clientId = reply.clientId;
  // A resumed connection keeps its phase, which can be `leaving`.
  if (isNew) connection.phase = 'open';

  // `pacemakerd` requests this check for each new connection, but gets no report of a resumed one. Without the check, the cluster could rely
  // on a watchdog that the node lacks.
  const watchdogTimeout = connection.unsentWatchdogTimeout;
  connection.unsentWatchdogTimeout = undefined;
  if (!isNew && watchdogTimeout !== undefined)
    sendCommand(turn, connection, { kind: 'check', watchdogTimeout });
}

export function handleEndOfLink(turn: Turn, connection: Connection, problem: Problem): void {
  if (connection.attempts !== undefined) failAttempt(turn, connection, problem);
  else if (canResume(turn, connection)) resume(turn, connection, problem.reason);
  else loseConnection(turn, connection, problem.reason);
}

/** Whether a new link can continue the connection, so that the cluster notices no failure. */
function canResume({ env: { now } }: Turn, { phase, daemon, link, shutdown, work }: Connection): boolean {
  // Pacemaker's daemon drops the results of the meantime. A daemon that is shutting down exits with its link.
  if (!daemon?.keepsResults || shutdown !== undefined) return false;
  // After `migrate_to`, the next holder may have registered, and the daemon then refuses to resume.
  if (phase !== 'open' || link?.registeredAt === undefined) return false;

  // A request without a reply may not have arrived. A monitor can be repeated, but a start or stop could run twice, or not at all.
  const isUncertain = [...link.pending.values()].some(purpose => {
    const run = purpose.kind === 'execute' ? work.runs.get(purpose.run) : undefined;
    return run?.kind === 'action' && run.action.operation !== 'monitor';
  });

  // A link that breaks again at once counts as lost, so that the node is recovered.
  return !isUncertain && now - link.registeredAt >= RESUME_TIME;
}

function resume(turn: Turn, connection: Connection, reason: string): void {
  const text = `the link to ${formatAddress(turn, connection)} broke, connecting again: ${reason}`;
  log(turn, connection, 'warning', text);
  closeLink(turn, connection);

  // A call without the daemon's number may not have arrived. Without its entry, it is sent again.
  connection.calls = new Map([...connection.calls].filter(([, { number }]) => number !== undefined));
  connection.attempts = {
    until: addDuration(turn.env.now, RESUME_TIME),
    nextAt: turn.env.now,
    isSingle: true,
  };
}

export function closeLink(turn: Turn, connection: Connection): void {
  const { link } = connection;
  if (link !== undefined) {
    // An action that is reported as failed must not reach the daemon later.
    const hasOrders = [...link.pending.values()].some(({ kind }) => kind === 'execute');
    turn.effects.push({ kind: 'close-link', link: link.id, ...(hasOrders && { dropsUnsent: true }) });
  }
  connection.link = undefined;
  reportEndOfChannels(turn, connection);
}

/** Ends an open connection as lost, and reports that to `pacemakerd`. */
export function loseConnection(turn: Turn, connection: Connection, reason: string): void {
  const { node } = connection;
  closeLink(turn, connection);
  connection.phase = 'lost';
  connection.attempts = undefined;
  connection.silenceDeadline = undefined;
  connection.problem = { reason };

  log(turn, connection, 'warning', `lost the connection to ${formatAddress(turn, connection)}: ${reason}`);
  sendReply(turn, { kind: 'connection', node, change: { kind: 'lost', reason } });

  // The monitors of the connection become due, so that they fail in this step and the recovery begins. One without `nextAt` is queued or
  // running already.
  for (const [key, recurring] of getQueue(turn.state, node).recurring) {
    if (recurring.nextAt !== undefined) setRecurring(turn, node, key, { ...recurring, nextAt: turn.env.now });
  }
  enqueueDueActions(turn);
}
