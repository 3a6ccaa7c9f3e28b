import { resolveReference } from '../../cib/id-index.ts';
import { parseBoolean } from '../../model/boolean.ts';
import { parseRole, type Role } from '../../model/role.ts';
import { MINUS_INFINITY, parseScore } from '../../model/score.ts';
import { attribute, type XmlElement } from '../../xml/element.ts';
import { addThisWith, addWithThis } from '../assign/colocations.ts';
import { type Cluster, findConstraintResource } from '../model/cluster.ts';
import type { Colocation } from '../model/constraints.ts';
import { ORDER } from '../model/flags.ts';
import { NODE_NAME_ATTRIBUTE } from '../model/node.ts';
import { orderTasks } from '../model/ordering.ts';
import type { Resource } from '../model/resource.ts';
import { expandEnds, findReferenced } from './sets.ts';

/** The role in a colocation or ticket constraint. Started means any role (`Unknown`); `undefined` if it is invalid. */
export function parseConstraintRole(text: string | undefined): Role | undefined {
  if (text === undefined) return 'Unknown';
  const role = parseRole(text);
  if (role === undefined || role === 'Unknown') return undefined;
  return role === 'Started' ? 'Unknown' : role;
}

export interface ColocationSpec {
  readonly id: string;
  /** Id of the element in the configuration; internal colocations have none. */
  readonly constraint?: string | undefined;
  readonly score: number;
  readonly dependent: Resource;
  readonly primary: Resource;
  readonly influence: boolean;
  readonly explicit: boolean;
  readonly attribute?: string | undefined;
  readonly dependentRole?: string | undefined;
  readonly primaryRole?: string | undefined;
}

export function addColocation(spec: ColocationSpec): void {
  const dependentRole = parseConstraintRole(spec.dependentRole);
  const primaryRole = parseConstraintRole(spec.primaryRole);
  if (dependentRole === undefined || primaryRole === undefined || spec.score === 0) return;
  const { dependent, primary } = spec;
  const colocation: Colocation = {
    kind: 'colocation',
    id: spec.id,
    constraint: spec.constraint,
    attribute: spec.attribute ?? NODE_NAME_ATTRIBUTE,
    score: spec.score,
    dependent,
    primary,
    dependentRole,
    primaryRole,
    influence: spec.influence,
    explicit: spec.explicit,
  };
  addThisWith(dependent.thisWithColocations, colocation);
  addWithThis(primary.withThisColocations, colocation);
  // Score sums without the new colocation become stale.
  primary.allowedNodes.notifyChange();
  if (spec.score > MINUS_INFINITY) return;
  orderSeparation(colocation, {
    first: dependent,
    firstRole: dependentRole,
    second: primary,
    secondRole: primaryRole,
  });
  orderSeparation(colocation, {
    first: primary,
    firstRole: primaryRole,
    second: dependent,
    secondRole: dependentRole,
  });
}

/** Orders the actions of a mandatory anti-colocation: the first resource leaves a node before the second starts there. */
function orderSeparation(
  origin: Colocation,
  {
    first,
    firstRole,
    second,
    secondRole,
  }: {
    readonly first: Resource;
    readonly firstRole: Role;
    readonly second: Resource;
    readonly secondRole: Role;
  },
): void {
  const firstTasks =
    firstRole === 'Promoted' ? ['demote'] : firstRole === 'Unpromoted' ? ['stop', 'promote'] : ['stop'];
  const secondTasks =
    secondRole === 'Promoted' ? ['promote'] : secondRole === 'Unpromoted' ? ['start', 'demote'] : ['start'];
  for (const firstTask of firstTasks) {
    for (const secondTask of secondTasks) {
      orderTasks(first, firstTask, second, secondTask, ORDER.ifRequiredOnSameNode, origin);
    }
  }
}

const ENDS = [
  { attribute: 'rsc', role: 'rsc-role', expandsResource: true },
  { attribute: 'with-rsc', role: 'with-rsc-role', expandsResource: true },
] as const;

const isTagOrTemplate = (cluster: Cluster, xml: XmlElement, end: 'rsc' | 'with-rsc'): boolean =>
  findReferenced(cluster, attribute(xml, end))?.members !== undefined;

