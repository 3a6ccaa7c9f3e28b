/** The shell's side of the admission: prints the findings of a change, and asks on a terminal. */

import {
  type AdmissionClient,
  type Admitted,
  admit,
  type Consent,
  isForceable,
  type Proposal,
} from '../../client/admission.ts';
import { formatList } from '../../core/base/text.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import { child, type XmlElement } from '../../core/xml/element.ts';
import type { Step } from '../../planning/base/steps.ts';
import { createEmptyPlan } from '../../planning/empty-plan.ts';
import type { JudgedPlan, Plan } from '../../planning/plan.ts';
import { type Finding, formatFinding, selectRefusals } from '../../planning/risks/finding.ts';
import { hostTime } from '../../system/clock.ts';
import type { RunCommand } from '../session/copy.ts';
import type { Session } from '../session/session.ts';

export interface Change extends Pick<Proposal, 'write' | 'isWrittenLater'> {
  readonly before: XmlElement;
  readonly after: XmlElement;
  readonly steps?: readonly Step[];
  /** Otherwise a command names each standby, ban or maintenance that it ends. */
  readonly isFromText?: boolean;
  /** The user only looks at the plan. */
  readonly isPreview?: boolean;
  /** Replaces the inspection of the whole change. */
  readonly inspect?: AdmissionClient['inspect'];
}

export type AdmittedChange = Admitted & Pick<Change, 'before' | 'after'>;

export interface ShellConsent extends Consent {
  /** The command has asked its own question. */
  readonly isConfirmed?: boolean;
  /** The command tries the settings of PostgreSQL that it changes. */
  readonly triesSettings?: boolean;
}

/** The copy for `--plan` and a shadow CIB run no services. */
const isExempt = ({ options, environment }: Session): boolean =>
  options.plan === true || Boolean(environment.CIB_shadow);

export const createAdmissionClient = (session: Session, change: Change): AdmissionClient => ({
  request: request => session.request(request),
  inspect: change.inspect ?? (() => inspectChange(session, change)),
  queryPrimary: createPrimaryQuery(session, { isPreview: change.isPreview ?? false }),
});

export const createPrimaryQuery =
  (session: Session, options: { readonly isPreview: boolean }): AdmissionClient['queryPrimary'] =>
  async change =>
    (await import('./primary-facts.ts')).queryPrimary(session, change, options);

/** A constraint can shorten the stop of a resource by a ticket, or let it move without its files. Other changes do not even load the inspection. */
const INSPECTED_SECTIONS = [
  'resources',
  'constraints',
  'tags',
  'op_defaults',
  'rsc_defaults',
  'alerts',
] as const;

async function inspectChange(session: Session, change: Change): Promise<readonly Finding[]> {
  const isSame = (name: (typeof INSPECTED_SECTIONS)[number]): boolean =>
    sectionOf(change.before, name) === sectionOf(change.after, name);
  if (INSPECTED_SECTIONS.every(isSame)) return [];

  const { listHostFindings } = await import('../agents/before-write.ts');
  return listHostFindings(session, change);
}

/** For a command that shows the plan. Prints the errors and the findings. Returns nothing if the change must not be sent. */
export async function admitPlan(
  session: Session,
  change: Change & JudgedPlan,
  consent: Consent = {},
): Promise<AdmittedChange | undefined> {
  const { before, after, plan } = change;
  for (const { object, message } of plan.problems) session.error(`${object}: ${message}`);
  if (plan.problems.length > 0) return undefined;

  const isForced = session.options.force || consent.isForced === true;
  const { mayLose, mayEmpty } = session.options;
  const client = createAdmissionClient(session, change);
  const admission = await admit(client, change, { ...consent, isForced, mayLose, mayEmpty });
  if (!admission.isAdmitted) {
    for (const { message } of admission.obstacles) session.error(message);
    const advice = admission.obstacles.every(isForceable) ? '; "crm --force" overrides a refusal' : '';
    session.error(`nothing was changed${advice}`);
    return undefined;
  }

  for (const finding of selectShown(admission.findings, change)) session.warn(formatFinding(finding));
  return { ...admission, before, after };
}

/** A plan, or one line, shows the interruptions. */
const selectShown = (findings: readonly Finding[], { isFromText = false }: Change): readonly Finding[] =>
  findings.filter(({ cause }) => cause !== 'interruption' && (isFromText || cause !== 'ended-state'));

