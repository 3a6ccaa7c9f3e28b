/** Continues a simulation until the cluster has nothing more to do. */

import { CibDraft } from '../injection/cib-draft.ts';
import { executeGraph } from '../injection/execute.ts';
import { getAllIds } from '../report/status/resource-properties.ts';
import { type Schedule, type ScheduleInput, schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import type { TransitionGraph } from '../transition/graph.ts';
import { withAttributes, withChildren, type XmlElement } from '../xml/element.ts';
import { type Effect, listEffects } from './effects.ts';
import { getExecutedGraph } from './executed-graph.ts';
import { isImpossibleFencing } from './impossible-fencing.ts';

export interface SettledCluster {
  readonly status: ClusterStatus;
  /** Effects of all transitions. */
  readonly effects: readonly Effect[];
  /** The schedule of the first transition. */
  readonly first: Schedule;
}

/** A promotion, for example, needs a second transition after the start. */
const MAX_TRANSITIONS = 5;

/** Executes transitions on paper until one changes no resource, or until the status after one is sufficient. */
export function settle(
  start: ScheduleInput,
  isSufficient: (status: ClusterStatus) => boolean = () => false,
): SettledCluster {
  const effects = new Map<string, Effect>();
  let input = start;
  const first = schedule(start);
  for (let count = 1; ; count += 1) {
    const scheduled = count === 1 ? first : schedule(input);
    const previousCount = effects.size;
    // A blocked change is part of each transition.
    for (const effect of listEffects(scheduled)) effects.set(effect.text, effect);
    input = { ...input, cib: executePossible(scheduled), previousHistories: scheduled.status.nodeHistories };
    const status = readClusterStatus(input);
    if (count === MAX_TRANSITIONS || effects.size === previousCount || isSufficient(status))
      return { status, effects: [...effects.values()], first };
  }
}

/** The CIB after all actions have succeeded. */
export const executeOnPaper = ({ graph, status }: Schedule): XmlElement =>
  execute(status, getExecutedGraph(graph));

/** The same, but a node that nothing can fence stays unclean, and the actions after its fencing do not begin. */
export function executePossible({ graph, status, cluster }: Schedule): XmlElement {
  const hopeless = new Set(cluster.actions.filter(isImpossibleFencing).map(({ id }) => id));
  const executed = getExecutedGraph(graph);
  const synapses = executed.synapses.filter(({ actions }) => !actions.some(({ id }) => hopeless.has(id)));
  return execute(status, { ...executed, synapses });
}

function execute(status: ClusterStatus, graph: TransitionGraph): XmlElement {
  const ids = getAllIds(status.resources);
  const cib = dropRestartDigests(status.cib, graph);
  return executeGraph({
    graph,
    cib,
    now: status.now,
    failures: [],
    isResource: id => ids.has(id),
  }).cib;
}

/** A result on paper keeps these attributes of the earlier record, so a changed parameter would cause restart after restart. */
function dropRestartDigests(cib: XmlElement, { synapses }: TransitionGraph): XmlElement {
  const draft = new CibDraft(cib);
  const drop = (record: XmlElement) =>
    withAttributes(record, { 'op-restart-digest': undefined, 'op-force-restart': undefined });
  for (const { operation, node, resource } of synapses.flatMap(({ actions }) => actions)) {
    if (node === undefined || resource === undefined || !/^(?:start|migrate_from)$/.test(operation)) continue;
    const history = draft.getHistory(node.name, resource.id);
    if (history !== undefined)
      draft.setHistory(node.name, resource.id, withChildren(history, history.children.map(drop)));
  }
  return draft.toCib();
}
