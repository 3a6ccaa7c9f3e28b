/** The CIB after a transition in which all actions succeed. Unlike `crm_simulate`, it has their side effects. */
import { milliseconds } from '../base/time.ts';
import { CibDraft } from '../injection/cib-draft.ts';
import { executeGraph } from '../injection/execute.ts';
import { OCF } from '../model/operation-status.ts';
import { getAllIds } from '../report/status/resource-properties.ts';
import { listConnectionTests } from '../scheduler/explain/connectivity.ts';
import { applyEdit } from '../scheduler/explain/edit.ts';
import { editNodeElements } from '../scheduler/explain/edit-parts.ts';
import type { Cluster } from '../scheduler/model/cluster.ts';
import { getXmlId } from '../scheduler/model/tree.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import { getActionAttribute } from '../transition/actions.ts';
import type { GraphAction, TransitionGraph } from '../transition/graph.ts';
import { idOf, withAttributes, withChildren, type XmlElement } from '../xml/element.ts';
import { getExecutedGraph } from './executed-graph.ts';
import { isImpossibleFencing } from './impossible-fencing.ts';

export const executeOnPaper = ({ graph, cluster }: Schedule): XmlElement =>
  execute(cluster, getExecutedGraph(graph));

/** The same, but a node that nothing can fence stays unclean, and the actions after its fencing do not begin. */
export function executePossible({ graph, cluster }: Schedule): XmlElement {
  const hopeless = new Set(cluster.actions.filter(isImpossibleFencing).map(({ id }) => id));
  const executed = getExecutedGraph(graph);
  const synapses = executed.synapses.filter(({ actions }) => !actions.some(({ id }) => hopeless.has(id)));
  return execute(cluster, { ...executed, synapses });
}

/** The CIB after a transition in which the selected actions fail, so that those after them do not begin. */
export function executeWithFailures(
  { graph, cluster }: Schedule,
  isFailing: (action: GraphAction) => boolean,
): XmlElement {
  const executed = getExecutedGraph(graph);
  const { failing = [], others = [] } = Object.groupBy(executed.synapses, ({ actions }) =>
    actions.some(isFailing) ? 'failing' : 'others',
  );
  const { now, resources } = cluster.status;
  const ids = getAllIds(resources);
  // An execution ends with its first failure.
  return failing.reduce(
    (cib, synapse) => {
      const failures = synapse.actions.map(({ resource, node, operation }) => ({
        ...{ specification: '', resource: resource?.id ?? '', node: node?.name ?? '', operation },
        ...{ interval: milliseconds(0), exitStatus: OCF.unknownError },
      }));
      const single = { ...executed, synapses: [{ ...synapse, inputs: [] }] };
      return executeGraph({ graph: single, cib, now, failures, isResource: id => ids.has(id) }).cib;
    },
    execute(cluster, { ...executed, synapses: others }),
  );
}

function execute(cluster: Cluster, graph: TransitionGraph): XmlElement {
  const { status } = cluster;
  const ids = getAllIds(status.resources);
  const { cib, actions } = executeGraph({
    graph,
    cib: prepareHistories(status.cib, graph),
    now: status.now,
    failures: [],
    isResource: id => ids.has(id),
  });
  return actions.reduce(
    (edited, action, i) => applyConsequence(cluster, edited, action, () => actions.slice(i + 1)) ?? edited,
    cib,
  );
}

/** `listLater` returns the actions that were executed after this one. */
function applyConsequence(
  cluster: Cluster,
  cib: XmlElement,
  action: GraphAction,
  listLater: () => readonly GraphAction[],
): XmlElement | undefined {
  const [node = '', resource = ''] = [action.node?.name, action.resource?.id];
  const isUsedAgain = (later: GraphAction): boolean =>
    later.resource?.id === resource && later.node?.name === node && later.operation === 'start';
  switch (action.kind === 'pseudo_event' ? '' : action.operation) {
    case 'clear_failcount':
      return applyEdit(cib, { kind: 'clear-failures', resource, node });
    case 'delete':
    case 'lrm_delete':
      return listLater().some(isUsedAgain)
        ? cib
        : editNodeElements(cib, node, { history: entry => (idOf(entry) === resource ? undefined : entry) });
    case 'stonith':
      return getActionAttribute(action, 'CRM_meta_stonith_action') === 'on'
        ? recordUnfencing(cib, action)
        : cib;
    case 'start':
    case 'stop':
      return updateConnection(cluster, cib, action);
    default:
      return cib;
  }
}

/** As the DC does. Without these attributes, each transition would unfence the node again, and restart its services. */
function recordUnfencing(cib: XmlElement, action: GraphAction): XmlElement {
  const [draft, node] = [new CibDraft(cib), action.node?.name ?? ''];
  draft.setTransientAttribute(node, '#node-unfenced', '1');
  for (const part of ['all', 'secure'])
    draft.setTransientAttribute(
      node,
      `#digests-${part}`,
      getActionAttribute(action, `CRM_meta_digests_${part}`) ?? '',
    );
  return draft.toCib();
}

/** `ping` sets its attribute when it starts, and deletes it when it stops. */
function updateConnection(cluster: Cluster, cib: XmlElement, action: GraphAction): XmlElement | undefined {
  const node = action.node?.name ?? '';
  const test = listConnectionTests(cluster, cluster.nodeByName.get(node)).find(({ resource }) =>
    [resource.id, getXmlId(resource)].includes(action.resource?.id ?? ''),
  );
  if (test === undefined) return cib;
  return action.operation === 'start'
    ? applyEdit(cib, { kind: 'restore-connection', node, attribute: test.attribute, value: test.fullValue })
    : editNodeElements(cib, node, { keepsAttribute: name => name !== test.attribute });
}

/**
 * A result on paper keeps the agent of the history and some attributes of the earlier record. So a changed agent or parameter would
 * cause restart after restart.
 */
function prepareHistories(cib: XmlElement, { synapses }: TransitionGraph): XmlElement {
  const draft = new CibDraft(cib);
  const drop = (record: XmlElement) =>
    withAttributes(record, { 'op-restart-digest': undefined, 'op-force-restart': undefined });
  for (const { operation, node, resource } of synapses.flatMap(({ actions }) => actions)) {
    if (node === undefined || resource === undefined || !/^(?:start|migrate_from)$/.test(operation)) continue;
    const history = draft.getHistory(node.name, resource.id);
    if (history === undefined) continue;
    const agent = { class: resource.class, provider: resource.provider, type: resource.type };
    const records = history.children.map(drop);
    draft.setHistory(node.name, resource.id, withChildren(withAttributes(history, agent), records));
  }
  return draft.toCib();
}
