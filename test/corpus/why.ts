import { type AnswerReason, describeReasons } from '../../src/core/report/explanation/answer.ts';
import { explainDemand } from '../../src/core/scheduler/explain/demand.ts';
import { applyEdit, type Edit } from '../../src/core/scheduler/explain/edit.ts';
import { startInquiry } from '../../src/core/scheduler/explain/inquiry.ts';
import { explainStopped } from '../../src/core/scheduler/explain/obstacles.ts';
import {
  getPlacements,
  getPlannedActions,
  getStoppedPrimitives,
} from '../../src/core/scheduler/explain/plan-queries.ts';
import type { Reason, ReasonKind } from '../../src/core/scheduler/explain/reason.ts';
import { type Schedule, type ScheduleInput, schedule } from '../../src/core/scheduler/schedule.ts';

type Evidence = Schedule['cluster'];
type Action = Evidence['actions'][number];

/** An action of the plan, or a primitive that stays stopped, with its reasons. */
export interface Explained {
  readonly subject: 'action' | 'stopped';
  readonly name: string;
  readonly reasons: readonly Reason[];
}

export function* explainAll({ cluster }: Schedule): Generator<Explained> {
  for (const action of getPlannedActions(cluster)) {
    const reasons = explainDemand(startInquiry(cluster), action);
    yield { subject: 'action', name: actionName(action), reasons };
  }
  for (const resource of cluster.resources.flatMap(getStoppedPrimitives)) {
    const reasons = explainStopped(startInquiry(cluster), resource);
    yield { subject: 'stopped', name: resource.id, reasons };
  }
}

const actionName = ({ key, task, node }: Action): string => `${key} ${task} ${node?.name ?? ''}`;

/** The results that a changed CIB can alter: the actions of the plan, and the nodes of the primitives that were stopped. */
interface Outcome {
  readonly actions: ReadonlySet<string>;
  readonly placements: ReadonlyMap<string, string>;
}

const outcomeOf = (evidence: Evidence, stopped: readonly string[]): Outcome => ({
  actions: new Set(getPlannedActions(evidence).map(actionName)),
  placements: new Map(stopped.map(id => [id, JSON.stringify(getPlacements(evidence, id))])),
});

/** Whether undoing a cause alters the decision: alone, together with the other causes named, or not at all. */
export type Effect = 'alone' | 'together' | 'none';

/** Undoes each cause that the explanations of a plan name, and compares the new plan. */
export function* undoCauses(
  input: ScheduleInput,
): Generator<{ readonly kind: string; readonly effect: Effect }> {
  const plan = schedule(input);
  const explained = [...explainAll(plan)];
  const stopped = explained.filter(({ subject }) => subject === 'stopped').map(({ name }) => name);
  const before = outcomeOf(plan.cluster, stopped);
  const outcomes = new Map<string, Outcome | undefined>();
  const outcomeAfter = (edits: readonly Edit[]): Outcome | undefined => {
    const key = JSON.stringify(edits);
    if (!outcomes.has(key)) {
      const evidence = planAfter(input, edits);
      outcomes.set(key, evidence && outcomeOf(evidence, stopped));
    }
    return outcomes.get(key);
  };
  for (const { subject, name, reasons } of explained) {
    const alters = (edits: readonly Edit[]): boolean => {
      const after = outcomeAfter(edits);
      if (after === undefined) return false;
      return subject === 'action'
        ? !after.actions.has(name)
        : after.placements.get(name) !== before.placements.get(name);
    };
    const causes = causesIn(describeReasons(reasons));
    const edits = [...new Map(causes.map(({ edit }) => [JSON.stringify(edit), edit])).values()];
    for (const { kind, edit } of causes) {
      const effect = alters([edit]) ? 'alone' : edits.length > 1 && alters(edits) ? 'together' : 'none';
      yield { kind: `${subject}: ${kind}`, effect };
    }
  }
}

/** The reasons that can be undone, as an answer lists them, each with its most likely change. */
const causesIn = (
  reasons: readonly AnswerReason[],
): readonly { readonly kind: ReasonKind; readonly edit: Edit }[] =>
  reasons.flatMap(({ kind, undo = [], because = [] }) => [
    ...undo.slice(0, 1).map(edit => ({ kind, edit })),
    ...causesIn(because),
  ]);

function planAfter(input: ScheduleInput, edits: readonly Edit[]): Evidence | undefined {
  let { cib } = input;
  for (const edit of edits) cib = applyEdit(cib, edit) ?? cib;
  return cib === input.cib ? undefined : schedule({ ...input, cib }).cluster;
}
