/** The findings of a command that shows no plan, and the interruptions of services that it does not name. */

import { listOwnParts } from '../../core/cib/service-parts.ts';
import { listObjects } from '../../core/crm-language/objects.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { listChangedObjects } from '../base/intents.ts';
import type { Step } from '../base/steps.ts';
import { listReferences } from '../details.ts';
import { listMembers } from '../edits/apply-step.ts';
import { createEmptyPlan } from '../empty-plan.ts';
import { type JudgedPlan, judgePlan, type Plan, type PlanOptions } from '../plan.ts';
import { judgeChange } from '../risks/check.ts';
import { hasHistory } from '../risks/comparison.ts';

interface PlannedChange {
  readonly before: XmlElement;
  readonly after: XmlElement;
  readonly steps: readonly Step[];
}

/** The plan of the result has only the interruptions that the user may not expect. */
export function findSideEffects(input: ScheduleInput, after: XmlElement, options: PlanOptions): JudgedPlan {
  const { steps = [] } = options;
  const judged = hasHistory(input.cib) ? judgePlan(input, after, { ...options, effort: 'brief' }) : undefined;

  // A change with errors has no plan, but the shell can commit it by force.
  if (judged === undefined || judged.plan.problems.length > 0)
    return {
      plan: createEmptyPlan(input.cib),
      findings: judgeChange(input, after, { steps, interruptions: [] }),
    };

  const { plan } = judged;
  const interruptions = listUnnamedInterruptions(plan.interruptions, { before: input.cib, after, steps });
  return { ...judged, plan: { ...plan, interruptions } };
}

/** A change names the objects that it alters, the resources in its constraints, the own parts of a service among them, and the members of all these. */
function listUnnamedInterruptions(
  interruptions: Plan['interruptions'],
  { before, after, steps }: PlannedChange,
): Plan['interruptions'] {
  const changed = listChangedObjects(before, after).flatMap(change =>
    [change.before ?? [], change.after ?? []].flat(),
  );
  const direct = [
    ...steps.map(({ subject }) => subject),
    ...changed
      .filter(({ kind }) => kind !== 'node')
      .flatMap(object => [object.id, ...listReferences(object)]),
  ];
  const ids = new Set(direct.flatMap(id => [id, ...listOwnParts(before, id)]));
  const objects = listObjects(before);
  const members = objects.flatMap(object => (ids.has(object.id) ? listMembers(objects, object) : []));
  const named = new Set([...ids, ...members.map(({ id }) => id)]);
  // The cluster derives the ids of a bundle's containers, addresses and connections from that of the bundle.
  const bundles = objects.filter(({ id, kind }) => kind === 'bundle' && named.has(id));
  return interruptions.filter(
    ({ resource }) =>
      !named.has(stripInstanceNumber(resource)) && !bundles.some(({ id }) => resource.startsWith(`${id}-`)),
  );
}
