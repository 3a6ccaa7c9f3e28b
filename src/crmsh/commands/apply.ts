/** `apply` makes the configuration match a file, and `export` writes such a file. */

import type { AdmissionClient } from '../../client/admission.ts';
import {
  type ApplyOutcome,
  type ApplyRequest,
  applyFile,
  describeMissingSetUp,
  findAllowance,
  listRefusedKinds,
} from '../../client/apply.ts';
import { formatInputProblem } from '../../core/base/encoding.ts';
import { formatList } from '../../core/base/text.ts';
import { emptyCib } from '../../core/cib/empty.ts';
import { NEWEST_SCHEMA } from '../../core/cib/schema/versions.ts';
import { HIDDEN_VALUE } from '../../core/model/secrets.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { withAttribute } from '../../core/xml/element.ts';
import { planApplication } from '../../planning/apply/application.ts';
import { exportFile, mergeFile } from '../../planning/apply/merge-file.ts';
import type { DeclaredFile } from '../../planning/apply/read-file.ts';
import type { ChangeProblem } from '../../planning/change.ts';
import { createEmptyPlan } from '../../planning/empty-plan.ts';
import type { Plan, PlanOptions } from '../../planning/plan.ts';
import { showFindings } from '../../planning/risks/finding.ts';
import { RISK_KINDS } from '../../planning/risks/risk.ts';
import { hostTime } from '../../system/clock.ts';
import { writePrivateFile } from '../../system/private-file.ts';
import { checkChangedAgents } from '../agents/check.ts';
import { createProviderLookup } from '../agents/installed.ts';
import { createAdmissionClient, createPrimaryQuery } from '../cib/admit.ts';
import { withClient } from '../cib/client.ts';
import { readSource } from '../cib/load.ts';
import { printPlan, queryDurations } from '../cib/plan.ts';
import { saveText } from '../cib/show.ts';
import { waitIfRequested } from '../cib/tool.ts';
import { tryDeclaredSettings } from '../postgresql/follow-settings.ts';
import type { Session } from '../session/session.ts';
import { parseOptions } from '../setup/arguments.ts';
import { sweepNodes } from './sweep.ts';

const OPTIONS = {
  check: { type: 'boolean' },
  plan: { type: 'boolean' },
  offline: { type: 'boolean' },
  json: { type: 'boolean' },
  allow: { type: 'string', multiple: true },
} as const;

const DIFFERENCE_STATUS = 2;

interface Source {
  /** The name of the source in messages. */
  readonly name: string;
  readonly text: string;
}

export async function runApply(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = session.accept(parseOptions(words, OPTIONS));
  if (parsed === undefined) return false;
  const { check = false, plan = false, offline, json, allow = [] } = parsed.values;
  const [file, ...others] = parsed.positionals;
  if (file === undefined || others.length > 0)
    return session.error('apply needs one file; "help apply" shows the options');
  if (offline && json) return session.error('--offline has no plan for --json');
  const kinds = allow.flatMap(list => list.split(','));
  const unknown = kinds.find(word => !RISK_KINDS.some(kind => kind === word));
  if (unknown !== undefined)
    return session.error(`--allow: unknown risk "${unknown}"; valid: ${RISK_KINDS.join(', ')}`);
  const [name, input] = [file === '-' ? 'standard input' : file, await readSource(session, file)];
  if (!input.ok) return session.error(formatInputProblem(name, input));
  const source = { name, text: input.text };
  if (offline) return checkOffline(session, source);
  const isCheck = check || plan;
  const applied = await applyToCluster(session, source, {
    isCheck,
    mayLose: session.options.mayLose,
    mayEmpty: session.options.mayEmpty,
    allowed: RISK_KINDS.filter(kind => kinds.includes(kind)),
    // That refusal names `--force`. A saved `force=yes` must not let a pipeline pass the others.
    waives: cause => cause === 'no-quorum' && session.options.force,
  });
  if (applied === undefined) return false;
  const { outcome, before } = applied;
  if (json) session.writeLine(JSON.stringify(outcome, undefined, 2));
  else if (outcome.plan.problems.length === 0) printOutcome(session, outcome, isCheck);
  if (!reportFindings(session, source, outcome.plan) || !reportRefusal(session, outcome, isCheck))
    return false;
  for (const command of outcome.setUps) session.error(describeMissingSetUp(command));
  if (outcome.setUps.length > 0) return false;

  if (check && outcome.changed) session.failureStatus = DIFFERENCE_STATUS;
  if (isCheck) return !(check && outcome.changed);
  return (await tryDeclaredSettings(session, before, source.text)) && waitIfRequested(session);
}

