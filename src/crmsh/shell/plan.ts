/**
 * `COMMAND --plan` runs a command on a copy of the CIB, and prints the plan of its changes. `COMMAND --token TOKEN` commits
 * these changes if the plan is still the same.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { diffLines } from 'diff';
import { Draft } from '../../core/crm-language/draft.ts';
import { listDurations } from '../../core/events/durations.ts';
import { decodeEvents } from '../../core/messages/recorder.ts';
import { NODE_FOLDER_VARIABLE } from '../../core/model/node-paths.ts';
import type { Effect } from '../../core/rehearsal/effects.ts';
import { formatForecast } from '../../core/rehearsal/forecast.ts';
import { simulateNodeLosses } from '../../core/rehearsal/node-loss.ts';
import { type Durations, isChanging } from '../../core/rehearsal/timeline.ts';
import { reuseEqualBranches } from '../../core/xml/edit.ts';
import { child, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { createWrite } from '../../planning/change.ts';
import { createPlan, type Plan } from '../../planning/plan.ts';
import type { Difference } from '../../planning/statements.ts';
import { hostTime } from '../../system/clock.ts';
import type { CommandRunner } from '../../system/ssh/host-command.ts';
import { withTemporaryFolder } from '../../system/temporary-folder.ts';
import { checkBeforeWrite } from '../agents/before-write.ts';
import { waitIfRequested } from '../commands/tool.ts';
import { Session } from './session.ts';

/** No command is executed on a host: it could change more than the CIB. */
const refuseCommand: CommandRunner = async () => ({
  status: 1,
  output: '',
  errors: 'not possible with --plan, which only shows changes of the configuration',
});

const SILENCE = { writeOutput: () => undefined, writeError: () => undefined };

type RunCommand = (copy: Session) => Promise<boolean>;

export async function planCommand(
  session: Session,
  runCommand: RunCommand,
  token?: string,
): Promise<boolean> {
  const cib = await session.queryCib();
  const changed = cib && (await runOnCopy(session, cib, runCommand));
  if (cib === undefined || !changed) return false;
  const plan = createPlan({ cib, ...hostTime() }, changed, { durations: await queryDurations(session) });
  for (const { object, message } of plan.problems) session.error(`${object}: ${message}`);
  if (plan.problems.length > 0) return false;
  await checkBeforeWrite(session, { before: cib, after: changed });
  const write = child(cib, 'status') === child(changed, 'status') ? createWrite(cib, changed) : undefined;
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
  const reply = await session.request(write);
  if (!reply.ok) return session.error(`the cluster refused the change: ${reply.message}`);
  session.draft = undefined;
  return waitIfRequested(session);
}

/** The CIB lacks the durations of notifications and of earlier operations. A file, or a user with few rights, has only the CIB. */
export async function queryDurations(session: Session): Promise<Durations> {
  const reply = await session.request({ kind: 'events', operation: 'query' });
  return reply.ok ? listDurations(decodeEvents(reply.output)) : {};
}

/** Returns the changed CIB, or false after an error. */
export const runOnCopy = (
  session: Session,
  cib: XmlElement,
  runCommand: RunCommand,
  { isSilent = false } = {},
): Promise<XmlElement | false> =>
  withTemporaryFolder(async folder => {
    const file = join(folder, 'cib.xml');
    writeFileSync(file, formatXml(cib));
    // The folder has no socket, so neither the shell nor a tool in it can connect to a daemon.
    const environment = {
      ...session.environment,
      CIB_file: file,
      CIB_shadow: undefined,
      [NODE_FOLDER_VARIABLE]: folder,
    };
    const copy = new Session(
      { ...session.io, environment, runCommand: refuseCommand, ...(isSilent && SILENCE) },
      { ...session.options, plan: true },
    );
    copy.draft =
      session.draft && Object.assign(new Draft(session.draft.original), { cib: session.draft.cib });
    copy.localNode = await session.findLocalNode();
    copy.plannedShadow = session.shadow;
    const ok = await runCommand(copy);
    await copy.close();
    if (!ok) return false;
    const changed = parseXml(readFileSync(file, 'utf8'));
    return changed.ok
      ? reuseEqualBranches(cib, changed.root)
      : session.error(`the command left an invalid CIB: ${changed.message}`);
  });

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

const formatDifference = ({ before, after }: Difference): readonly string[] =>
  diffLines(before, after).flatMap(({ value, added, removed }) =>
    value
      .trimEnd()
      .split('\n')
      .map(line => `${added ? '+' : removed ? '-' : ' '} ${line}`),
  );

/** Prints the inactive resources after the loss of each node, or of each pair of nodes. */
export async function printNodeLosses(session: Session, lost: 'node' | 'pair'): Promise<boolean> {
  const cib = await session.queryCib();
  if (cib === undefined) return false;
  for (const { nodes, inactive, obstacles = [] } of simulateNodeLosses({ cib, ...hostTime() }, lost)) {
    session.writeLine(
      `without ${nodes.join(' and ')}: ${inactive.length === 0 ? 'all run' : `${inactive.join(', ')} down`}`,
    );
    for (const obstacle of obstacles) session.writeLine(`  * ${obstacle}`);
  }
  return true;
}
