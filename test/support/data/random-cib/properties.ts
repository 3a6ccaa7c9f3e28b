/** Checks properties that the scheduler's plan must have for every configuration. */
import { sectionOf } from '../../../../src/core/cib/sections.ts';
import { formatScoreLine } from '../../../../src/core/report/simulation/scores-text.ts';
import type { Schedule } from '../../../../src/core/scheduler/schedule.ts';
import type { GraphAction, TransitionGraph } from '../../../../src/core/transition/graph.ts';
import { graphElement } from '../../../../src/core/transition/graph-xml.ts';
import {
  attribute,
  element,
  walk as walkTree,
  withChildren,
  type XmlElement,
} from '../../../../src/core/xml/element.ts';
import { formatXml } from '../../../../src/core/xml/format.ts';
import { parseXml } from '../../../../src/core/xml/parse.ts';
import { executePlan, schedulePlan } from './random-cib.ts';

export interface PlanCheck {
  /** A sentence for each property that does not hold. */
  readonly violations: readonly string[];
  /** How a series of plans ends: with nothing left to do, or the known reason why there is always more to do. */
  readonly ending: string;
}

export function checkPlan(cib: XmlElement): PlanCheck {
  const plan = schedulePlan(cib);
  const { ending, violation } = findEnding(cib, plan);
  const violations = [
    ...findNondeterminism(cib, plan),
    ...findInfluenceOfIds(cib, plan),
    ...findInfluenceOfUnrelated(cib, plan),
    ...findBannedStarts(cib, plan),
    ...findStartsWithoutQuorum(cib, plan),
    ...findStartsBeforeFencing(plan),
    ...findUnexpectedCycle(cib, plan),
    ...(violation === undefined ? [] : [violation]),
  ];
  return { violations, ending };
}

const bytesOf = ({ graph, scores }: Schedule): string =>
  formatXml(graphElement(graph)) + scores.map(formatScoreLine).join('\n');

function findNondeterminism(cib: XmlElement, plan: Schedule): readonly string[] {
  const parsed = parseXml(formatXml(cib));
  const isEqual = parsed.ok && bytesOf(schedulePlan(parsed.root)) === bytesOf(plan);
  return isEqual ? [] : ['the plan changes if the CIB is printed and parsed again'];
}

/** The ids of constraints, rules, sets and values must not influence the plan. */
function findInfluenceOfIds(cib: XmlElement, plan: Schedule): readonly string[] {
  const renamed = (element: XmlElement): XmlElement => {
    const id = attribute(element, 'id');
    const children = element.children.map(renamed);
    if (id === undefined || !ELEMENTS_WITH_FREE_IDS.has(element.name)) return { ...element, children };
    const attributes = element.attributes.map((word, index) =>
      element.attributes[index - 1] === 'id' ? `${ID_PREFIX}${word}` : word,
    );
    return { ...element, attributes, children };
  };
  // The pseudo-action of an ordered set contains the id of the set.
  const bytes = bytesOf(schedulePlan(renamed(cib))).replaceAll(ID_PREFIX, '');
  return bytes === bytesOf(plan) ? [] : ['the plan changes if constraints are renamed'];
}

const ID_PREFIX = 'renamed-';

const ELEMENTS_WITH_FREE_IDS: ReadonlySet<string> = new Set([
  'rsc_location',
  'rsc_colocation',
  'rsc_order',
  'rsc_ticket',
  'resource_set',
  'rule',
  'expression',
  'date_expression',
  'date_spec',
  'nvpair',
  'op',
]);

/** A new stopped resource and a new unused template must not change the actions on other resources. */
function findInfluenceOfUnrelated(cib: XmlElement, plan: Schedule): readonly string[] {
  const values = [
    element('nvpair', { id: 'unrelated-t', name: 'target-role', value: 'Stopped' }),
    element('nvpair', { id: 'unrelated-r', name: 'requires', value: 'nothing' }),
  ];
  const everywhere = element('rule', { id: 'unrelated-u', score: 0 }, [
    element('expression', { id: 'unrelated-e', attribute: '#uname', operation: 'defined' }),
  ]);
  // A probe on a node that must be fenced or unfenced first would change the plan.
  const noDiscovery = element(
    'rsc_location',
    { id: 'unrelated-l', rsc: 'unrelated', 'resource-discovery': 'never' },
    [everywhere],
  );
  const added = [
    element('primitive', { id: 'unrelated', class: 'ocf', provider: 'pacemaker', type: 'Dummy' }, [
      element('meta_attributes', { id: 'unrelated-m' }, values),
    ]),
    element('template', { id: 'unrelated-template', class: 'ocf', provider: 'pacemaker', type: 'Dummy' }),
  ];
  const changedCib = addToSection(addToSection(cib, 'resources', added), 'constraints', [noDiscovery]);
  const summary = ({ changes }: Schedule): string =>
    changes
      // A remote node is fenced if any action cannot run there, even one of the new resource.
      .filter(
        ({ subject, node }) => subject !== 'unrelated' && (node === undefined || node.kind === 'cluster'),
      )
      .map(change => [change.kind, change.subject, change.from, change.to, change.toRole].join(' '))
      .join('\n');
  return summary(schedulePlan(changedCib)) === summary(plan)
    ? []
    : ['an unrelated resource changes the plan'];
}

