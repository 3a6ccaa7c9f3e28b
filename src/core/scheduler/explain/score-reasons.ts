import { listAddends } from '../assign/score-sums.ts';
import type { Colocation, Location, Ticket } from '../model/constraints.ts';
import type { Node } from '../model/node.ts';
import type { Addend, ScoreRule } from '../model/origins.ts';
import type { Resource } from '../model/resource.ts';
import { getTopResource } from '../model/tree.ts';
import { setOption } from './edit.ts';
import { historyReasons, removedReason, thresholdReasons } from './failure-reasons.ts';
import { getAssignedNodes, getNames, getPromotedNodes, isWithin } from './plan-queries.ts';
import { noQuorumReason, setMeta, targetRoleReasons } from './policy-reasons.ts';
import type { Facts, Reason, ScorePart } from './reason.ts';
import { findRuleEnd } from './rule-end.ts';
import { getRuleValues } from './rule-values.ts';

/** A resource, and a node that it has a score for. */
export interface Place {
  readonly resource: Resource;
  readonly node: Node;
}

export type ScoreAddend = Pick<Addend, 'origin' | 'value'>;

/** Parts of the score of a resource on a node, the oldest first. */
export function getAddends({ allowedNodes }: Resource, node: Node): readonly ScoreAddend[] {
  const newestFirst: ScoreAddend[] = [];
  for (let addend = allowedNodes.peek(node)?.addends; addend !== undefined; addend = addend.previous) {
    newestFirst.push(...('sum' in addend ? listAddends(addend).reverse() : [addend]));
  }
  return newestFirst.reverse();
}

/** Why a node has this part of its score. None for parts that only repeat another, such as the clone's as a whole. */
export function scoreReasons(place: Place, { origin, value }: ScoreAddend): readonly Reason[] {
  const part: ScorePart = { resource: place.resource.id, node: place.node.name, score: value };
  if (typeof origin === 'string') return ruleReasons(place, origin, part);
  switch (origin.kind) {
    case 'location':
      return [locationReason(origin, place.node, part)];
    case 'health':
      return [healthReason(place.node, part)];
    case 'ticket':
      return [ticketReason(origin, part)];
    case 'colocation':
      return [colocationReason(place, origin, part)];
  }
}

function locationReason(location: Location, node: Node, part: ScorePart): Reason {
  const { constraint, id, resource, role } = location;
  const end = id !== constraint && part.score < 0 ? findRuleEnd(id, node) : undefined;
  return {
    kind: 'location',
    ...part,
    resource: resource.id,
    constraint,
    ...(id === constraint ? {} : { rule: id }),
    values: getRuleValues(location, node),
    isForPromoted: role === 'Promoted',
    ...(end && { end }),
    undo: [{ kind: 'delete-constraint', constraint }],
  };
}

function healthReason({ name, attributes, cluster }: Node, part: ScorePart): Reason {
  return {
    kind: 'health',
    ...part,
    strategy: cluster.status.options.health.strategy,
    attributes: [...attributes].flatMap(([name, value]) =>
      name.startsWith('#health') ? `${name}=${value}` : [],
    ),
    undo: [
      { kind: 'reset-health', node: name },
      { kind: 'set-option', name: 'node-health-strategy', value: 'none' },
    ],
  };
}

function ticketReason({ ticket, granted, constraint }: Ticket, part: ScorePart): Reason {
  return {
    kind: 'ticket',
    ...part,
    constraint,
    ticket,
    state: granted ? 'standby' : 'not-granted',
    freezes: false,
    undo: [
      { kind: 'grant-ticket', ticket },
      { kind: 'delete-constraint', constraint },
    ],
  };
}

/** The resource at the other end of a colocation. */
export function findPartner({ dependent, primary }: Colocation, resource: Resource) {
  const isDependent = isWithin(resource, dependent) || isWithin(dependent, resource);
  return { partner: isDependent ? primary : dependent, isDependent };
}

function colocationReason({ resource, node }: Place, colocation: Colocation, part: ScorePart): Reason {
  const { id, constraint, dependent, primary, primaryRole, score } = colocation;
  const { partner, isDependent } = findPartner(colocation, resource);
  const needsPromotion = isDependent && primaryRole === 'Promoted';
  const partnerNodes = needsPromotion ? getPromotedNodes(partner) : getAssignedNodes(partner);
  const hasInstances = partner.kind === 'clone' || partner.kind === 'bundle';
  return {
    kind: 'colocation',
    ...part,
    ...(constraint === undefined ? {} : { constraint }),
    colocation: id,
    dependent: dependent.id,
    primary: primary.id,
    ...(primaryRole === 'Unknown' ? {} : { primaryRole }),
    colocationScore: score,
    partner: partner.id,
    partnerNodes: getNames(partnerNodes),
    isOtherInstance: isDependent && part.score < 0 && hasInstances && partnerNodes.includes(node),
    needsPromotion,
    undo: constraint === undefined ? [] : [{ kind: 'delete-constraint', constraint }],
  };
}

