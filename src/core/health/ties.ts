/** The mandatory dependencies of primitives on each other and on tickets, however groups, sets and tags express them. */

import { memoize } from '../base/memoize.ts';
import { resolveReference } from '../cib/id-index.ts';
import { sectionOf } from '../cib/sections.ts';
import { isTrue } from '../model/boolean.ts';
import { INFINITY, parseScore } from '../model/score.ts';
import { getParts } from '../report/status/resource-properties.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { attribute, child, childrenNamed, idOf, type XmlElement } from '../xml/element.ts';

/** The id of a primitive in the configuration. `db:Promoted` is its primary. */
export type Part = string;

export const toPrimary = (id: string): Part => `${id}:Promoted`;
export const getPrimitiveId = (part: Part): string => part.replace(/:Promoted$/, '');

export interface Tie {
  readonly kind: 'colocation' | 'order' | 'ticket';
  /** The constraint or group. */
  readonly source: XmlElement;
  readonly dependent: Part;
  /** A part, or the name of the ticket. */
  readonly required: string;
}

export const reverseTie = (tie: Tie): Tie => ({ ...tie, dependent: tie.required, required: tie.dependent });

/** All configured resources with their members, and one instance of each clone. */
export const indexResources = memoize((status: ClusterStatus): ReadonlyMap<string, ResourceStatus> => {
  const index = new Map<string, ResourceStatus>();
  const add = (resource: ResourceStatus): void => {
    const id = idOf(resource.xml) ?? resource.id;
    if (resource.flags.removed || index.has(id)) return;
    index.set(id, resource);
    getParts(resource).forEach(add);
  };
  status.resources.forEach(add);
  return index;
});

/** The primitives of a resource, a tag or a template. */
export function listPrimitiveIds(status: ClusterStatus, id: string): readonly string[] {
  const list = (resource: ResourceStatus): readonly string[] =>
    resource.kind === 'primitive' ? [idOf(resource.xml) ?? resource.id] : getParts(resource).flatMap(list);
  const ids = status.tags.get(id) ?? status.templates.get(id) ?? [id];
  return [...new Set(ids.flatMap(member => indexResources(status).get(member) ?? []).flatMap(list))];
}

export const listTies = memoize((status: ClusterStatus): readonly Tie[] => [
  ...[...indexResources(status).values()].flatMap(({ group, children, xml }) => {
    const members = children.map(member => [idOf(member.xml) ?? member.id]);
    return [
      ...(group?.colocated ? tieStages('colocation', xml, members) : []),
      ...(group?.ordered ? tieStages('order', xml, members) : []),
    ];
  }),
  ...(sectionOf(status.cib, 'constraints')?.children ?? []).flatMap(xml => readConstraint(status, xml)),
]);

/** Primitives outside clones and bundles that must share a node, the dependent one first. */
export function listColocatedPairs(
  status: ClusterStatus,
): readonly (readonly [ResourceStatus, ResourceStatus])[] {
  const findSingle = (id: Part): ResourceStatus | undefined => {
    const resource = status.resourceById.get(id);
    const { parent } = resource ?? {};
    return parent === undefined || (parent.group?.colocated && parent.parent === undefined)
      ? resource
      : undefined;
  };
  return listTies(status).flatMap(({ kind, source, dependent, required }) => {
    if (kind !== 'colocation' || attribute(source, 'node-attribute') !== undefined) return [];
    const [first, second] = [findSingle(dependent), findSingle(required)];
    return first && second ? [[first, second] as const] : [];
  });
}

/** The parts of each stage depend on those of the stage before it. */
type Stages = readonly (readonly Part[])[];

const tieStages = (kind: Tie['kind'], source: XmlElement, stages: Stages): readonly Tie[] =>
  stages.flatMap((stage, i) =>
    stage.flatMap(dependent =>
      (stages[i - 1] ?? []).map(required => ({ kind, source, dependent, required })),
    ),
  );

function readConstraint(status: ClusterStatus, xml: XmlElement): readonly Tie[] {
  const get = (name: string): string | undefined => attribute(xml, name);
  const expand = (id = '', roleOrAction = ''): readonly Part[] => {
    if (/^(?:stop|demote)$/i.test(roleOrAction)) return [];
    const ids = listPrimitiveIds(status, id);
    return /^(?:promoted?|master)$/i.test(roleOrAction) ? ids.map(toPrimary) : ids;
  };
  const sets = childrenNamed(xml, 'resource_set').map((reference): Stages => {
    const set = resolveReference(reference, status.rules.ids);
    const members = childrenNamed(set, 'resource_ref').map(member =>
      expand(idOf(member), attribute(set, xml.name === 'rsc_order' ? 'action' : 'role')),
    );
    return isTrue(attribute(set, 'sequential') ?? 'true') ? members : [members.flat()];
  });
  const dependents = expand(get('rsc'), get('rsc-role'));
  if (xml.name === 'rsc_ticket')
    return tieStages('ticket', xml, [[get('ticket') ?? ''], [...dependents, ...sets.flat(2)]]);
  const score = parseScore(get('score') ?? '');
  if (xml.name === 'rsc_colocation' && score === INFINITY) {
    // Unlike the members of a set, each set depends on the next one.
    const stages = [expand(get('with-rsc'), get('with-rsc-role')), dependents, ...sets.toReversed().flat()];
    return tieStages('colocation', xml, stages);
  }
  if (xml.name !== 'rsc_order' || (get('kind') ?? 'Mandatory') !== 'Mandatory' || score === 0) return [];
  const first = expand(get('first'), get('first-action'));
  return tieStages('order', xml, [
    first,
    expand(get('then'), get('then-action') ?? get('first-action')),
    ...sets.flat(),
  ]);
}

/** Returns a function for the given parts and all that depend on them. A primary depends on its own start. */
export function traceDependents(ties: readonly Tie[]): (parts: readonly Part[]) => ReadonlySet<Part> {
  const byRequired = Map.groupBy(ties, ({ required }) => required);
  return parts => {
    const reached = new Set(parts);
    for (const part of reached) {
      reached.add(toPrimary(getPrimitiveId(part)));
      for (const { dependent } of byRequired.get(part) ?? []) reached.add(dependent);
    }
    return reached;
  };
}

/** For each ticket, the parts that cannot run without it. */
export const findTicketDependents = memoize(
  (status: ClusterStatus): ReadonlyMap<string, ReadonlySet<Part>> => {
    if (child(sectionOf(status.cib, 'constraints') ?? status.cib, 'rsc_ticket') === undefined)
      return new Map();
    const { direct = [], others = [] } = Object.groupBy(listTies(status), ({ kind }) =>
      kind === 'ticket' ? 'direct' : 'others',
    );
    const trace = traceDependents(others);
    const byTicket = Map.groupBy(direct, ({ required }) => required);
    return new Map(
      [...byTicket].map(([ticket, ties]) => [ticket, trace(ties.map(({ dependent }) => dependent))]),
    );
  },
);

/** The resource, and all that colocations tie to it in either direction. */
export function listCompanions(status: ClusterStatus, id: string): ReadonlySet<Part> {
  const colocations = listTies(status).filter(({ kind }) => kind === 'colocation');
  return traceDependents([...colocations, ...colocations.map(reverseTie)])([id]);
}
