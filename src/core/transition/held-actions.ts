/**
 * Which actions of a new graph are held back by actions in flight. The scheduler has only a pending record of those, or
 * none, so its plan for everything that depends on them is provisional. Invariants:
 *
 * 1. No action of a family starts while one of that family is in flight or held (`families.ts`). So a family follows a
 *    graph entirely or not at all, and gets its next plan after its last result. The exception are the notifications
 *    about a fenced instance: the fencing deletes its history, so no later graph has them.
 * 2. An action is held if one of its inputs is.
 * 3. The actions on a remote or guest node and those of the family of its connection hold each other.
 * 4. A fencing, an unfencing or a shutdown in flight holds all actions on its node.
 * 5. A node is not unfenced during one of its actions. It does not shut down before its actions in flight and its held
 *    ones, and the DC not before all.
 * 6. No resource takes capacity that an action in flight frees, or takes without the graph counting it.
 * 7. A family is held while an agent runs that may set an attribute of its rules (`node-links.ts`).
 * 8. No stopped resource starts during an action of a deleted one with the same agent: it may be that service with a new name.
 * 9. Fencing is held only by invariants 2 and 4, and by a held fencing that the graph orders after it.
 */
import { stripInstanceNumber } from '../model/names.ts';
import type { XmlElement } from '../xml/element.ts';
import { getActionAttribute, getFencingAction } from './active-transition.ts';
import { Families } from './families.ts';
import type { GraphAction, Synapse } from './graph.ts';
import { NodeLinks } from './node-links.ts';

export interface Situation {
  /** Running actions, and those that will follow them without another scheduler run. */
  readonly inFlight: readonly GraphAction[];
  /** The present `configuration` element. */
  readonly configuration: XmlElement;
  /** Those for which the actions in flight were planned. A deleted constraint still holds for these actions. */
  readonly earlierConfigurations?: readonly XmlElement[];
  readonly dc?: string | undefined;
}

/** Returns the ids of the held actions, each with an action in flight that it waits for. */
export function findHeldActions(
  synapses: readonly Synapse[],
  situation: Situation,
): ReadonlyMap<number, GraphAction> {
  const held = new Map<number, GraphAction>();
  if (situation.inFlight.length === 0) return held;
  const locks = new Locks(synapses, situation);
  const waiting = Map.groupBy(
    synapses.flatMap(synapse => locks.listNeeded(synapse).map(lock => ({ lock, synapse }))),
    ({ lock }) => lock,
  );
  const taken = situation.inFlight.flatMap(cause =>
    locks.listTakenInFlight(cause).map(lock => ({ lock, cause })),
  );
  // The loop also visits the locks that it adds.
  for (const { lock, cause } of taken) {
    for (const { synapse } of waiting.get(lock) ?? []) {
      if (synapse.actions.some(({ id }) => held.has(id))) continue;
      for (const { id } of synapse.actions) held.set(id, cause);
      for (const lock of locks.listTakenByHeld(synapse)) taken.push({ lock, cause });
    }
    waiting.delete(lock);
  }
  return held;
}

/** An action in flight of which only the pending record is known. */
export const createPendingAction = ({
  operation,
  node,
  resource,
  type,
}: Readonly<Record<'operation' | 'node' | 'resource' | 'type', string>>): GraphAction => ({
  kind: 'rsc_op',
  id: 0,
  operation,
  operationKey: `${resource}_${operation}_0`,
  node: { name: node, uuid: '' },
  resource: { id: resource, class: '', type },
  attributes: [],
});

const ARRIVALS: ReadonlySet<string> = new Set(['start', 'migrate_to', 'migrate_from']);

/** An action in flight or a held one takes locks, which are texts. An action that needs a taken lock is held. */
class Locks {
  readonly #families: Families;
  readonly #presentFamilies: Families;
  readonly #links: NodeLinks;
  readonly #dc: string | undefined;
  readonly #planned: ReadonlySet<string>;
  /** The resources that the graph stops. They have run under their present names. */
  readonly #stopped: ReadonlySet<string | undefined>;
  /** The cloned primitives that are notified of a fencing. */
  readonly #fencedClones: ReadonlySet<string>;

