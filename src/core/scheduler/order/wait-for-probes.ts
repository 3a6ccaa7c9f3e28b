/**
 * A resource without an operation history counts as stopped, although it may run: a cleanup deletes the history of working
 * resources. The plan can then move or restart any other resource, through a constraint or the balance of the nodes. So
 * healthy resources leave their node or role only after the probes. A probe that finds its resource aborts the transition.
 */
import { findResourceHistory } from '../../operation-history/node-history.ts';
import { isPending } from '../../operation-history/operation-record.ts';
import { getPlaceId } from '../../status/healing-settings.ts';
import { ensurePseudoAction } from '../actions/cluster-actions.ts';
import type { Action } from '../model/action.ts';
import { is, requireAction, setFlag } from '../model/action-state.ts';
import type { Cluster } from '../model/cluster.ts';
import { ACTION, ORDER } from '../model/flags.ts';
import type { Demand } from '../model/origins.ts';
import { relate } from '../model/relation.ts';
import type { Resource } from '../model/resource.ts';
import { getTopResource } from '../model/tree.ts';

/** Adds inputs to the actions of a finished graph. Returns the pseudo-action that joins the probes, if it is needed. */
export function waitForProbes(cluster: Cluster, actions: readonly Action[]): Action | undefined {
  const { quorate, options } = cluster.status;

  // The stops after a loss of quorum must not wait: the other partition may start the same resources.
  if (!quorate && options.noQuorumPolicy !== 'ignore') return undefined;

  const departures = actions.filter(isDeparture);
  if (departures.length === 0) return undefined;

  // Only a resource that counts as stopped can turn out to run, and so change the placement.
  const uncertain = new Set(cluster.resources.filter(hasInactivePart));
  const probes = actions.filter(
    ({ task, interval, resource, node }) =>
      task === 'monitor' &&
      interval === 0 &&
      // Behind a failed connection that is blocked or unmanaged, the probe never runs.
      node?.connection?.flags.failed !== true &&
      resource !== undefined &&
      uncertain.has(getTopResource(resource)) &&
      !isStopping(resource, node?.name ?? ''),
  );
  if (probes.length === 0) return undefined;

  // An action before a probe would wait for itself. One before an urgent departure would delay that.
  const exempt = findPredecessors([...probes, ...departures.filter(isUrgent)]);
  const waiting = departures.filter(action => !exempt.has(action) && !is(action, ACTION.pseudo));
  if (waiting.length === 0) return undefined;

  // One pseudo-action between them needs a relation for each probe and each departure, not for each pair.
  const completion = ensurePseudoAction(cluster, 'probes_complete');
  requireAction(completion, 'state-unknown');
  setFlag(completion, ACTION.inGraph);
  for (const probe of probes) addInput(probe, completion);
  for (const action of waiting) addInput(completion, action);
  return completion;
}

/** A pending stop replaces the last result, so the graph has a probe. That never runs: the result of the stop makes it needless. */
function isStopping({ cluster, status }: Resource, node: string): boolean {
  const records =
    findResourceHistory(cluster.status.nodeHistories.get(node), getPlaceId(status))?.records ?? [];
  return records.some(record => isPending(record) && record.operation === 'stop');
}

const isDeparture = ({ task, resource }: Action): boolean =>
  resource?.kind === 'primitive' && (task === 'stop' || task === 'demote' || task === 'migrate_to');

const hasInactivePart = ({ kind, activeOn, children }: Resource): boolean =>
  kind === 'primitive' ? activeOn.length === 0 : kind === 'bundle' || children.some(hasInactivePart);

/** Whether the action is necessary whatever the probes find. */
function isUrgent({ resource, node, demand }: Action): boolean {
  if (resource === undefined || node === undefined) return true;
  return (
    !followsFromPlacement(demand) ||
    !node.online ||
    node.unclean ||
    node.standby ||
    node.shutdown ||
    resource.flags.failed ||
    resource.meta.get('target-role')?.toLowerCase() === 'stopped' ||
    lacksTicket(resource)
  );
}

const followsFromPlacement = (demand: Demand | undefined): boolean =>
  typeof demand !== 'string' || demand === 'move' || demand === 'role' || demand === 'nowhere-to-run';

const lacksTicket = ({ tickets, parent }: Resource): boolean =>
  tickets.some(({ granted, standby }) => !granted || standby) ||
  (parent !== undefined && lacksTicket(parent));

/** The actions, and all that they wait for. */
function findPredecessors(actions: readonly Action[]): ReadonlySet<Action> {
  const found = new Set(actions);
  // The loop also visits the actions that it adds to the set.
  for (const action of found) for (const { first, inGraph } of action.inputs) if (inGraph) found.add(first);
  return found;
}

function addInput(first: Action, second: Action): void {
  relate(first, second, ORDER.ordered, 'probe-before-change');
  const input = second.inputs.at(-1);
  if (input?.first === first) input.inGraph = true;
}
