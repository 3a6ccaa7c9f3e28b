import { followsRule } from '../../status/own-rules.ts';
import type { Synapse, TransitionGraph } from '../../transition/graph.ts';
import { ensurePseudoAction } from '../actions/cluster-actions.ts';
import type { Action } from '../model/action.ts';
import { is, setFlag } from '../model/action-state.ts';
import type { Cluster } from '../model/cluster.ts';
import { ACTION } from '../model/flags.ts';
import type { GraphSink } from '../model/methods.ts';
import { mergeOrigins } from '../model/origins.ts';
import type { Relation } from '../model/relation.ts';
import type { Resource } from '../model/resource.ts';
import { belongsInGraph, isInputInGraph } from '../order/inputs.ts';
import { waitForProbes } from '../order/wait-for-probes.ts';
import { describeAction, describeInput, findMaintenanceChanges } from './describe-action.ts';

/** Adds the actions of a resource and its children to the graph. */
export function addResourceActions(resource: Resource, graph: GraphSink): void {
  for (let i = resource.actions.length - 1; i >= 0; i -= 1) graph.add(resource.actions[i] as Action);
  for (const child of resource.children) child.methods.addToGraph(child, graph);
}

/** Selects the actions of the transition graph and their inputs. */
export function selectActions(cluster: Cluster): readonly Action[] {
  const graph = new GraphActions();
  for (const resource of cluster.resources) resource.methods.addToGraph(resource, graph);
  if (findMaintenanceChanges(cluster).length > 0) {
    setFlag(ensurePseudoAction(cluster, 'maintenance_nodes'), ACTION.alwaysInGraph);
  }
  for (let i = cluster.actions.length - 1; i >= 0; i -= 1) graph.add(cluster.actions[i] as Action);
  if (followsRule(cluster.status, 'waits-for-late-notifications')) addLateInputs(graph.actions);
  if (!followsRule(cluster.status, 'waits-for-probes')) return graph.actions;
  const completion = waitForProbes(cluster, graph.actions);
  return completion === undefined ? graph.actions : [...graph.actions, completion];
}

/** A notification can become required only when its clone is added, after the actions of other resources that wait for it. */
function addLateInputs(actions: readonly Action[]): void {
  for (const action of actions) {
    for (const input of action.inputs)
      if (!input.inGraph && input.first.task === 'notified') input.inGraph = isInputInGraph(action, input);
  }
}

class GraphActions implements GraphSink {
  readonly actions: Action[] = [];

  add(action: Action): void {
    if (!is(action, ACTION.inputsMerged)) {
      mergeInputs(action);
      setFlag(action, ACTION.inputsMerged);
    }
    if (is(action, ACTION.inGraph) || !belongsInGraph(action)) return;
    setFlag(action, ACTION.inGraph);
    for (const input of action.inputs) input.inGraph = isInputInGraph(action, input);
    this.actions.push(action);
  }
}

/** Builds the transition graph. It has no references to the working model, which needs far more memory. */
export function buildGraph(
  cluster: Cluster,
  actions: readonly Action[],
  transition: number,
): TransitionGraph {
  const { recheckAt } = cluster.status;
  return {
    id: transition,
    settings: buildSettings(cluster, transition),
    synapses: actions.map(buildSynapse),
    ...(recheckAt === undefined ? {} : { recheckAt }),
    ...(actions.some(isStopWithoutRestart) ? { isFinal: true } : {}),
  };
}

const isStopWithoutRestart = ({ task, resource }: Action): boolean =>
  task === 'stop' && resource?.status.multipleActive === 'stop_only' && resource.activeOn.length > 1;

function buildSettings(cluster: Cluster, transition: number): Record<string, string> {
  const { options, recheckAt } = cluster.status;
  const { values } = options;
  const settings: Record<string, string> = {
    'cluster-delay': options.clusterDelay,
    'fencing-timeout': values.get('fencing-timeout') ?? values.get('stonith-timeout') ?? '60s',
    'failed-stop-offset': 'INFINITY',
    'failed-start-offset': options.startFailureIsFatal ? 'INFINITY' : '1',
    'batch-limit': values.get('batch-limit') ?? '0',
    transition_id: String(transition),
  };
  const migrations = values.get('migration-limit');
  if (migrations !== undefined && Number.parseInt(migrations, 10) > 0)
    settings['migration-limit'] = migrations;
  if (recheckAt !== undefined) settings['recheck-by'] = String(recheckAt / 1000);
  return settings;
}

function buildSynapse(action: Action, id: number): Synapse {
  const resourcePriority = action.resource?.priority ?? 0;
  return {
    id,
    priority: Math.max(resourcePriority, action.priority, 0),
    actions: [describeAction(action)],
    inputs: action.inputs.filter(input => input.inGraph).map(input => describeInput(input.first)),
  };
}

/** Merges the inputs from the same action and sorts the inputs by action id. */
function mergeInputs(action: Action): void {
  const { inputs } = action;
  if (inputs.length < 2) {
    for (const input of inputs) input.inGraph = false;
    return;
  }
  const merged: Relation[] = [];
  for (const input of inputs.toReversed().sort(compareByAction)) {
    const last = merged[merged.length - 1];
    if (last !== undefined && last.first === input.first) {
      last.flags |= input.flags;
      last.inGraph ||= input.inGraph;
      last.origin = mergeOrigins(last.origin, input.origin);
    } else {
      input.inGraph = false;
      merged.push(input);
    }
  }
  action.inputs = merged;
}

const compareByAction = (left: Relation, right: Relation): number => left.first.id - right.first.id;
