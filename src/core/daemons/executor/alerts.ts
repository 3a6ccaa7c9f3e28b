/**
 * Runs alert agents. They never delay an action of a resource. Their results are logged, and sent to `pacemakerd`.
 * Agents start in the order of the events and run in parallel, up to a limit. Only the alerts of one incident to one recipient wait for
 * each other: otherwise an agent that repeats its `open` could deliver that after the `resolved`, and the incident would stay open there.
 */

import { addDuration } from '../../base/time.ts';
import type { AlertCall } from '../../messages/executor.ts';
import { hideInText, hideRecipient } from '../../model/secrets.ts';
import type { ExecutorEvent } from '../contract.ts';
import { logRun } from './run-log.ts';
import { deleteRun, type Run, setRun, type Turn } from './state.ts';

const MAX_RUNNING = 50;
const MAX_WAITING = 10_000;

type AlertRun = Extract<Run, { readonly kind: 'alert' }>;
type AgentExit = Extract<ExecutorEvent, { readonly kind: 'exited' }>;

export function submitAlert(turn: Turn, alert: AlertCall): void {
  const { waitingAlerts, droppedAlerts } = turn.state;

  // Agents that hang must not use up the memory. Only the first dropped alert is logged now, and their number later.
  if (waitingAlerts.length >= MAX_WAITING) {
    turn.state = { ...turn.state, droppedAlerts: droppedAlerts + 1 };
    if (droppedAlerts === 0) logError(turn, `dropping alerts: ${MAX_WAITING} are waiting for slow agents`);
    return;
  }

  turn.state = { ...turn.state, waitingAlerts: [...waitingAlerts, alert] };
}

export function startAlerts(turn: Turn): void {
  const { waitingAlerts, droppedAlerts } = turn.state;
  if (waitingAlerts.length === 0) return;
  const running = listRunningAlerts(turn);
  if (running.length >= MAX_RUNNING) return;

  const remaining: AlertCall[] = [];
  for (const alert of waitingAlerts) {
    if (running.length >= MAX_RUNNING || running.some(other => isOfSameIncident(alert, other))) {
      remaining.push(alert);
    } else {
      running.push(alert);
      startAlert(turn, alert);
    }
  }
  if (remaining.length === waitingAlerts.length) return;

  turn.state = { ...turn.state, waitingAlerts: remaining, droppedAlerts: 0 };
  if (droppedAlerts > 0) logError(turn, `dropped ${droppedAlerts} alerts`);
}

const listRunningAlerts = ({ state }: Turn): AlertCall[] =>
  [...state.runs.values()].flatMap(run => (run.kind === 'alert' ? run.alert : []));

const isOfSameIncident = ({ key, environment }: AlertCall, other: AlertCall): boolean =>
  environment.CRM_alert_incident !== undefined &&
  environment.CRM_alert_incident === other.environment.CRM_alert_incident &&
  key === other.key;

export const hasAlerts = (turn: Turn): boolean =>
  turn.state.waitingAlerts.length > 0 || listRunningAlerts(turn).length > 0;

function startAlert(turn: Turn, alert: AlertCall): void {
  const { nextEffect: effect, lastAlert } = turn.state;
  const sequence = lastAlert + 1;
  turn.state = { ...turn.state, nextEffect: effect + 1, lastAlert: sequence };

  const deadline = addDuration(turn.env.now, alert.timeout);
  setRun(turn, { kind: 'alert', effect, alert, startedAt: turn.env.now, deadline });

  const { path, time, timestampFormat } = alert;
  const environment = { ...alert.environment, CRM_alert_node_sequence: String(sequence) };
  turn.effects.push({ kind: 'spawn-alert', effect, path, time, timestampFormat, environment });
}

export function finishAlert(turn: Turn, run: AlertRun, { status, signal, stderr }: AgentExit): void {
  const hasTimedOut = run.ending?.reason === 'timeout';
  const exit = status === undefined ? `ended by signal ${signal ?? 'unknown'}` : `exit status ${status}`;
  reportAlert(turn, run, {
    succeeded: status === 0 && !hasTimedOut,
    outcome: hasTimedOut ? 'timed out' : exit,
    errorOutput: stderr,
  });
}

interface AlertReport {
  readonly succeeded: boolean;
  readonly outcome: string;
  readonly errorOutput?: string;
}

export function reportAlert(turn: Turn, run: AlertRun, report: AlertReport): void {
  const { succeeded, outcome, errorOutput = '' } = report;
  deleteRun(turn, run.effect);

  // The recipient can be a URL with a token.
  const { id, key, environment } = run.alert;
  const recipient = hideRecipient(hideInText(environment.CRM_alert_recipient ?? ''));
  const subject = recipient === '' ? `alert ${id}` : `alert ${id} to ${recipient}`;
  // `logRun` logs the agent's stderr at the level `info`, so the outcome is then visible at that level, too.
  const levelOfSuccess = errorOutput === '' ? 'debug' : 'info';
  const level = succeeded ? levelOfSuccess : 'warning';
  logRun(turn, run, { level, subject, outcome, errorOutput });

  turn.effects.push({
    kind: 'reply',
    reply: { kind: 'alert-ended', key, ...(!succeeded && { failure: outcome }) },
  });
}

const logError = ({ effects }: Turn, text: string): void => {
  effects.push({ kind: 'log', level: 'err', text });
};
