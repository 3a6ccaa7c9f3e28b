/** The parts of a change that only the agents on a host can check. */

import { sectionOf } from '../../core/cib/sections.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import { hideInOutput } from '../../core/model/secrets.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { attribute, childrenNamed, idOf, type XmlElement } from '../../core/xml/element.ts';
import type { Risk } from '../risks/risk.ts';
import { type FirstStart, findFirstStarts } from './first-start.ts';
import { listPrimitives, type Primitive } from './primitives.ts';

export interface ChangedPrimitive {
  readonly primitive: Primitive;
  /** Absent for a new one. */
  readonly old: Primitive | undefined;
  /** It runs, and gets new parameters or another OCF agent. */
  readonly needsValidation: boolean;
  /** The first start of a new primitive that its agent can judge. */
  readonly firstStart: FirstStart | undefined;
}

export interface AgentChanges {
  readonly primitives: readonly ChangedPrimitive[];
  /** The alerts with an agent that no alert had before. */
  readonly alerts: readonly { readonly id: string; readonly path: string }[];
}

/** Each one starts a process, and a parameter of a group or a template can change many resources. */
const MAX_VALIDATIONS = 10;
/** Each new resource can have a typing error of its own. */
const MAX_NEW_VALIDATIONS = 50;

export const selectValidations = (
  primitives: readonly ChangedPrimitive[],
  { isRoot }: { readonly isRoot: boolean },
): readonly ChangedPrimitive[] => [
  ...primitives.filter(({ needsValidation }) => needsValidation).slice(0, MAX_VALIDATIONS),
  ...primitives
    .filter(({ firstStart }) => firstStart && (isRoot || !firstStart.needsRoot))
    .slice(0, MAX_NEW_VALIDATIONS),
];

export const listAgentChanges = (input: ScheduleInput, changed: XmlElement): AgentChanges => ({
  primitives: listChangedPrimitives(input, changed),
  alerts: listNewAlertAgents(input.cib, changed),
});

function listChangedPrimitives(input: ScheduleInput, after: XmlElement): readonly ChangedPrimitive[] {
  if (sectionOf(input.cib, 'resources') === sectionOf(after, 'resources')) return [];
  const oldById = new Map(listPrimitives(input.cib).map(primitive => [primitive.id, primitive]));
  const changed = listPrimitives(after).filter(
    primitive => JSON.stringify(primitive) !== JSON.stringify(oldById.get(primitive.id)),
  );
  const hasOld = changed.some(({ id }) => oldById.has(id));
  const nodes = hasOld ? readClusterStatus(input).nodes : [];
  const active = new Set(
    nodes.flatMap(node => node.activeResources.map(({ id }) => stripInstanceNumber(id))),
  );
  const describe = ({ agent, values }: Primitive): string => JSON.stringify([agent, values]);
  const firstStarts = findFirstStarts(
    { ...input, cib: after },
    changed.filter(({ id }) => !oldById.has(id)),
  );
  return changed.map(primitive => {
    const old = oldById.get(primitive.id);
    const isRestarted = old !== undefined && active.has(old.id) && describe(old) !== describe(primitive);
    return {
      primitive,
      old,
      needsValidation: isRestarted && primitive.agent.standard === 'ocf',
      firstStart: firstStarts.get(primitive.id),
    };
  });
}

function listNewAlertAgents(before: XmlElement, after: XmlElement): AgentChanges['alerts'] {
  const listAlerts = (cib: XmlElement) =>
    childrenNamed(sectionOf(cib, 'alerts') ?? cib, 'alert').map(alert => ({
      id: idOf(alert) ?? '',
      path: attribute(alert, 'path') ?? '',
    }));
  const knownPaths = new Set(listAlerts(before).map(({ path }) => path));
  return listAlerts(after).filter(({ path }) => !knownPaths.has(path));
}

export const describeMissingAlertAgent = (path: string): string =>
  `the alert agent ${path} is not an executable file on this host`;

export function createRejection({ primitive: { id, values }, old }: ChangedPrimitive, output: string): Risk {
  const danger =
    old === undefined
      ? 'is new, and may fail to start and to stop, which gets its node fenced: its agent rejects the parameters'
      : 'is running, and may not start again: its agent rejects the new parameters';
  return { kind: 'rejection', object: id, message: `${id} ${danger}:\n${hideInOutput(output, values)}` };
}
