/** The parts of a change that only the agents on a host can check. */

import { sectionOf } from '../../core/cib/sections.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import { hideInOutput } from '../../core/model/secrets.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { attribute, childrenNamed, idOf, type XmlElement } from '../../core/xml/element.ts';
import { createFinding, type Finding } from '../risks/finding.ts';
import { type Inspection, listInspections } from './candidates.ts';
import { type FirstStart, findFirstStarts } from './first-start.ts';
import { listPrimitives, type Primitive } from './primitives.ts';
import { listShortenedStops, type UnitStop } from './short-stops.ts';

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

export interface AgentChanges {
  readonly primitives: readonly ChangedPrimitive[];
  /** The units that are new, or that get a shorter stop timeout. */
  readonly stops: readonly UnitStop[];
  readonly inspections: readonly Inspection[];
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
  ...primitives.filter(({ activeNode }) => activeNode !== undefined).slice(0, MAX_VALIDATIONS),
  ...primitives
    .filter(({ firstStart }) => firstStart && (isRoot || !firstStart.needsRoot))
    .slice(0, MAX_NEW_VALIDATIONS),
];

export function listAgentChanges(input: ScheduleInput, changed: XmlElement): AgentChanges {
  const primitives = listChangedPrimitives(input, changed);
  const isInspected = primitives.some(
    ({ primitive, old }) => describeAgent(primitive) !== (old && describeAgent(old)),
  );
  return {
    primitives,
    stops: listShortenedStops(input, changed),
    inspections: isInspected ? listInspections(input, changed) : [],
    alerts: listNewAlertAgents(input.cib, changed),
  };
}

const describeAgent = ({ agent, values }: Primitive): string => JSON.stringify([agent, values]);

function listChangedPrimitives(input: ScheduleInput, after: XmlElement): readonly ChangedPrimitive[] {
  if (sectionOf(input.cib, 'resources') === sectionOf(after, 'resources')) return [];
  const oldById = new Map(listPrimitives(input.cib).map(primitive => [primitive.id, primitive]));
  const changed = listPrimitives(after).filter(
    primitive => JSON.stringify(primitive) !== JSON.stringify(oldById.get(primitive.id)),
  );
  const hasOld = changed.some(({ id }) => oldById.has(id));
  const nodes = hasOld ? readClusterStatus(input).nodes : [];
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

/** `node`: the rejection is that of the node on which the resource runs or would start, and so refuses the change. */
export function createRejection(
  { primitive: { id, values }, old }: ChangedPrimitive,
  output: string,
  node?: string,
): Finding {
  const agent = node === undefined ? 'its agent' : `on ${node}, its agent`;
  const danger =
    old === undefined
      ? `is new, and may fail to start and to stop, which gets its node fenced: ${agent} rejects the parameters`
      : `is running, and may not start again: ${agent} rejects the new parameters`;
  const message = `${id} ${danger}:\n${hideInOutput(output, values)}`;
  return createFinding(node === undefined ? 'doubted-parameters' : 'rejected-parameters', {
    object: id,
    message,
  });
}
