import { parsePattern } from '../../base/pattern.ts';
import { resolveReference } from '../../cib/id-index.ts';
import { evaluateRule } from '../../cib/rules/rule.ts';
import { parseRole, type Role } from '../../model/role.ts';
import { parseScore } from '../../model/score.ts';
import type { Discovery } from '../../status/cluster-status.ts';
import { createRuleContext } from '../../status/configuration/attribute-sets.ts';
import { attribute, childrenNamed, type XmlElement } from '../../xml/element.ts';
import { addToScore } from '../assign/node-scores.ts';
import { type Cluster, findConstraintResource, scheduleRecheck } from '../model/cluster.ts';
import type { Location } from '../model/constraints.ts';
import type { Node } from '../model/node.ts';
import { getParameters } from '../model/parameters.ts';
import type { Resource } from '../model/resource.ts';
import { findCurrentNode } from '../model/tree.ts';
import { expandSets, expandTag } from './sets.ts';

/** The role in a location constraint. Started and Unpromoted mean any role (`Unknown`); `undefined` if invalid. */
function parseLocationRole(text: string | undefined): Role | undefined {
  if (text === undefined) return 'Unknown';
  const role = parseRole(text);
  if (role === undefined || role === 'Unknown') return undefined;
  return role === 'Started' || role === 'Unpromoted' ? 'Unknown' : role;
}

const parseDiscovery = (text: string | undefined): Discovery =>
  text?.toLowerCase() === 'never' ? 'never' : text?.toLowerCase() === 'exclusive' ? 'exclusive' : 'always';

export function unpackLocation(cluster: Cluster, xml: XmlElement): void {
  const expanded =
    expandSets(cluster, xml) ??
    expandTag(cluster, xml, { attribute: 'rsc', role: 'role', expandsResource: false });
  if (expanded === 'invalid') return;
  const source = expanded ?? xml;
  let hasSets = false;
  for (const child of source.children) {
    if (child.name !== 'resource_set') continue;
    hasSets = true;
    if (!unpackSet(cluster, source, resolveReference(child, cluster.status.rules.ids))) return;
  }
  if (!hasSets) unpackSimple(cluster, xml);
}

function unpackSet(cluster: Cluster, xml: XmlElement, set: XmlElement): boolean {
  for (const reference of set.children) {
    if (reference.name !== 'resource_ref') continue;
    const resource = findConstraintResource(cluster, attribute(reference, 'id'));
    if (resource === undefined) return false;
    addLocations(xml, resource, { role: attribute(set, 'role'), score: attribute(set, 'score') });
  }
  return true;
}

function unpackSimple(cluster: Cluster, xml: XmlElement): void {
  const id = attribute(xml, 'rsc');
  if (id !== undefined) {
    const resource = findConstraintResource(cluster, id);
    if (resource === undefined) {
      cluster.problems.push(
        `warning: Ignoring constraint '${attribute(xml, 'id')}' because resource '${id}' does not exist`,
      );
    } else {
      addLocations(xml, resource, {});
    }
  }
  const pattern = attribute(xml, 'rsc-pattern');
  if (pattern === undefined) return;
  const invert = pattern.startsWith('!');
  const expression = parsePattern(invert ? pattern.slice(1) : pattern);
  if (expression === undefined) {
    cluster.problems.push(
      `warning: Ignoring constraint '${attribute(xml, 'id')}' because its rsc-pattern is not valid, or too long`,
    );
    return;
  }
  for (const resource of cluster.resources) {
    const submatches = expression.match(resource.id);
    if (submatches !== undefined && !invert) addLocations(xml, resource, { submatches });
    else if (submatches === undefined && invert) addLocations(xml, resource, {});
  }
}

interface LocationDetails {
  readonly role?: string | undefined;
  readonly score?: string | undefined;
  readonly submatches?: readonly string[];
}

