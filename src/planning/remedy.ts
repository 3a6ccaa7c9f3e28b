/** Steps after which a resource runs on a node. Each candidate is verified by the scheduler. */
import { formatDataRisk } from '../core/report/explanation/edit-text.ts';
import { findDataRisk } from '../core/scheduler/explain/data-risks.ts';
import type { Edit } from '../core/scheduler/explain/edit.ts';
import { collectChanges, type Explanation } from '../core/scheduler/explain/explain.ts';
import { findResource, getPlacements } from '../core/scheduler/explain/plan-queries.ts';
import { getTopResource } from '../core/scheduler/model/tree.ts';
import type { Schedule, ScheduleInput } from '../core/scheduler/schedule.ts';
import { applyChange } from './change.ts';
import { scheduleChange } from './plan.ts';
import type { Step } from './steps.ts';

export interface Place {
  readonly resource: string;
  readonly node: string;
}

/** `warning` is present if the step removes a protection of data. */
export type RemedyStep = Step & { readonly warning?: string };

const MAX_ATTEMPTS = 12;

/**
 * Tries to keep the constraints of the administrator, above all those that protect data. Empty if the resource is planned
 * there, or no steps achieve it.
 */
export function findSteps(
  input: ScheduleInput,
  present: Schedule,
  place: Place,
  explanations: readonly Explanation[],
): readonly RemedyStep[] {
  const resource = findResource(present.cluster, place.resource);
  if (resource === undefined || isPlaced(present, place)) return [];
  const steps = collectChanges(explanations.flatMap(({ reasons }) => reasons)).flatMap(
    (edit): readonly RemedyStep[] => {
      const [step, risk] = [toStep(edit), findDataRisk(present.cluster, edit)];
      return step === undefined
        ? []
        : [risk === undefined ? step : { ...step, warning: formatDataRisk(risk) }];
    },
  );
  const deletions = steps.filter(({ verb }) => verb === 'delete');
  const others = steps.filter(({ verb }) => verb !== 'delete');
  const move: Step = { verb: 'move', subject: getTopResource(resource).id, node: place.node };
  const combine = (candidates: readonly RemedyStep[]) => [
    ...candidates.slice(0, MAX_ATTEMPTS / 2 - 2).map(step => [step]),
    ...(candidates.length > 1 ? [candidates] : []),
  ];
  const isRisky = ({ warning }: RemedyStep): boolean => warning !== undefined;
  const harmless = combine(deletions.filter(step => !isRisky(step)));
  const risky = [...combine(deletions.filter(isRisky)), deletions].filter(deleted => deleted.some(isRisky));
  const attempts = [[], ...harmless, ...risky].flatMap(deleted => [
    [...others, ...deleted],
    [...others, ...deleted, move],
  ]);
  const achievesGoal = (attempt: readonly Step[]): boolean => {
    const { cib, problems } = applyChange(input.cib, { steps: attempt }, input.now);
    return problems.length === 0 && isPlaced(scheduleChange({ ...input, cib }, { steps: attempt })[0], place);
  };
  return attempts.find(attempt => attempt.length > 0 && achievesGoal(attempt)) ?? [];
}

const isPlaced = ({ cluster }: Schedule, { resource, node }: Place): boolean =>
  getPlacements(cluster, resource).some(placement => placement.node === node);

function toStep(edit: Edit): Step | undefined {
  switch (edit.kind) {
    case 'delete-constraint':
      return { verb: 'delete', subject: edit.constraint };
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