  constructor(synapses: readonly Synapse[], { configuration, earlierConfigurations = [], dc }: Situation) {
    const configurations = [...new Set([configuration, ...earlierConfigurations])];
    this.#families = new Families(configurations);
    this.#presentFamilies = configurations.length === 1 ? this.#families : new Families([configuration]);
    this.#links = new NodeLinks(configurations, this.#families);
    this.#dc = dc;
    const actions = synapses.flatMap(({ actions }) => actions);
    this.#planned = new Set(actions.map(identifyAction));
    this.#fencedClones = new Set(
      actions
        .filter(action => getActionAttribute(action, 'CRM_meta_notify_key_operation') === 'stonith')
        .map(({ resource }) => stripInstanceNumber(resource?.id ?? '')),
    );
    this.#stopped = new Set(
      actions.filter(({ operation }) => operation === 'stop').map(({ resource }) => resource?.id),
    );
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
    if (resource === undefined) return ['cluster', ...nodes.map(node => `node ${node}`)];
    const isCounted = operation === 'start' && this.#planned.has(identifyAction(action));
    const changesCapacity =
      (ARRIVALS.has(operation) || operation === 'stop') &&
      this.#links.usesCapacity(this.#families.of(resource.id));
    return [
      'cluster',
      ...this.#listTakenBy(action),
      ...nodes.map(node => `agents on ${node}`),
      ...(changesCapacity && !isCounted ? nodes.map(node => `capacity of ${node}`) : []),
      ...this.#links.listWrittenAttributes(stripInstanceNumber(resource.id)).map(name => `attribute ${name}`),
      ...(this.#presentFamilies.has(resource.id) ? [] : [`agent ${resource.type}`]),
    ];
  }

  listTakenByHeld({ actions, inputs }: Synapse): readonly string[] {
    const earlier = actions.some(isFencing) ? inputs : [];
    return [
      ...actions.flatMap(action => [`action ${action.id}`, ...this.#listTakenBy(action)]),
      ...earlier.map(({ id }) => `fencing ${id}`),
    ];
  }

  #listTakenBy(action: GraphAction): readonly string[] {
    if (action.resource === undefined) return [];
    const family = this.#families.of(action.resource.id);
    return [
      `family ${family}`,
      `connections of ${family}`,
      ...this.#listConnections(action).map(connection => `remote nodes of ${connection}`),
      ...listNodes(action).map(node => `resources on ${node}`),
    ];
  }

  #listNeededBy(action: GraphAction): readonly string[] {
    const { kind, resource, operation } = action;
    if (kind === 'pseudo_event') return [];
    const nodes = listNodes(action);
    const locks = nodes.map(node => `node ${node}`);
    if (resource === undefined) return [...locks, ...this.#listNeededByNodeAction(action)];
    const family = this.#families.of(resource.id);
    const notified = getActionAttribute(action, 'CRM_meta_notify_operation');
    if (
      this.#fencedClones.has(stripInstanceNumber(resource.id)) &&
      (notified === 'stop' || notified === 'demote')
    )
      return locks;
    const takesCapacity = ARRIVALS.has(operation) && this.#links.usesCapacity(family);
    return [
      ...locks,
      `family ${family}`,
      `remote nodes of ${family}`,
      ...this.#listConnections(action).map(connection => `connections of ${connection}`),
      ...(takesCapacity ? nodes.map(node => `capacity of ${node}`) : []),
      ...this.#links.listReadAttributes(family).map(name => `attribute ${name}`),
      ...(operation === 'start' && !this.#stopped.has(resource.id) ? [`agent ${resource.type}`] : []),
    ];
  }

  #listNeededByNodeAction(action: GraphAction): readonly string[] {
    const node = action.node?.name;
    if (isFencing(action)) return [`fencing ${action.id}`];
    if (action.operation === 'stonith') return [`agents on ${node}`];
    return [action.operation === 'do_shutdown' && node !== this.#dc ? `resources on ${node}` : 'cluster'];
  }

  /** The family of the connection to the remote node of the action. A connection has the name of its node. */
  #listConnections({ node, routerNode }: GraphAction): readonly string[] {
    return node === undefined || routerNode === undefined ? [] : [this.#families.of(node.name)];
  }
}

export const isFencing = (action: GraphAction): boolean =>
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