function addToSection(cib: XmlElement, name: string, elements: readonly XmlElement[]): XmlElement {
  const section = sectionOf(cib, name);
  const replace = (element: XmlElement): XmlElement =>
    element === section
      ? withChildren(element, [...element.children, ...elements])
      : withChildren(element, element.children.map(replace));
  return section === undefined ? cib : replace(cib);
}

const actionsOf = (graph: TransitionGraph): readonly GraphAction[] =>
  graph.synapses.flatMap(({ actions }) => actions);

const STARTS: ReadonlySet<string> = new Set(['start', 'migrate_from', 'promote']);

const startsIn = (graph: TransitionGraph): readonly GraphAction[] =>
  actionsOf(graph).filter(({ operation, kind }) => kind === 'rsc_op' && STARTS.has(operation));

function findBannedStarts(cib: XmlElement, { graph }: Schedule): readonly string[] {
  const constraints = sectionOf(cib, 'constraints')?.children ?? [];
  const bans = new Set(
    constraints
      .filter(
        constraint =>
          attribute(constraint, 'score') === '-INFINITY' && attribute(constraint, 'role') === undefined,
      )
      .map(constraint => `${attribute(constraint, 'rsc')} ${attribute(constraint, 'node')}`),
  );
  const idsOf = indexConstrainedIds(cib);
  return startsIn(graph)
    .filter(({ resource, node }) =>
      (idsOf.get(resource?.id ?? '') ?? []).some(id => bans.has(`${id} ${node?.name}`)),
    )
    .map(({ operationKey, node }) => `${operationKey} on ${node?.name}, where it is banned`);
}

/** For each primitive, the ids whose location constraints apply to it: its own and those of its ancestors. */
function indexConstrainedIds(cib: XmlElement): ReadonlyMap<string, readonly string[]> {
  const idsOf = new Map<string, readonly string[]>();
  const walk = (element: XmlElement, ancestorIds: readonly string[]): void => {
    const id = attribute(element, 'id');
    const ids = id === undefined ? ancestorIds : [id, ...ancestorIds];
    // Constraints of a bundle apply to its containers; those of the resource inside do not apply to hosts.
    if (element.name === 'bundle') return;
    if (element.name === 'primitive' && id !== undefined) idsOf.set(id, ids);
    for (const child of element.children) walk(child, ids);
    // A constraint of a resource in a clone applies to one instance only.
    if (element.name !== 'clone' || id === undefined) return;
    for (const descendant of walkTree(element)) {
      if (descendant.name === 'primitive') idsOf.set(attribute(descendant, 'id') ?? '', [id]);
    }
  };
  for (const child of sectionOf(cib, 'resources')?.children ?? []) walk(child, []);
  return idsOf;
}

function findStartsWithoutQuorum(cib: XmlElement, { graph, status }: Schedule): readonly string[] {
  const { noQuorumPolicy } = status.options;
  const forbids = noQuorumPolicy === 'stop' || noQuorumPolicy === 'freeze' || noQuorumPolicy === 'fence';
  if (attribute(cib, 'have-quorum') !== '0' || !forbids) return [];
  if (formatXml(cib).includes('name="requires" value="nothing"')) return [];
  return startsIn(graph)
    .filter(({ operation, resource }) => {
      if (operation !== 'start' || resource?.class === 'stonith') return false;
      // With `no-quorum-policy=freeze` an active resource may still move.
      const active = status.resourceById.get(resource?.longId ?? resource?.id ?? '')?.activeOn ?? [];
      return noQuorumPolicy !== 'freeze' || active.length === 0;
    })
    .map(({ operationKey }) => `${operationKey} without quorum`);
}

/** A resource that is active on a node to be fenced must not start elsewhere before the fencing. */
function findStartsBeforeFencing({ graph, status }: Schedule): readonly string[] {
  const fencings = actionsOf(graph).filter(
    action => action.operation === 'stonith' && fencingOf(action) !== 'on',
  );
  if (fencings.length === 0) return [];
  const predecessorsOf = indexPredecessors(graph);
  return startsIn(graph).flatMap(start => {
    const id = start.resource?.longId ?? start.resource?.id ?? '';
    const resource = status.resourceById.get(id);
    if (start.operation !== 'start' || resource === undefined || !resource.flags.needsFencing) return [];
    return fencings
      .filter(({ node }) => resource.activeOn.some(({ name }) => name === node?.name))
      .filter(({ id: fencing }) => !predecessorsOf(start.id).has(fencing))
      .map(({ node }) => `${start.operationKey} does not wait for the fencing of ${node?.name}`);
  });
}