function addLocations(xml: XmlElement, resource: Resource, details: LocationDetails): void {
  const { cluster } = resource;
  const id = attribute(xml, 'id') ?? '';
  const nodeName = attribute(xml, 'node');
  const score = details.score ?? attribute(xml, 'score');
  const discovery = attribute(xml, 'resource-discovery');
  if (nodeName === undefined || score === undefined) {
    for (const element of childrenNamed(xml, 'rule')) {
      addRuleLocation(xml, resolveReference(element, cluster.status.rules.ids), { resource, ...details });
    }
    return;
  }
  const node = cluster.nodeByName.get(nodeName);
  const value = parseScore(score);
  const role = parseLocationRole(details.role ?? attribute(xml, 'role'));
  if (node === undefined || value === undefined || role === undefined) return;
  addLocation({
    kind: 'location',
    id,
    constraint: id,
    resource,
    role,
    discovery: parseDiscovery(discovery),
    nodes: [{ node, score: value }],
  });
}

interface RuleDetails extends LocationDetails {
  readonly resource: Resource;
}

/** Each rule becomes a location constraint: schemas before 4.0 allow several rules in one element. */
function addRuleLocation(xml: XmlElement, rule: XmlElement, { resource, submatches }: RuleDetails): void {
  const { rules } = resource.cluster.status;
  const role = parseLocationRole(attribute(rule, 'role'));
  const scoreAttribute = attribute(rule, 'score-attribute');
  const fixedScore = parseScore(attribute(rule, 'score') ?? '');
  if (role === undefined || (scoreAttribute === undefined && fixedScore === undefined)) return;
  const name = scoreAttribute === undefined ? undefined : insertSubmatches(scoreAttribute, submatches);
  const nodes: { node: Node; score: number }[] = [];
  for (const node of resource.cluster.nodes) {
    const { status, nextChange } = evaluateRule(
      rule,
      createRuleContext(rules, {
        nodeAttributes: node.attributes,
        parameters: getParameters(resource, node),
        meta: resource.meta,
        submatches,
      }),
      rules.ids,
    );
    if (nextChange !== undefined) scheduleRecheck(resource.cluster, nextChange);
    const score = name === undefined ? fixedScore : getScoreOnNode(resource, node, name);
    if (status === 'satisfied' && score !== undefined) nodes.unshift({ node, score });
  }
  const discovery = parseDiscovery(attribute(xml, 'resource-discovery'));
  const constraint = attribute(xml, 'id') ?? '';
  addLocation({
    kind: 'location',
    id: attribute(rule, 'id') ?? '',
    constraint,
    resource,
    role,
    discovery,
    nodes,
  });
}

/** Replaces `%1` by the text that matched the first group of `rsc-pattern`, and so on. */
const insertSubmatches = (text: string, submatches: readonly string[] | undefined): string =>
  submatches === undefined ? text : text.replace(/%(\d)/g, (_, index) => submatches[Number(index)] ?? '');

function getScoreOnNode(resource: Resource, node: Node, name: string): number | undefined {
  const onHost = resource.meta.get('container-attribute-target') === 'host';
  const launcher = onHost ? node.connection?.launcher : undefined;
  const owner = launcher === undefined ? node : findCurrentNode(launcher);
  const text = owner?.attributes.get(name);
  return text === undefined || text === '' ? undefined : parseScore(text);
}

export function addLocation(location: Location): void {
  const { resource } = location;
  if (location.discovery === 'exclusive') resource.flags.exclusiveDiscovery = true;
  resource.cluster.locations.push(location);
  resource.locations.push(location);
}

const DISCOVERY_RANK: Readonly<Record<Discovery, number>> = { always: 0, never: 1, exclusive: 2 };

/** Adds the scores of a location constraint to the node scores of one resource. */
export function applyLocation(resource: Resource, location: Location): void {
  if (location.role !== 'Unknown' && location.role !== resource.nextRole) return;
  for (const { node, score } of location.nodes) {
    let candidate = resource.allowedNodes.get(node);
    if (candidate === undefined) {
      candidate = { ...node.defaultCandidate, score: 0, addends: undefined, count: 0 };
      resource.allowedNodes.add(candidate);
    }
    addToScore(candidate, score, location);
    if (DISCOVERY_RANK[candidate.discovery] < DISCOVERY_RANK[location.discovery]) {
      if (location.discovery === 'exclusive') resource.flags.exclusiveDiscovery = true;
      candidate.discovery = location.discovery;
    }
  }
}
