/**
 * Which actions of a new graph are held back by actions in flight. The scheduler has only a pending record of those, or
 * none, so its plan for everything that depends on them is provisional. Invariants:
 *
 * 1. No action of a family starts while one of that family is in flight or held (`families.ts`), or before a held input. So a
 *    family follows a graph entirely or not at all, and gets its next plan after its last result.
 * 2. The actions on a remote or guest node and those of the family of its connection hold each other. A migration to that node
 *    holds them, too: after the stop of its connection the node counts as empty, although the machine still arrives.
 * 3. A fencing, an unfencing or a shutdown in flight holds all actions on its node. A node is not unfenced during one of its
 *    actions, and does not shut down before its held ones.
 * 4. No resource takes capacity that an action in flight frees, or takes without the graph counting it.
 * 5. A family is held while an agent runs that may set an attribute of its rules (`node-links.ts`).
 * 6. An action of a deleted resource holds all probes: its service may have a new name, and a probe would miss it.
 * 7. A held fencing, unfencing or shutdown holds the new actions that would hold it in turn. Otherwise two services that
 *    restart alternately could delay it for ever.
 * 8. The stop of an attempt of `self-heal` holds its family only through an action that the graph orders after it. Without the
 *    attempt, a crashed relative would not wait. The notifications of that stop count as a part of it. Even then it holds no
 *    start that the graph orders after no held action: that service would be down for the timeout of the stop. Nor does it
 *    hold the recovery of a crashed service that the graph does not order after it (`recoveries.ts`).
 */

import { assert, expectDefined } from '../base/assert.ts';
import { isRetriedAt } from '../cib/healing-notes.ts';
import { formatPlace } from '../cib/note-fields.ts';
import { stripInstanceNumber } from '../model/names.ts';
import type { XmlElement } from '../xml/element.ts';
import { getActionAttribute, getFencingAction, isProbe, toPlace } from './actions.ts';
import { Families } from './families.ts';
import type { GraphAction, Synapse } from './graph.ts';
import { NodeLinks } from './node-links.ts';
import { findRecoveries } from './recoveries.ts';

export interface Situation {
  /** Running actions, and those that will follow them without another scheduler run. */
  readonly inFlight: readonly GraphAction[];
  /** The present `configuration` element. */
  readonly configuration: XmlElement;
  /** The configurations for which the actions in flight were planned. A deleted constraint still holds for these actions. */
  readonly earlierConfigurations?: readonly XmlElement[];
  /** The CIB with the notes of `self-heal`. */
  readonly cib?: XmlElement | undefined;
}

/** Returns the ids of the held actions, each with an action in flight that it waits for. */
export function findHeldActions(
  synapses: readonly Synapse[],
  situation: Situation,
): ReadonlyMap<number, GraphAction> {
  if (situation.inFlight.length === 0) return new Map();
  const locks = new Locks(synapses, situation);
  const waiting = groupByLock(synapses, synapse => locks.listNeeded(synapse));
  /** The taken locks, each with the action in flight that has caused it. */
  const taken = new Map<string, GraphAction>();
  const held = new Map<Synapse, GraphAction>();
  const take = (names: readonly string[], cause: GraphAction): void => {
    for (const name of names) if (!taken.has(name)) taken.set(name, cause);
  };
  const hold = (candidates: readonly Synapse[] | undefined, cause: GraphAction): void => {
    for (const synapse of candidates ?? []) {
      if (held.has(synapse)) continue;
      held.set(synapse, cause);
      take(locks.listTakenByHeld(synapse, cause), cause);
    }
  };
  // These loops also visit the locks that they add.
  const holdWaiting = (): void => {
    for (const [lock, cause] of taken) hold(waiting.get(lock), cause);
  };
  for (const cause of situation.inFlight) take(locks.listTakenInFlight(cause), cause);
  holdWaiting();
  for (const [lock, rivals] of findRivals(synapses, { locks, held, taken }))
    hold(rivals, expectDefined(taken.get(lock), `the cause of ${lock}`));
  holdWaiting();
  for (const lock of taken.keys())
    assert(
      waiting.get(lock)?.every(synapse => held.has(synapse)) !== false,
      'no action starts that needs a taken lock',
    );
  return new Map([...held].flatMap(([{ actions }, cause]) => actions.map(({ id }) => [id, cause] as const)));
}

function groupByLock(
  synapses: readonly Synapse[],
  listLocks: (synapse: Synapse) => readonly string[],
): ReadonlyMap<string, readonly Synapse[]> {
  const pairs = synapses.flatMap(synapse => listLocks(synapse).map(lock => ({ lock, synapse })));
  const groups = [...Map.groupBy(pairs, ({ lock }) => lock)];
  return new Map(groups.map(([lock, group]) => [lock, group.map(({ synapse }) => synapse)]));
}

