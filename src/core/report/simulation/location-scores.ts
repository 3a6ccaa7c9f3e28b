/** The scores that location constraints give to resources on nodes. */

import { parsePattern } from '../../base/pattern.ts';
import { idIndexOf } from '../../cib/id-index.ts';
import { evaluateRule } from '../../cib/rules/rule.ts';
import { sectionOf } from '../../cib/sections.ts';
import { isSameNodeName } from '../../model/names.ts';
import { parseRole } from '../../model/role.ts';
import { parseScore, type Score } from '../../model/score.ts';
import type { ClusterStatus, NodeStatus } from '../../status/cluster-status.ts';
import { createRuleContext } from '../../status/configuration/attribute-sets.ts';
import { attribute, childrenNamed, type XmlElement } from '../../xml/element.ts';

export interface LocationScore {
  /** Id of the constraint, or of the rule with the score. */
  readonly id: string;
  readonly resource: string;
  readonly node: NodeStatus;
  readonly score: Score;
  readonly promotedOnly: boolean;
}

/** Evaluates all location constraints, in the order of the configuration. */
export function findLocationScores(status: ClusterStatus): readonly LocationScore[] {
  const constraints = sectionOf(status.cib, 'constraints');
  const locations = constraints === undefined ? [] : childrenNamed(constraints, 'rsc_location');
  return locations.flatMap(location =>
    findConstrainedResources(status, location).flatMap(resource =>
      evaluateLocation(status, location, resource),
    ),
  );
}

/** Pacemaker's order: the last constraint first, its nodes in the order of the configuration. */
export function lastConstraintFirst(scores: readonly LocationScore[]): readonly LocationScore[] {
  const groups = Map.groupBy(scores, ({ id, resource }) => `${id} ${resource}`);
  return [...groups.values()].reverse().flat();
}

function findConstrainedResources(status: ClusterStatus, location: XmlElement): readonly string[] {
  const id = attribute(location, 'rsc');
  if (id !== undefined) return status.tags.get(id) ?? status.templates.get(id) ?? [id];
  const pattern = attribute(location, 'rsc-pattern');
  if (pattern !== undefined) {
    const negated = pattern.startsWith('!');
    const matcher = parsePattern(negated ? pattern.slice(1) : pattern);
    return status.resources.map(resource => resource.id).filter(name => matcher?.test(name) === !negated);
  }
  return childrenNamed(location, 'resource_set').flatMap(set =>
    childrenNamed(set, 'resource_ref').flatMap(reference => attribute(reference, 'id') ?? []),
  );
}

function evaluateLocation(
  status: ClusterStatus,
  location: XmlElement,
  resource: string,
): readonly LocationScore[] {
  const rules = childrenNamed(location, 'rule');
  if (rules.length === 0) {
    const nodes = status.nodes.filter(node => isSameNodeName(node.name, attribute(location, 'node')));
    return nodes.flatMap(node => toScore(location, location, resource, node));
  }
  return rules.flatMap(rule =>
    status.nodes
      .filter(node => isRuleSatisfied(status, rule, node))
      .flatMap(node => toScore(rule, location, resource, node)),
  );
}

function isRuleSatisfied(status: ClusterStatus, rule: XmlElement, node: NodeStatus): boolean {
  const context = createRuleContext(status.rules, { nodeAttributes: node.attributes });
  return evaluateRule(rule, context, idIndexOf(status.cib)).status === 'satisfied';
}

/** `source` is the constraint or its rule. */
function toScore(
  source: XmlElement,
  location: XmlElement,
  resource: string,
  node: NodeStatus,
): readonly LocationScore[] {
  const scoreAttribute = attribute(source, 'score-attribute');
  const text =
    scoreAttribute === undefined ? attribute(source, 'score') : node.attributes.get(scoreAttribute);
  const score = text === undefined ? undefined : parseScore(text);
  if (score === undefined) return [];
  const role = attribute(source, 'role') ?? attribute(location, 'role');
  const promotedOnly = role !== undefined && parseRole(role) === 'Promoted';
  return [{ id: attribute(source, 'id') ?? '', resource, node, score, promotedOnly }];
}
