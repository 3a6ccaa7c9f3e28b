/**
 * The time of a stop whose timeout nobody has typed. Pacemaker's 20 s would get a host fenced while systemd still lets its database save.
 * The scheduler keeps Pacemaker's result, so each reader of a stop's timeout uses this file.
 */

import { memoize } from '../base/memoize.ts';
import type { Duration } from '../base/time.ts';
import { DEFAULT_TIMEOUT, UNTYPED_STOP_TIMEOUT } from '../model/interval.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { findPlacedResource } from '../status/healing-settings.ts';
import { hasGivenStopTimeout } from '../status/operation-timeouts.ts';
import type { GraphAction, TransitionGraph } from '../transition/graph.ts';
import { idOf } from '../xml/element.ts';
import { findTicketDependents, getPrimitiveId } from './ties.ts';

const listIdsBelowTickets = memoize(
  (status: ClusterStatus): ReadonlySet<string> =>
    new Set([...findTicketDependents(status).values()].flatMap(parts => [...parts].map(getPrimitiveId))),
);

/** Whether the loss of a ticket stops the primitive, or the remote or guest node on which it runs. */
export function isBelowTicket(status: ClusterStatus, resource: ResourceStatus): boolean {
  const ids = listIdsBelowTickets(status);
  const providers = resource.activeOn.flatMap(({ connection }) => connection?.launcher ?? connection ?? []);
  return [resource, ...providers].some(({ id, xml }) => ids.has(idOf(xml) ?? id));
}

/** Nothing if the operation, its template or `op_defaults` has a timeout. */
export function findUntypedStopTimeout(
  status: ClusterStatus,
  resource: ResourceStatus,
): Duration | undefined {
  if (hasGivenStopTimeout(status, resource)) return undefined;

  // booth grants a lost ticket to the other site after a fixed time. With a longer stop, both sites would run the service.
  if (isBelowTicket(status, resource)) return DEFAULT_TIMEOUT;

  const runsNoAgent = resource.flags.fenceDevice || resource.flags.remoteConnection;
  return runsNoAgent ? DEFAULT_TIMEOUT : UNTYPED_STOP_TIMEOUT;
}

/** The action as the DC orders it. */
export function extendUntypedStop(status: ClusterStatus, action: GraphAction): GraphAction {
  if (action.kind !== 'rsc_op' || action.operation !== 'stop' || action.resource === undefined) return action;

  const { id, longId = id } = action.resource;
  const resource = findPlacedResource(status, longId) ?? findPlacedResource(status, id);
  const timeout = resource && findUntypedStopTimeout(status, resource);
  if (timeout === undefined) return action;

  const attributes = action.attributes.map(
    ([name, value]) => [name, name === 'CRM_meta_timeout' ? String(timeout) : value] as const,
  );
  return { ...action, attributes };
}

export const extendUntypedStops = (status: ClusterStatus, graph: TransitionGraph): TransitionGraph => ({
  ...graph,
  synapses: graph.synapses.map(synapse => ({
    ...synapse,
    actions: synapse.actions.map(action => extendUntypedStop(status, action)),
  })),
});
