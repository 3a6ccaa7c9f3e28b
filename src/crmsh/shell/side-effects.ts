/** Warns before a command interrupts a service that it does not name. */
import { formatList } from '../../core/base/text.ts';
import { child, walk, type XmlElement } from '../../core/xml/element.ts';
import type { Step } from '../../planning/steps.ts';
import { hostTime } from '../../system/clock.ts';
import type { Session } from './session.ts';

/** The copy for `--plan` and a shadow CIB run no services. */
const isExempt = ({ options, environment }: Session): boolean =>
  options.plan === true || options.checkFrequency === 'never' || Boolean(environment.CIB_shadow);

function hasHistory(cib: XmlElement): boolean {
  for (const { name } of walk(child(cib, 'status') ?? cib)) if (name === 'lrm_rsc_op') return true;
  return false;
}

interface Change {
  readonly before: XmlElement;
  readonly after: XmlElement;
  readonly steps?: readonly Step[];
}

/** Prints a warning, and returns false, if there are such services. */
export async function checkSideEffects(
  session: Session,
  { before, after, steps = [] }: Change,
): Promise<boolean> {
  if (isExempt(session) || !hasHistory(before)) return true;
  const { createPlan } = await import('../../planning/plan.ts');
  const { listUnnamedInterruptions } = await import('../../planning/side-effects.ts');
  const plan = createPlan({ cib: before, ...hostTime() }, after, { steps });
  const { stopped, returning } = Object.groupBy(
    listUnnamedInterruptions(plan, { before, after, steps }),
    ({ durationMs }) => (durationMs === null ? 'stopped' : 'returning'),
  );
  const effects = Object.entries({ stops: stopped, interrupts: returning }).flatMap(([verb, list]) =>
    list === undefined ? [] : `${verb} ${formatList(list.map(({ resource }) => resource))}`,
  );
  if (effects.length > 0) session.warn(`this ${effects.join(', and ')}`);
  return effects.length === 0;
}

/** Only a terminal gets a question. A script keeps its exit status. */
export async function confirmDespiteWarning(session: Session, question: string): Promise<boolean> {
  if (!session.io.isTerminal || session.promptUser === undefined) return true;
  return (await session.confirm(question)) || session.error('nothing was changed');
}

/** For a command that changes the cluster with a tool: first runs it on a copy of the CIB. Returns whether it may go on. */
export async function confirmCommand(
  session: Session,
  change: ((copy: Session) => Promise<boolean>) | Step,
): Promise<boolean> {
  if (isExempt(session)) return true;
  // The command itself reports a missing cluster, and its other errors.
  const reply = await session.request({ kind: 'cib', operation: 'query' });
  const before = reply.ok ? reply.output : undefined;
  if (before === undefined || !hasHistory(before)) return true;
  const { runOnCopy } = await import('./plan.ts');
  const [after, steps] =
    typeof change === 'function'
      ? [await runOnCopy(session, before, change, { isSilent: true }), []]
      : [before, [change]];
  if (after === false || (await checkSideEffects(session, { before, after, steps }))) return true;
  return confirmDespiteWarning(session, 'Continue');
}
