/**
 * `COMMAND --plan` runs a command on a copy of the CIB, and prints the plan of its changes. `COMMAND --token TOKEN` commits
 * these changes if the plan is still the same.
 */

import { diffLines } from 'diff';
import { listDurations } from '../../core/events/durations.ts';
import { decodeEvents } from '../../core/messages/recorder.ts';
import type { Effect } from '../../core/rehearsal/effects.ts';
import { formatForecast } from '../../core/rehearsal/forecast.ts';
import { type Durations, isChanging } from '../../core/rehearsal/timeline.ts';
import { child } from '../../core/xml/element.ts';
import type { Difference } from '../../planning/base/statements.ts';
import { createWrite } from '../../planning/change.ts';
import { judgePlan, type Plan } from '../../planning/plan.ts';
import { hostTime } from '../../system/clock.ts';
import { type RunCommand, runOnCopy } from '../session/copy.ts';
import type { Session } from '../session/session.ts';
import { admitPlan } from './admit.ts';
import { sendChange } from './stop-before-delete.ts';
import { waitIfRequested } from './tool.ts';

export async function planCommand(
  session: Session,
  runCommand: RunCommand,
  token?: string,
): Promise<boolean> {
  const cib = await session.queryCib();
  let isFromText = false;
  const run: RunCommand = copy =>
    runCommand(copy).finally(() => {
      isFromText = copy.hasLoadedText;
    });
  const changed = cib && (await runOnCopy(session, cib, run));
  if (cib === undefined || !changed) return false;

  const durations = await queryDurations(session);
  const judged = judgePlan({ cib, ...hostTime() }, changed, { effort: 'brief', durations });
  const write = child(cib, 'status') === child(changed, 'status') ? createWrite(cib, changed) : undefined;
  const change = { before: cib, after: changed, write, isFromText, isPreview: token === undefined };
  const admitted = await admitPlan(session, { ...judged, ...change });
  if (admitted === undefined) return false;

  const { plan } = admitted;
  if (token !== plan.token) {
    printPlan(session, plan);
    if (write !== undefined)
      session.writeLine(`The cluster has not been changed. To commit this plan: --token ${plan.token}`);
    return (
      token === undefined ||
      session.error('the cluster has changed since the plan was made; the new plan is above')
    );
  }
  if (write === undefined) return session.error('--token is only for changes of the configuration');
  if (!(await sendChange(session, admitted))) return false;
  session.draft = undefined;
  return waitIfRequested(session);
}

/** The CIB lacks the durations of notifications and of earlier operations. A file, or a user with few rights, has only the CIB. */
export async function queryDurations(session: Session): Promise<Durations> {
  const reply = await session.request({ kind: 'events', operation: 'query' });
  return reply.ok ? listDurations(decodeEvents(reply.output)) : {};
}

export function printPlan(
  session: Session,
  { differences, effects, actions, interruptions, uncertainties }: Plan,
): void {
  const printSection = (title: string, lines: readonly string[]): void => {
    if (lines.length > 0) session.writeLine([`${title}:`, ...lines].join('\n  '));
  };
  const changing = actions.filter(isChanging).toSorted((left, right) => left.startMs - right.startMs);
  printSection('Difference', differences.flatMap(formatDifference));
  const { caused = [], due = [] } = Object.groupBy(effects, ({ isDueAnyway }) =>
    isDueAnyway ? 'due' : 'caused',
  );
  printSection('This would happen', caused.map(formatEffect));
  printSection('Due without this change, too', due.map(formatEffect));
  printSection(
    'Actions',
    changing.map(({ operation, resource, node }) => `${`${operation} ${resource}`.trim()} on ${node}`),
  );
  printSection(
    'Interrupted',
    interruptions.map(forecast => `${forecast.resource}: ${formatForecast(forecast, actions)}`),
  );
  if (caused.length === 0)
    session.writeLine(
      `Nothing would be started, stopped or moved${due.length === 0 ? '' : ' because of this change'}.`,
    );
  printSection(
    'Not certain',
    uncertainties.map(({ text }) => `* ${text}`),
  );
}

const formatEffect = ({ text, reason }: Effect): string => `* ${text}${reason === '' ? '' : ` (${reason})`}`;

const formatDifference = ({ before, after, changedSecrets }: Difference): readonly string[] =>
  diffLines(
    before,
    changedSecrets ? `${after}\t# changed secret: ${changedSecrets.join(', ')}\n` : after,
  ).flatMap(({ value, added, removed }) =>
    value
      .trimEnd()
      .split('\n')
      .map(line => `${added ? '+' : removed ? '-' : ' '} ${line}`),
  );
