/** Refuses a harmful change before the shell sends it, warns of its other risks, and asks on a terminal. */

import { formatList } from '../../core/base/text.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import { child, type XmlElement } from '../../core/xml/element.ts';
import type { Plan } from '../../planning/plan.ts';
import { toRisks } from '../../planning/risks/finding.ts';
import { listRefusals, type Risk } from '../../planning/risks/risk.ts';
import type { Step } from '../../planning/steps.ts';
import { hostTime } from '../../system/clock.ts';
import type { RunCommand } from '../session/copy.ts';
import type { Session } from '../session/session.ts';

/** The copy for `--plan` and a shadow CIB run no services. */
const isExempt = ({ options, environment }: Session): boolean =>
  options.plan === true || Boolean(environment.CIB_shadow);

interface Change {
  readonly before: XmlElement;
  readonly after: XmlElement;
  readonly steps?: readonly Step[];
  /** Otherwise a command names each standby, ban or maintenance that it ends. */
  readonly isFromText?: boolean;
}

/** Leaves out the interruptions, which a plan shows itself. Returns whether it has printed a warning. */
export function warnOfRisks(session: Session, risks: readonly Risk[], { isFromText = true } = {}): boolean {
  const shown = risks.filter(
    ({ kind }) => kind !== 'interruption' && (isFromText || kind !== 'operator-state'),
  );
  for (const { message } of shown) session.warn(message);
  return shown.length > 0;
}

/** The commit prints the mistakes of a text itself. */
export async function printWarnings(session: Session, { before, after }: Change): Promise<void> {
  if (child(before, 'configuration') === child(after, 'configuration')) return;

  const { compareConfigurations } = await import('../../planning/risks/comparison.ts');
  const { listWarnings } = await import('../../planning/risks/warnings.ts');
  for (const { object, message } of listWarnings(
    compareConfigurations({ cib: before, ...hostTime() }, after),
  ))
    session.warn(`${object}: ${message}`);
}

/** Prints the refusals among the risks. Returns whether there is none, or the user has forced the change. */
export function passesRefusals(session: Session, risks: readonly Risk[], { isForced = false } = {}): boolean {
  const refusals = listRefusals(risks);
  if (refusals.length === 0 || isForced || session.options.force) return true;

  for (const { message } of refusals) session.error(message);
  return session.error('nothing was changed; "crm --force" overrides a refusal');
}

async function findRisks(session: Session, change: Change): Promise<Pick<Plan, 'risks' | 'interruptions'>> {
  const { before, after, steps = [] } = change;
  const isSame = (name: 'resources' | 'op_defaults' | 'alerts') =>
    sectionOf(before, name) === sectionOf(after, name);
  const rejections =
    isSame('resources') && isSame('op_defaults') && isSame('alerts')
      ? []
      : toRisks(await (await import('../agents/before-write.ts')).listRejections(session, change));
  if (isExempt(session)) return { risks: rejections, interruptions: [] };

  const { findSideEffects } = await import('../../planning/side-effects.ts');
  const { risks, interruptions } = findSideEffects({ cib: before, ...hostTime() }, after, steps);
  return { risks: [...rejections, ...risks], interruptions };
}

/** Returns whether the change may be sent. A refusal is the same everywhere. For another risk, only a terminal gets a question. */
export async function confirmChange(session: Session, change: Change, isForced = false): Promise<boolean> {
  const { risks, interruptions } = await findRisks(session, change);
  if (!passesRefusals(session, risks, { isForced })) return false;

  if (!isExempt(session)) await printWarnings(session, change);
  const hasWarned = warnOfRisks(session, risks, { isFromText: change.isFromText ?? false });
  const isRisky = warnOfInterruptions(session, interruptions) || hasWarned;
  if (!isRisky || isForced || !session.io.isTerminal || session.promptUser === undefined) return true;

  const isRejected = risks.some(({ kind }) => kind === 'rejection');
  return (
    (await session.confirm(isRejected ? 'Change the parameters anyway' : 'Continue')) ||
    session.error('nothing was changed')
  );
}

/** Returns whether it has printed a warning. */
function warnOfInterruptions(session: Session, interruptions: Plan['interruptions']): boolean {
  const { stopped, returning } = Object.groupBy(interruptions, ({ durationMs }) =>
    durationMs === null ? 'stopped' : 'returning',
  );
  const effects = Object.entries({ stops: stopped, interrupts: returning }).flatMap(([verb, list]) =>
    list === undefined ? [] : `${verb} ${formatList(list.map(({ resource }) => resource))}`,
  );
  if (effects.length > 0) session.warn(`this ${effects.join(', and ')}`);
  return effects.length > 0;
}

/** First runs a command that changes the cluster with a tool on a copy of the CIB. Returns whether it may go on. */
export async function confirmCommand(session: Session, change: RunCommand | Step): Promise<boolean> {
  if (isExempt(session)) return true;
  // The command itself reports a missing cluster, and its other errors.
  const reply = await session.request({ kind: 'cib', operation: 'query' });
  const before = reply.ok ? reply.output : undefined;
  if (before === undefined) return true;
  if (typeof change !== 'function') return confirmChange(session, { before, after: before, steps: [change] });
  const { runOnCopy } = await import('../session/copy.ts');
  const after = await runOnCopy(session, before, change, { isSilent: true });
  return after === false || confirmChange(session, { before, after });
}
