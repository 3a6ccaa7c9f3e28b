/** Steps after which a resource runs on a node: the remedy of `--why`, as far as buttons can carry it out. */
import { RemedySearch } from '../../core/rehearsal/find-remedy.ts';
import { describeAnswer } from '../../core/report/explanation/answer.ts';
import { listRepairs } from '../../core/report/explanation/edit-text.ts';
import type { Edit } from '../../core/scheduler/explain/edit.ts';
import type { Explanation } from '../../core/scheduler/explain/explain.ts';
import type { Schedule, ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { Step } from '../base/steps.ts';

export interface Place {
  readonly resource: string;
  readonly node: string;
}

export interface StepAdvice {
  /** Empty if the resource is planned on the node, or no steps achieve that. */
  readonly steps: readonly Step[];
  /** Work on the hosts that must precede the steps; absent if there is none. */
  readonly repairs?: readonly string[];
  /** The protections of data that keep the resource off the node, if there are no steps. */
  readonly warnings: readonly string[];
}

/** `explanations` are those of the resource's primitives on the node. */
export function findSteps(
  input: ScheduleInput,
  present: Schedule,
  explanations: readonly Explanation[],
): StepAdvice {
  const warnings = new Set<string>();
  const search = new RemedySearch(input, present);
  const isPlanned = explanations.some(({ goal }) => goal !== 'runs-on-node');
  for (const explanation of isPlanned ? [] : explanations) {
    const advice = search.advise(explanation, edit => toStep(edit) !== undefined);
    const [remedy] = advice.remedies;
    const repairs = listRepairs(remedy?.changes ?? []);
    if (remedy !== undefined)
      return {
        steps: remedy.changes.flatMap(edit => toStep(edit) ?? []),
        ...(repairs.length > 0 && { repairs }),
        warnings: [],
      };
    for (const warning of describeAnswer(explanation, advice).warnings ?? []) warnings.add(warning);
  }
  return { steps: [], warnings: [...warnings] };
}

function toStep(edit: Edit): Step | undefined {
  switch (edit.kind) {
    case 'delete-constraint':
      return { verb: 'delete', subject: edit.constraint };
    case 'move':
      return {
        verb: 'move',
        subject: edit.resource,
        node: edit.node,
        ...(edit.role === 'Promoted' && { role: edit.role }),
      };
    case 'end-standby':
      return { verb: 'online', subject: edit.node };
    case 'end-maintenance':
      return { verb: 'ready', subject: edit.node };
    case 'clear-failures':
      return { verb: 'cleanup', subject: edit.resource.replace(/:\d+$/, ''), node: edit.node };
    case 'set-meta':
      if (edit.name === 'is-managed') return { verb: 'manage', subject: edit.resource };
      return edit.name === 'target-role' ? { verb: 'start', subject: edit.resource } : undefined;
    default:
      return undefined;
  }
}
