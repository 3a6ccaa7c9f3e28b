/** Continues a simulation until the cluster has nothing more to do. */

import { expectDefined } from '../base/assert.ts';
import { CibDraft } from '../injection/cib-draft.ts';
import { type ExecutedStep, executeGraph } from '../injection/execute.ts';
import { getAllIds } from '../report/status/resource-properties.ts';
import { listConnectionTests } from '../scheduler/explain/connectivity.ts';
import { applyEdit } from '../scheduler/explain/edit.ts';
import { editNodeElements } from '../scheduler/explain/edit-parts.ts';
import type { Cluster } from '../scheduler/model/cluster.ts';
import { getXmlId } from '../scheduler/model/tree.ts';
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
    if (
      count === MAX_TRANSITIONS ||
      (effects.size === previousCount && !clearsFailures(scheduled)) ||
      isSufficient(status)
    )
      return { status, effects: [...effects.values()], first };
  }
}

const clearsFailures = ({ graph }: Schedule): boolean =>
  graph.synapses.some(({ actions }) => actions.some(({ operation }) => operation === 'clear_failcount'));

export interface Rehearsal {
  /** The given transitions and their follow-up transitions. */
  readonly transitions: readonly Schedule[];
  /** The schedule for the CIB after all of them. It has only changes that cannot be made. */
  readonly end: Schedule;
}

/** A restarted primary, for example, is promoted by a further transition, which restarts the services that depend on it. */
export function rehearse(input: ScheduleInput, transitions: readonly Schedule[]): Rehearsal {
  const last = expectDefined(transitions.at(-1), 'a transition');
  if (last.graph.synapses.length === 0) return { transitions, end: last };
  const next = schedule({ ...input, cib: executePossible(last) });
  const extended = [...transitions, next];
  const hasProgress =
    collectEffects(extended).length > collectEffects(transitions).length ||
    (clearsFailures(next) && !clearsFailures(last));
  return hasProgress && transitions.length < MAX_TRANSITIONS
    ? rehearse(input, extended)
    : { transitions, end: next };
}

/** A blocked change is part of each transition, and is listed once. */
export function collectEffects(transitions: readonly Schedule[]): readonly Effect[] {
  const effects = transitions.flatMap(listEffects);
  return [...new Map(effects.map(effect => [effect.text, effect])).values()];
}

/** The CIB after all actions have succeeded. */
export const executeOnPaper = ({ graph, cluster }: Schedule): XmlElement =>
  execute(cluster, getExecutedGraph(graph));

/** The same, but a node that nothing can fence stays unclean, and the actions after its fencing do not begin. */
export function executePossible({ graph, cluster }: Schedule): XmlElement {
  const hopeless = new Set(cluster.actions.filter(isImpossibleFencing).map(({ id }) => id));
  const executed = getExecutedGraph(graph);
  const synapses = executed.synapses.filter(({ actions }) => !actions.some(({ id }) => hopeless.has(id)));
  return execute(cluster, { ...executed, synapses });
}

function execute(cluster: Cluster, graph: TransitionGraph): XmlElement {
  const { status } = cluster;
  const ids = getAllIds(status.resources);
  const { cib, steps } = executeGraph({
    graph,
    cib: dropRestartDigests(status.cib, graph),
    now: status.now,
    failures: [],
    isResource: id => ids.has(id),
  });
  return steps.reduce((edited, step) => applyConsequence(cluster, edited, step) ?? edited, cib);
}

/** Applies the side effects of an action: cleared failures, and the attribute of `ping`. `crm_simulate` has none, as in Pacemaker. */
function applyConsequence(cluster: Cluster, cib: XmlElement, step: ExecutedStep): XmlElement | undefined {
  if (step.kind === 'cluster' && step.operation === 'clear_failcount' && step.resource !== undefined)
    return applyEdit(cib, { kind: 'clear-failures', resource: step.resource, node: step.node });
  if (step.kind !== 'resource' || !['start', 'stop'].includes(step.operation)) return undefined;
  const { node } = step;
  const test = listConnectionTests(cluster, cluster.nodeByName.get(node)).find(
    ({ resource }) => resource.id === step.resource || getXmlId(resource) === step.resource,
  );
  if (test === undefined) return undefined;
  return step.operation === 'start'
    ? applyEdit(cib, { kind: 'restore-connection', node, attribute: test.attribute, value: test.fullValue })
    : editNodeElements(cib, node, { keepsAttribute: name => name !== test.attribute });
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
