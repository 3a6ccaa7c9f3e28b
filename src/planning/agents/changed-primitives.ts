/** The primitives that a change adds or edits. */

import { sectionOf } from '../../core/cib/sections.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { readPresentStatus } from '../base/statuses.ts';
import { type FirstStart, findFirstStarts } from './first-start.ts';
import { listPrimitives, type Primitive } from './primitives.ts';

export interface ChangedPrimitive {
  readonly primitive: Primitive;
  /** Absent for a new one. */
  readonly old: Primitive | undefined;
  readonly isActive: boolean;
  /** A node on which it runs, if it gets new parameters or another OCF agent. */
  readonly activeNode: string | undefined;
  /** The first start of a new primitive that its agent can judge. */
  readonly firstStart: FirstStart | undefined;
}

const describeAgent = ({ agent, values }: Primitive): string => JSON.stringify([agent, values]);

/** Whether it is new, or gets another agent or other parameters. */
export const hasOtherCall = ({ primitive, old }: ChangedPrimitive): boolean =>
  describeAgent(primitive) !== (old && describeAgent(old));

export function listChangedPrimitives(input: ScheduleInput, after: XmlElement): readonly ChangedPrimitive[] {
  if (sectionOf(input.cib, 'resources') === sectionOf(after, 'resources')) return [];
  const oldById = new Map(listPrimitives(input.cib).map(primitive => [primitive.id, primitive]));
  const changed = listPrimitives(after).filter(
    primitive => JSON.stringify(primitive) !== JSON.stringify(oldById.get(primitive.id)),
  );
  const hasOld = changed.some(({ id }) => oldById.has(id));
  const nodes = hasOld ? readPresentStatus(input).nodes : [];
  const active = new Map(
    nodes.flatMap(node =>
      node.activeResources.map(({ id }) => [stripInstanceNumber(id), node.name] as const),
    ),
  );
  const firstStarts = findFirstStarts(
    { ...input, cib: after },
    changed.filter(({ id }) => !oldById.has(id)),
  );
  return changed.map(primitive => {
    const old = oldById.get(primitive.id);
    const needsValidation =
      old !== undefined &&
      describeAgent(old) !== describeAgent(primitive) &&
      primitive.agent.standard === 'ocf';
    return {
      primitive,
      old,
      isActive: active.has(primitive.id),
      activeNode: needsValidation ? active.get(primitive.id) : undefined,
      firstStart: firstStarts.get(primitive.id),
    };
  });
}