/** The utilization attributes of which the node has too little. */
function listAmounts({ resource, node }: Place): Facts['no-capacity']['amounts'] {
  const describe = (name: string) => ({
    name,
    free: Math.max(node.capacity.get(name) ?? 0, 0),
    total: Number.parseInt(node.status.utilization.get(name) ?? '', 10) || 0,
  });
  const lacking = resource.utilization
    .map(({ name, amount }) => ({ ...describe(name), needed: amount }))
    .filter(({ needed, free }) => needed > free);
  return lacking.length > 0 ? lacking : [...node.status.utilization.keys()].map(describe);
}

function ruleReasons(place: Place, rule: ScoreRule, part: ScorePart): readonly Reason[] {
  const { resource, node } = place;
  switch (rule) {
    case 'node':
      return node.status.defaultPreference.score === part.score && node.online && !node.shutdown
        ? [{ kind: 'node-score', ...part }]
        : [];
    case 'history':
      return historyReasons(resource, node, part);
    case 'stickiness': {
      const undo = setMeta(resource, 'resource-stickiness', '0');
      return [{ kind: 'stickiness', ...part, undo: [undo] }];
    }
    case 'failures': {
      const reasons = thresholdReasons(getTopResource(resource), node);
      return reasons.length > 0 ? reasons : thresholdReasons(resource, node);
    }
    case 'exclusive-discovery':
      return discoveryReasons(resource, part);
    case 'shutdown-lock': {
      const undo = setOption('shutdown-lock', 'false');
      return [{ kind: 'shutdown-lock', ...part, lockedTo: resource.shutdownLock?.node.name, undo: [undo] }];
    }
    case 'frozen-partition':
      return [noQuorumReason(resource.cluster, { freezes: true })];
    case 'target-role':
      return targetRoleReasons(resource);
    case 'no-capacity': {
      const undo = setOption('placement-strategy', 'default');
      return [{ kind: 'no-capacity', ...part, amounts: listAmounts(place), undo: [undo] }];
    }
    case 'partial-migration':
    case 'promotion-score':
      return [{ kind: rule, ...part }];
    case 'all-instances-placed':
      return [{ kind: 'all-instances-placed', ...part, clone: getTopResource(resource).id }];
    case 'node-full':
      return [{ kind: 'node-full', ...part, clone: resource.parent?.id ?? resource.id }];
    case 'node-unavailable':
    case 'collective':
      return [];
    case 'removed':
      return [removedReason(resource)];
    case 'remote-node':
      return [{ kind: 'unsupported-node', ...part, limit: 'no-remote-node' }];
    case 'in-container':
    case 'replica':
      return [{ kind: 'unsupported-node', ...part, limit: 'own-container' }];
  }
}

function discoveryReasons(resource: Resource, part: ScorePart): readonly Reason[] {
  const top = getTopResource(resource);
  const exclusive = [resource, top]
    .flatMap(({ locations }) => locations)
    .filter(({ discovery }) => discovery === 'exclusive');
  return [...new Set(exclusive)].map(({ constraint }) => ({
    kind: 'exclusive-discovery',
    ...part,
    resource: top.id,
    constraint,
    undo: [{ kind: 'delete-constraint', constraint }],
  }));
}

/** The score of a resource on a node, and the parts that add up to it. */
export interface NodeScore {
  readonly node: string;
  readonly score: number;
  readonly parts: readonly ScoreTablePart[];
}

export interface ScoreTablePart {
  readonly score: number;
  /** The reason for the part, or the rule of the scheduler if no reason fits. */
  readonly cause: Reason | ScoreRule;
}

/** The scores of a resource on all nodes that have one. */
export const getScoreTable = (resource: Resource): readonly NodeScore[] =>
  [...resource.allowedNodes.values()]
    .sort((left, right) => left.node.position - right.node.position)
    .map(({ node, score }) => ({
      node: node.name,
      score,
      parts: getAddends(resource, node).map(addend => {
        const [reason] = scoreReasons({ resource, node }, addend);
        const rule = typeof addend.origin === 'string' ? addend.origin : 'collective';
        return { score: addend.value, cause: reason ?? rule };
      }),
    }));