async function applyToCluster(
  session: Session,
  { text }: Source,
  options: Omit<ApplyRequest, 'prepare'>,
): Promise<{ readonly outcome: ApplyOutcome; readonly before: ScheduleInput } | undefined> {
  let outcome: ApplyOutcome | undefined;
  let before: ScheduleInput | undefined;
  await withClient(session, async client => {
    const durations = await queryDurations(session);
    const queryPrimary = createPrimaryQuery(session, { isPreview: options.isCheck });
    const request = {
      ...options,
      prepare: async (input: ScheduleInput) => {
        const file = { text, findProvider: createProviderLookup(session) };
        const application = await prepare(session, input, file, { durations });
        before = input;
        // The command makes that trial.
        const findings = application.findings.filter(({ cause }) => cause !== 'untried-setting');
        return { ...application, findings, queryPrimary };
      },
    };
    outcome = await applyFile({ ...client, report: line => session.info(line.trim()) }, request);
    return true;
  });
  // A lost connection must not look like a difference.
  session.failureStatus = 1;
  return outcome && before && { outcome, before };
}

async function prepare(
  session: Session,
  input: ScheduleInput,
  file: DeclaredFile,
  options: PlanOptions = {},
): Promise<ReturnType<typeof planApplication> & Pick<AdmissionClient, 'inspect'>> {
  const application = { ...planApplication(input, file, options), inspect: async () => [] };
  const { plan, cib, stops } = application;
  if (plan.differences.length === 0) return application;
  const problems = (await session.validate(cib)).map(message => ({ message }));
  if (problems.length > 0)
    return { ...application, plan: createEmptyPlan(input.cib, problems), findings: [] };

  const change = { before: input.cib, after: cib };
  await checkChangedAgents(session, change, 'warning');
  const { inspect } = createAdmissionClient(session, change);
  return { ...application, inspect, stops: session.usesCibFile ? undefined : stops };
}

async function checkOffline(session: Session, source: Source): Promise<boolean> {
  // Only a cluster has the hidden values.
  const text = source.text.replaceAll(HIDDEN_VALUE, 'hidden');
  const file = { text, findProvider: createProviderLookup(session, { isOffline: true }), isOffline: true };
  const schema = await findSchema(session, file);
  if (schema !== NEWEST_SCHEMA)
    session.warn(
      `${source.name}: only a cluster with the schema ${schema} or an older one accepts this syntax`,
    );
  const { cib, ...judged } = await prepare(session, { cib: emptyCib({ schema }), ...hostTime() }, file);
  return reportFindings(session, source, showFindings(judged)) && sweepNodes(session, cib, 'node');
}

/** The last schemas with a syntax that the next one has dropped. */
const OLD_SCHEMAS = ['pacemaker-2.10', 'pacemaker-1.3'];

/** A file does not name the schema of its cluster. Returns the newest one with the fewest errors. */
async function findSchema(session: Session, file: DeclaredFile): Promise<string> {
  const { cib } = mergeFile(emptyCib(), file);
  let best = { schema: NEWEST_SCHEMA, errors: (await session.validate(cib)).length };
  for (const schema of best.errors === 0 ? [] : OLD_SCHEMAS) {
    const errors = (await session.validate(withAttribute(cib, 'validate-with', schema))).length;
    if (errors < best.errors) best = { schema, errors };
  }
  return best.schema;
}

/** Returns whether there is no error. */
function reportFindings(session: Session, { name }: Source, { problems, warnings }: Plan): boolean {
  const format = ({ line, object, message }: ChangeProblem): string =>
    [line === undefined ? name : `${name}:${line}`, object, message].filter(Boolean).join(': ');
  for (const warning of warnings) session.warn(format(warning));
  for (const problem of problems) session.error(format(problem));
  return problems.length === 0;
}

function reportRefusal(session: Session, outcome: ApplyOutcome, isCheck: boolean): boolean {
  if (outcome.failure !== undefined) return session.error(outcome.failure);
  if (outcome.refused.length === 0) return true;
  const advice = `--allow ${listRefusedKinds(outcome)}`;
  if (isCheck) session.warn(`to be applied, the file needs ${advice}`);
  return (
    isCheck ||
    session.error(
      `the file was not applied: ${formatList(outcome.refused.map(({ message }) => message))}. To accept that: ${advice}`,
    )
  );
}

function printOutcome(
  session: Session,
  { plan, kept, notes, setUps, changed, failure, refused }: ApplyOutcome,
  isCheck: boolean,
): void {
  const printSection = (title: string, lines: readonly string[]) =>
    lines.length > 0 && session.writeLine([`${title}:`, ...lines].join('\n  '));
  printSection(
    'Risks',
    plan.risks.map(risk => `${findAllowance(risk)}: ${risk.message}`),
  );
  if (plan.differences.length > 0) printPlan(session, plan);
  printSection('Not from the file, and kept', kept);
  for (const note of notes) session.info(note);

  const subject = setUps.length === 0 ? 'file' : 'rest of the file';
  if (plan.differences.length === 0) session.writeLine(`The configuration matches the ${subject}.`);
  else if (isCheck) session.writeLine('The cluster has not been changed.');
  else if (changed && failure === undefined && refused.length === 0)
    session.writeLine(`The ${subject} is applied.`);
}

export async function runExport(session: Session, file: string): Promise<boolean> {
  if (/^-./.test(file)) return session.error(`export has no option ${file}`);
  const cib = await session.queryCib();
  return (
    cib !== undefined &&
    saveText(session, file, exportFile(cib, createProviderLookup(session)), writePrivateFile)
  );
}