interface Holds {
  readonly locks: Locks;
  readonly held: ReadonlyMap<Synapse, GraphAction>;
  readonly taken: ReadonlyMap<string, GraphAction>;
}

/** Invariant 7: the locks that a held action of a node waits for, also through others, with the synapses that would take them. */
function findRivals(
  synapses: readonly Synapse[],
  { locks, held, taken }: Holds,
): readonly (readonly [lock: string, rivals: readonly Synapse[] | undefined])[] {
  const listAwaited = (synapse: Synapse) => locks.listNeeded(synapse).filter(lock => taken.has(lock));
  const awaited = new Set(
    [...held.keys()].filter(({ actions }) => actions.some(isNodeAction)).flatMap(listAwaited),
  );
  if (awaited.size === 0) return [];
  const takers = groupByLock([...held.keys()], synapse =>
    locks.listTakenByHeld(synapse, expectDefined(held.get(synapse), 'the cause of a held action')),
  );
  // The loop also visits the locks that it adds.
  for (const lock of awaited)
    for (const next of takers.get(lock)?.flatMap(listAwaited) ?? []) awaited.add(next);
  const rivals = groupByLock(synapses, ({ actions }) =>
    actions.flatMap(action => locks.listTakenInFlight(action)),
  );
  // The new actions on a node that shuts down empty it. They must not wait, and they cannot continue for ever.
  return [...awaited].filter(lock => !lock.startsWith('resources on ')).map(lock => [lock, rivals.get(lock)]);
}

const isNodeAction = ({ kind, resource }: GraphAction): boolean =>
  kind === 'crm_event' && resource === undefined;

/** An action in flight of which only the pending record is known. */
export const createPendingAction = ({
  operation,
  node,
  resource,
}: Readonly<Record<'operation' | 'node' | 'resource', string>>): GraphAction => ({
  kind: 'rsc_op',
  id: 0,
  operation,
  operationKey: `${resource}_${operation}_0`,
  node: { name: node, uuid: '' },
  resource: { id: resource, class: '', type: '' },
  attributes: [],
});

const ARRIVALS: ReadonlySet<string> = new Set(['start', 'migrate_to', 'migrate_from']);

/** An action in flight or a held one takes locks, which are texts. An action that needs a taken lock is held. */
class Locks {
  readonly #families: Families;
  readonly #presentFamilies: Families;
  readonly #links: NodeLinks;
  readonly #planned: ReadonlySet<string>;
  /** Invariant 8. Only a graph that repeats such a stop has the actions that depend on it. */
  readonly #retriedStops: ReadonlySet<string>;
  readonly #retriedNotifications: ReadonlySet<string>;
  readonly #recoveries: ReadonlySet<GraphAction>;