const fencingOf = ({ attributes }: GraphAction): string | undefined =>
  attributes.find(([name]) => name === 'CRM_meta_stonith_action')?.[1];

/** Returns a function that finds the ids of all direct and indirect predecessors of an action. */
function indexPredecessors(graph: TransitionGraph): (id: number) => ReadonlySet<number> {
  const inputs = new Map<number, readonly number[]>();
  for (const synapse of graph.synapses) {
    for (const { id } of synapse.actions)
      inputs.set(
        id,
        synapse.inputs.map(input => input.id),
      );
  }
  return id => {
    const ids = new Set<number>();
    const queue = [id];
    for (let next = queue.pop(); next !== undefined; next = queue.pop()) {
      for (const input of inputs.get(next) ?? []) {
        if (ids.has(input)) continue;
        ids.add(input);
        queue.push(input);
      }
    }
    return ids;
  };
}

/**
 * Looks for a cycle in the graph. Pacemaker's graphs, too, can have one with ordering constraints, guest nodes, live
 * migration or unfencing.
 */
function findUnexpectedCycle(cib: XmlElement, { graph }: Schedule): readonly string[] {
  const canHaveCycle =
    sectionOf(cib, 'constraints')?.children.some(({ name }) => name === 'rsc_order') === true ||
    /name="(?:remote-node|allow-migrate)"/.test(formatXml(cib)) ||
    actionsOf(graph).some(action => fencingOf(action) === 'on');
  return !canHaveCycle && hasCycle(graph) ? ['the graph has a cycle'] : [];
}

function hasCycle(graph: TransitionGraph): boolean {
  const predecessorsOf = indexPredecessors(graph);
  return actionsOf(graph).some(({ id }) => predecessorsOf(id).has(id));
}

/** Operations that a simulation does not record in the CIB, so that the next plan contains them again. */
const NOT_RECORDED: ReadonlySet<string> = new Set(['delete', 'clear_failcount', 'do_shutdown', 'cancel']);
/** Number of successive plans after which nothing should be left to do. */
const MAX_PLANS = 6;

interface PlanEnding {
  readonly ending: string;
  readonly violation?: string;
}

function findEnding(cib: XmlElement, plan: Schedule): PlanEnding {
  if (hasCycle(plan.graph)) return { ending: 'the graph has a cycle' };
  let current = plan;
  let document = cib;
  for (let count = 1; count <= MAX_PLANS; count += 1) {
    const executed = executePlan(document, current);
    document = executed.cib;
    const next = schedulePlan(document);
    const remaining = actionsOf(next.graph).filter(({ kind }) => kind !== 'pseudo_event');
    if (remaining.length === 0)
      return { ending: count === 1 ? 'nothing left to do' : `nothing left to do after plan ${count}` };
    const reason = expectedReason(plan, remaining, executed.complete);
    if (reason !== undefined) return { ending: reason };
    current = next;
  }
  const endlessCase = ENDLESS_CASES.find(({ pattern }) => formatXml(cib).includes(pattern));
  const remaining = actionsOf(current.graph).filter(({ kind }) => kind !== 'pseudo_event');
  if (remaining.every(({ operation }) => operation === 'monitor')) {
    return { ending: 'never: the simulated result of a monitor does not show the monitor as running' };
  }
  if (endlessCase !== undefined) return { ending: endlessCase.ending };
  return { ending: 'never', violation: `there is still something to do after ${MAX_PLANS} plans` };
}

/** Configurations for which plans undo each other forever, in Pacemaker as well. */
const ENDLESS_CASES = [
  {
    pattern: 'name="collocated" value="false"',
    ending: 'never: a cloned group with collocated=false has a history on several nodes',
  },
  {
    pattern: '<bundle ',
    ending: 'never: the resource inside a bundle also has a history outside, where it counts as removed',
  },
  { pattern: '<rsc_colocation', ending: 'never: colocations contradict each other' },
  {
    pattern: 'name="remote-node"',
    ending: 'never: the connection of a guest node moves back and forth between two hosts',
  },
  { pattern: '<clone ', ending: 'never: instances of a clone swap nodes with one that a constraint names' },
] as const;

/** A known reason why there is more to do after a plan, in Pacemaker as well. */
function expectedReason(
  plan: Schedule,
  remaining: readonly GraphAction[],
  complete: boolean,
): string | undefined {
  const unrecorded = remaining.find(({ operation }) => NOT_RECORDED.has(operation));
  if (unrecorded !== undefined) return `a simulation does not record ${unrecorded.operation}`;
  if (remaining.some(action => fencingOf(action) === 'on')) return 'a simulation does not record unfencing';
  if (actionsOf(plan.graph).some(({ operation }) => operation === 'stonith')) {
    return 'a node was fenced, and its resources are placed again';
  }
  const blocked = !complete || plan.changes.some(change => change.blocked);
  return blocked ? 'an action is blocked, and other actions take its place' : undefined;
}
