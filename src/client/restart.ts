/** The restart of a resource, for `crm_resource` and the web server: see `core/cib/restart-request.ts`. */
import { setTimeout as wait } from 'node:timers/promises';
import { type RestartTarget, selectRestartStops, widenRestart } from '../core/cib/restart-request.ts';
import type { ClientRequest } from '../core/messages/client.ts';
import { getActiveNodes, getParts, isActive } from '../core/report/status/resource-properties.ts';
import type { ClusterStatus, ResourceStatus } from '../core/status/cluster-status.ts';
import { attribute } from '../core/xml/element.ts';
import { select } from '../core/xml/select.ts';

/** The active primitives that belong to a target. */
export function listActivePrimitives(
  status: ClusterStatus,
  { resource: id, node }: RestartTarget,
): readonly ResourceStatus[] {
  const collect = (resource: ResourceStatus, isInside: boolean): readonly ResourceStatus[] => {
    const isSelected = isInside || attribute(resource.xml, 'id') === id;
    if (resource.kind !== 'primitive') return getParts(resource).flatMap(part => collect(part, isSelected));
    const isOnNode = node === undefined || getActiveNodes(resource).some(({ name }) => name === node);
    return isSelected && isOnNode && isActive(resource, 'any') ? [resource] : [];
  };
  return status.resources.flatMap(resource => collect(resource, false));
}

export interface RestartRefusal {
  readonly reason: 'not-running' | 'unmanaged';
  readonly message: string;
}

/** Pacemaker's checks, with its messages. */
export function checkRestart(status: ClusterStatus, target: RestartTarget): RestartRefusal | undefined {
  const { resource, node } = target;
  const widened = widenRestart(status.cib, target);
  const primitives = listActivePrimitives(status, widened);
  // The primitive of a bundle runs on a guest node, but the bundle on its host.
  const isBundle = status.resourceById.get(widened.resource)?.kind === 'bundle';
  if ((isBundle ? primitives : listActivePrimitives(status, target)).length === 0) {
    const place = node === undefined ? 'anywhere' : `on ${node}`;
    return {
      reason: 'not-running',
      message: `${resource} is not running ${place} and so cannot be restarted`,
    };
  }
  return primitives.every(({ flags }) => flags.managed)
    ? undefined
    : { reason: 'unmanaged', message: 'Unmanaged resources cannot be restarted.' };
}

export interface RestartClient {
  readonly readStatus: () => Promise<ClusterStatus>;
  /** Throws after a refusal. */
  readonly send: (request: ClientRequest) => Promise<unknown>;
  /** The deadline, on the clock of `performance.now()`. */
  readonly deadline: number;
}

const POLL_INTERVAL_MS = 100;

/**
 * Waits until the request for a target is deleted. At the deadline, withdraws it and returns whether the resource has stopped. The DC also deletes a
 * request whose resource cannot be stopped.
 */
export async function awaitRestartStop(client: RestartClient, target: RestartTarget): Promise<boolean> {
  for (; ; await wait(POLL_INTERVAL_MS)) {
    const status = await client.readStatus();
    const widened = widenRestart(status.cib, target);
    const xpath = selectRestartStops(status.cib, widened);
    const stops = select(status.cib, xpath);
    if (!stops.ok || stops.matches.length === 0) return true;
    if (performance.now() <= client.deadline) continue;
    await client.send({ kind: 'cib', operation: 'delete-all', xpath });
    return listActivePrimitives(status, widened).length === 0;
  }
}