export function unpackColocation(cluster: Cluster, xml: XmlElement): void {
  const expanded = expandEnds(cluster, xml, ENDS);
  if (expanded === 'invalid') {
    cluster.problems.push(`error: Ignoring constraint '${attribute(xml, 'id')}': no such resource`);
    return;
  }
  if (
    expanded !== undefined &&
    isTagOrTemplate(cluster, xml, 'rsc') &&
    isTagOrTemplate(cluster, xml, 'with-rsc')
  ) {
    cluster.problems.push(
      `error: Ignoring constraint '${attribute(xml, 'id')}' because two templates or tags cannot be colocated`,
    );
    return;
  }
  const source = expanded ?? xml;
  const text = attribute(source, 'score');
  const score = text === undefined ? 0 : parseScore(text);
  if (score === undefined) return;
  let previousSet: XmlElement | undefined;
  for (const child of source.children) {
    if (child.name !== 'resource_set') continue;
    const set = resolveReference(child, cluster.status.rules.ids);
    unpackSet(cluster, source, set, score);
    if (previousSet !== undefined) unpackSetPair(cluster, source, { first: previousSet, second: set, score });
    previousSet = set;
  }
  if (previousSet === undefined) unpackSimple(cluster, xml, score);
}

const parseInfluence = (xml: XmlElement, dependent: Resource): boolean =>
  parseBoolean(attribute(xml, 'influence')) ?? dependent.flags.critical;

function unpackSimple(cluster: Cluster, xml: XmlElement, score: number): void {
  const dependent = findConstraintResource(cluster, attribute(xml, 'rsc'));
  const primary = findConstraintResource(cluster, attribute(xml, 'with-rsc'));
  if (dependent === undefined || primary === undefined) return;
  addColocation({
    id: attribute(xml, 'id') ?? '',
    constraint: attribute(xml, 'id'),
    score,
    dependent,
    primary,
    influence: parseInfluence(xml, dependent),
    explicit: true,
    attribute: attribute(xml, 'node-attribute'),
    dependentRole: attribute(xml, 'rsc-role'),
    primaryRole: attribute(xml, 'with-rsc-role'),
  });
}

const isSequential = (set: XmlElement): boolean => parseBoolean(attribute(set, 'sequential')) !== false;

const listReferencedIds = (set: XmlElement): string[] =>
  set.children.flatMap(child => (child.name === 'resource_ref' ? (attribute(child, 'id') ?? []) : []));

/** Colocates each member of a set with the previous one; for an anti-colocation with all previous ones. */
function unpackSet(cluster: Cluster, xml: XmlElement, set: XmlElement, defaultScore: number): void {
  const text = attribute(set, 'score');
  const score = text === undefined ? defaultScore : (parseScore(text) ?? 0);
  if (score === 0 || !isSequential(set)) return;
  const ordering = attribute(set, 'ordering');
  const withPrevious = ordering === undefined || ordering.toLowerCase() === 'group';
  const role = attribute(set, 'role');
  const members: Resource[] = [];
  for (const id of listReferencedIds(set)) {
    const resource = findConstraintResource(cluster, id);
    if (resource === undefined) return;
    const influence = parseInfluence(xml, resource);
    const colocate = (dependent: Resource, primary: Resource): void =>
      addColocation({
        id: attribute(set, 'id') ?? '',
        constraint: attribute(xml, 'id'),
        score,
        dependent,
        primary,
        influence,
        explicit: true,
        dependentRole: role,
        primaryRole: role,
      });
    const previous = members[members.length - 1];
    if (score < 0) for (const member of members) colocate(resource, member);
    else if (previous !== undefined && withPrevious) colocate(resource, previous);
    else if (previous !== undefined) colocate(previous, resource);
    members.push(resource);
  }
}

interface SetPair {
  readonly first: XmlElement;
  readonly second: XmlElement;
  readonly score: number;
}

/** Colocates a set with the next one. The first member represents a sequential dependent, the last one a primary. */
function unpackSetPair(cluster: Cluster, xml: XmlElement, { first, second, score }: SetPair): void {
  if (score === 0) return;
  const dependents = isSequential(first) ? listReferencedIds(first).slice(0, 1) : listReferencedIds(first);
  const primaries = isSequential(second) ? listReferencedIds(second).slice(-1) : listReferencedIds(second);
  for (const dependentId of dependents) {
    const dependent = findConstraintResource(cluster, dependentId);
    if (dependent === undefined) continue;
    for (const primaryId of primaries) {
      const primary = findConstraintResource(cluster, primaryId);
      if (primary === undefined) continue;
      addColocation({
        id: attribute(xml, 'id') ?? '',
        constraint: attribute(xml, 'id'),
        score,
        dependent,
        primary,
        influence: parseInfluence(xml, dependent),
        explicit: true,
        dependentRole: attribute(first, 'role'),
        primaryRole: attribute(second, 'role'),
      });
    }
  }
}