  constructor(
    synapses: readonly Synapse[],
    { configuration, earlierConfigurations = [], inFlight, cib }: Situation,
  ) {
    const configurations = [...new Set([configuration, ...earlierConfigurations])];
    this.#families = new Families(configurations);
    this.#presentFamilies = configurations.length === 1 ? this.#families : new Families([configuration]);
    this.#links = new NodeLinks(configurations, this.#families);
    this.#planned = new Set(synapses.flatMap(({ actions }) => actions.map(identifyAction)));
    const stops = inFlight
      .filter(action => action.operation === 'stop' && isRetriedAt(cib, toPlace(action)))
      .filter(stop => this.#planned.has(identifyAction(stop)));
    this.#retriedStops = new Set(stops.map(identifyAction));
    this.#retriedNotifications = new Set(stops.map(nameNotificationLock));
    const isRetriedStop = (action: GraphAction): boolean => this.#retriedStops.has(identifyAction(action));
    this.#recoveries = cib && stops.length > 0 ? findRecoveries(synapses, cib, isRetriedStop) : new Set();
  }

  listNeeded({ actions, inputs }: Synapse): readonly string[] {
    return [
      ...inputs.map(({ id }) => `action ${id}`),
      ...actions.flatMap(action => this.#listNeededBy(action)),
    ];
  }

  listTakenInFlight(action: GraphAction): readonly string[] {
    const { kind, resource, operation } = action;
    const nodes = listNodes(action);
    if (kind === 'pseudo_event') return [];
    if (resource === undefined) return nodes.map(node => `node ${node}`);
    const isCounted = (operation === 'start' ? this.#planned : this.#retriedStops).has(
      identifyAction(action),
    );
    const changesCapacity =
      (ARRIVALS.has(operation) || operation === 'stop') &&
      this.#links.usesCapacity(this.#families.of(resource.id));
    return [
      ...this.#listTakenBy(action),
      ...nodes.map(node => `agents on ${node}`),
      ...(changesCapacity && !isCounted ? nodes.map(node => `capacity of ${node}`) : []),
      ...this.#links.listWrittenAttributes(stripInstanceNumber(resource.id)).map(name => `attribute ${name}`),
      ...(this.#presentFamilies.has(resource.id) ? [] : ['probes']),
    ];
  }

  listTakenByHeld({ actions, inputs }: Synapse, cause: GraphAction): readonly string[] {
    const earlier = actions.some(isFencing) ? inputs : [];
    const scope = this.#isPartOfRetriedStop(cause) ? 'interruptions of' : 'family';
    return [
      ...actions.flatMap(action => [`action ${action.id}`, ...this.#listTakenBy(action, scope)]),
      ...earlier.map(({ id }) => `fencing ${id}`),
    ];
  }

  #listTakenBy(action: GraphAction, scope: 'family' | 'interruptions of' = 'family'): readonly string[] {
    if (action.resource === undefined) return [];
    const family = this.#families.of(action.resource.id);
    const target = getActionAttribute(action, 'CRM_meta_migrate_target');
    const targets = target !== undefined && this.#families.has(target) ? [this.#families.of(target)] : [];
    return [
      ...(this.#isPartOfRetriedStop(action)
        ? [namePlaceLock(action), nameNotificationLock(action)]
        : [`${scope} ${family}`]),
      `connections of ${family}`,
      ...[...this.#listConnections(action), ...targets].map(connection => `remote nodes of ${connection}`),
      ...listNodes(action).map(node => `resources on ${node}`),
    ];
  }

  #isPartOfRetriedStop(action: GraphAction): boolean {
    if (action.operation !== 'notify') return this.#retriedStops.has(identifyAction(action));
    return (
      this.#retriedNotifications.has(nameNotificationLock(action)) &&
      getActionAttribute(action, 'CRM_meta_notify_operation') === 'stop'
    );
  }

  #listNeededBy(action: GraphAction): readonly string[] {
    const { kind, resource, operation } = action;
    if (kind === 'pseudo_event') return [];
    const nodes = listNodes(action);
    const locks = nodes.map(node => `node ${node}`);
    if (resource === undefined) return [...locks, findAwaitedByNodeAction(action)];
    const family = this.#families.of(resource.id);
    const takesCapacity = ARRIVALS.has(operation) && this.#links.usesCapacity(family);
    return [
      ...locks,
      `family ${family}`,
      ...(isPartOfStart(action) || this.#recoveries.has(action) ? [] : [`interruptions of ${family}`]),
      namePlaceLock(action),
      ...(operation === 'notify' ? [nameNotificationLock(action)] : []),
      // The start or the monitor of a connection ends no action on its node.
      ...(operation === 'start' || operation === 'monitor' ? [] : [`remote nodes of ${family}`]),
      ...this.#listConnections(action).map(connection => `connections of ${connection}`),
      ...(takesCapacity ? nodes.map(node => `capacity of ${node}`) : []),
      ...this.#links.listReadAttributes(family).map(name => `attribute ${name}`),
      ...(isProbe(action) ? ['probes'] : []),
    ];
  }

  /** The family of the connection to the remote node of the action. A connection has the name of its node. */
  #listConnections({ node, routerNode }: GraphAction): readonly string[] {
    return node === undefined || routerNode === undefined ? [] : [this.#families.of(node.name)];
  }
}

const isPartOfStart = (action: GraphAction): boolean =>
  ['start', 'monitor'].includes(getActionAttribute(action, 'CRM_meta_notify_operation') ?? action.operation);

const namePlaceLock = (action: GraphAction): string => `place ${formatPlace(toPlace(action))}`;

const nameNotificationLock = (action: GraphAction): string =>
  `notifications of ${stripInstanceNumber(toPlace(action).resource)}`;

/** A fencing waits only for a held fencing that the graph orders after it, such as that of the DC. */
function findAwaitedByNodeAction(action: GraphAction): string {
  if (isFencing(action)) return `fencing ${action.id}`;
  return `${action.operation === 'stonith' ? 'agents' : 'resources'} on ${action.node?.name}`;
}

const isFencing = (action: GraphAction): boolean =>
  action.kind === 'crm_event' && action.operation === 'stonith' && getFencingAction(action) !== 'on';

/** The node of the action, the one with its connection, and both ends of a migration. */
function listNodes(action: GraphAction): readonly string[] {
  const ends = ['CRM_meta_migrate_source', 'CRM_meta_migrate_target'].map(name =>
    getActionAttribute(action, name),
  );
  return [action.node?.name, action.routerNode, ...ends].filter(name => name !== undefined);
}

/** The same text for an action and for its repetition in a later graph. */
export const identifyAction = (action: GraphAction): string =>
  [
    action.operation,
    action.resource?.id,
    action.node?.name,
    getActionAttribute(action, 'CRM_meta_interval') ?? 0,
  ].join(' ');