/** For a command that shows no plan. A refusal is the same everywhere. For an asked finding, a script only gets a warning. */
export async function admitChange(
  session: Session,
  change: Change,
  consent: ShellConsent = {},
): Promise<AdmittedChange | undefined> {
  const judged = await judge(session, change);
  const findings = judged.findings.filter(
    ({ cause }) => !consent.triesSettings || cause !== 'untried-setting',
  );
  const admitted = await admitPlan(session, { ...change, ...judged, findings }, consent);
  if (admitted === undefined) return undefined;

  const { interruptions } = admitted.plan;
  if (interruptions.length > 0) session.warn(describeInterruptions(interruptions));

  const questions = selectShown(admitted.findings, change).filter(({ verdict }) => verdict === 'asked');
  const isRisky = questions.length + interruptions.length > 0;
  if (!isRisky || consent.isConfirmed || consent.isForced) return admitted;

  const isDoubted = questions.some(finding => finding.verdict === 'asked' && finding.kind === 'rejection');
  const question = isDoubted ? 'Change the parameters anyway' : 'Continue';
  return (await confirmOnTerminal(session, question)) ? admitted : undefined;
}

/** For a set-up that prepares hosts before it commits the change: a refusal must come first. The commit shows the other findings. */
export async function checkRefusals(
  session: Session,
  before: XmlElement,
  after: XmlElement,
  { isWrittenLater = true } = {},
): Promise<boolean> {
  const change = { before, after, isWrittenLater };
  const { findings, ...judged } = await judge(session, change);
  return (
    (await admitPlan(session, { ...change, ...judged, findings: selectRefusals(findings) })) !== undefined
  );
}

async function judge(session: Session, { before, after, steps }: Change): Promise<JudgedPlan> {
  if (isExempt(session)) return { plan: createEmptyPlan(before), findings: [] };

  const { findSideEffects } = await import('../../planning/outcomes/side-effects.ts');
  return findSideEffects({ cib: before, ...hostTime() }, after, { steps });
}

function describeInterruptions(interruptions: Plan['interruptions']): string {
  const { stopped, returning } = Object.groupBy(interruptions, ({ durationMs }) =>
    durationMs === null ? 'stopped' : 'returning',
  );
  const effects = Object.entries({ stops: stopped, interrupts: returning }).flatMap(([verb, list]) =>
    list === undefined ? [] : `${verb} ${formatList(list.map(({ resource }) => resource))}`,
  );
  return `this ${effects.join(', and ')}`;
}

/** Returns whether the command may go on. A script gets no question. */
export async function confirmOnTerminal(session: Session, question: string): Promise<boolean> {
  if (!session.io.isTerminal || session.promptUser === undefined) return true;
  return (await session.confirm(question)) || session.error('nothing was changed');
}

/** For a change that a tool or a daemon makes: judges its request, or its result on a copy of the CIB. Returns whether it may go on. */
export const admitCommand = (
  session: Session,
  command: RunCommand | Step,
  consent: ShellConsent = {},
): Promise<boolean> =>
  admitPrediction(session, consent, async before => {
    if (typeof command !== 'function')
      return { before, after: before, steps: [command], isWrittenLater: command.verb === 'restart' };

    const { runOnCopy } = await import('../session/copy.ts');
    const after = await runOnCopy(session, before, command, { isSilent: true });
    if (after === false) return undefined;
    const isChanged = child(before, 'configuration') !== child(after, 'configuration');
    return { before, after, isWrittenLater: isChanged };
  });

/** The same for a tool that writes to the configuration, and cannot run on a copy. `edit` predicts its result. */
export const admitToolWrite = (
  session: Session,
  edit = (cib: XmlElement): XmlElement => cib,
): Promise<boolean> =>
  admitPrediction(session, {}, async before => ({ before, after: edit(before), isWrittenLater: true }));

/** The command itself reports a missing cluster, and its other errors. */
async function admitPrediction(
  session: Session,
  consent: ShellConsent,
  predict: (before: XmlElement) => Promise<Change | undefined>,
): Promise<boolean> {
  if (isExempt(session)) return true;

  const reply = await session.request({ kind: 'cib', operation: 'query' });
  const change = reply.ok && reply.output !== undefined ? await predict(reply.output) : undefined;
  return change === undefined || (await admitChange(session, change, consent)) !== undefined;
}
