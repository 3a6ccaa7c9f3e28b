/** The properties of an action of the graph. */
import type { Place } from '../cib/note-fields.ts';
import { type NodeName, nodeName } from '../model/names.ts';
import { isMigration } from '../operation-history/operation-record.ts';
import type { GraphAction, TransitionGraph } from './graph.ts';

/** An attribute of the action, such as `CRM_meta_timeout`. */
export const getActionAttribute = ({ attributes }: GraphAction, name: string): string | undefined =>
  attributes.find(pair => pair[0] === name)?.[1];

/** Adds the attributes that `select` returns for each action. A graph without any such attribute keeps its identity. */
export function addActionAttributes(
  graph: TransitionGraph,
  select: (action: GraphAction) => GraphAction['attributes'],
): TransitionGraph {
  const synapses = graph.synapses.map(synapse => {
    const additions = synapse.actions.map(select);
    if (additions.every(({ length }) => length === 0)) return synapse;

    const actions = synapse.actions.map((action, i) => ({
      ...action,
      attributes: [...action.attributes, ...(additions[i] ?? [])],
    }));
    return { ...synapse, actions };
  });
  return synapses.every((synapse, i) => synapse === graph.synapses[i]) ? graph : { ...graph, synapses };
}

/** The instances for which a notification names this operation, such as `stop`. */
export function listNotifiedPlaces(action: GraphAction, operation: string): readonly Place[] {
  const [resources = [], nodes = []] = ['resource', 'uname'].map(
    name => getActionAttribute(action, `CRM_meta_notify_${operation}_${name}`)?.match(/\S+/g) ?? [],
  );
  return resources.map((resource, i) => ({ resource, node: nodes[i] ?? '' }));
}

/** These end the service of a resource on its node. */
export const ENDING_OPERATIONS: readonly string[] = ['stop', 'demote', 'migrate_to'];

export const isProbe = (action: GraphAction): boolean =>
  action.operation === 'monitor' && Number(getActionAttribute(action, 'CRM_meta_interval') ?? 0) === 0;

/** The fencing action of a graph action `stonith`. */
export function getFencingAction(action: GraphAction): 'on' | 'off' | 'reboot' {
  const value =
    getActionAttribute(action, 'CRM_meta_stonith_action') ?? getActionAttribute(action, 'stonith_action');
  return value === 'on' || value === 'off' ? value : 'reboot';
}

export const canFail = ({ attributes }: GraphAction): boolean =>
  attributes.some(([name, value]) => name === 'CRM_meta_can_fail' && value === 'true');

/** Fencing never waits for the end of other actions: the services of the lost node are away until then. */
export const countsForBatch = ({ kind, operation }: GraphAction): boolean =>
  kind !== 'pseudo_event' && operation !== 'stonith';

/** The nodes that have work with the action: for a migration both. */
export function findBusyNodes(action: GraphAction): readonly NodeName[] {
  if (isMigration(action) && action.routerNode === undefined) {
    const partners = ['CRM_meta_migrate_source', 'CRM_meta_migrate_target'].flatMap(
      name => getActionAttribute(action, name) ?? [],
    );
    if (partners.length > 0) return partners.map(nodeName);
  }
  const node = nodeOf(action);
  return node === undefined ? [] : [node];
}

/** The node that executes the action: for a resource on a remote node, the node with its connection. */
export const nodeOf = ({ node, routerNode }: GraphAction): NodeName | undefined => {
  const name = routerNode ?? node?.name;
  return name === undefined ? undefined : nodeName(name);
};

export const toPlace = ({ resource, node }: GraphAction): Place => ({
  resource: resource?.id ?? '',
  node: node?.name ?? '',
});
