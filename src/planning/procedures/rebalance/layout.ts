/** The loads of the hosts, and the services that a rebalancing may move. */

import { listProcedures } from '../../../core/cib/procedure-records.ts';
import { findServiceParts, listOwnParts } from '../../../core/cib/service-parts.ts';
import { listPrimitives } from '../../../core/healing/services.ts';
import { listCheckedCopies } from '../../../core/health/serving.ts';
import { listColocatedPairs, listTies, type Tie } from '../../../core/health/ties.ts';
import { isTrue } from '../../../core/model/boolean.ts';
import { findLocationScores } from '../../../core/report/simulation/location-scores.ts';
import { getTopResource, hasPart } from '../../../core/report/status/resource-properties.ts';
import type { Schedule } from '../../../core/scheduler/schedule.ts';
import type { ClusterStatus, ResourceStatus } from '../../../core/status/cluster-status.ts';
import { hasOwnSetting, mayFollowAttempt } from '../../../core/status/healing-settings.ts';
import { isJobRunning } from '../../../core/status/jobs.ts';
import { attribute } from '../../../core/xml/element.ts';
import { findPlaces } from '../../base/places.ts';
import { findUnreadyPlaces } from '../../base/unready-places.ts';
import { listServices, type Service } from '../copies.ts';
import { isIdleJob, isJob } from '../idle-jobs.ts';
import { holdsData } from '../roll/bad-release.ts';
import type { Layout, Movable } from './balance.ts';

export const findServiceId = ({ cib }: Pick<ClusterStatus, 'cib'>, resource: string): string =>
  findServiceParts(cib, resource)?.id ?? '';

/** Without the watches and the addresses of other services. */
const listMainServices = (status: ClusterStatus): readonly Service[] =>
  listServices(status).filter(({ id }) => findServiceId(status, id) === id);

const listHosts = ({ copies }: Service): readonly string[] => [...new Set(copies.map(({ node }) => node))];

/** A primary counts beside its instance, because it has the clients. A job is no load, and a guest node is no host. */
export function countLoads(status: ClusterStatus): ReadonlyMap<string, number> {
  const places = listMainServices(status)
    .filter(({ id }) => !isJob(status, id))
    .flatMap(service => [...listHosts(service), ...(service.kind === 'primary' ? [service.node] : [])]);
  const byHost = Map.groupBy(places, host => host);
  return new Map(
    status.nodes
      .filter(({ connection }) => connection?.launcher === undefined)
      .filter(({ online, standby, maintenance, shutdown }) => online && !standby && !maintenance && !shutdown)
      .map(({ name }) => [name, byHost.get(name)?.length ?? 0]),
  );
}

/** Why not even a named service can move. */
export function findObstacle(status: ClusterStatus, id: string): string | undefined {
  const top = status.resourceById.get(id);
  if (top === undefined || hasPart(top, ({ flags }) => flags.fenceDevice)) return `${id} is no service`;
  // Its agent decides where it stays, so a move can need a lasting constraint.
  if (top.flags.promotable) return `${id} has a primary; "crm resource switchover ${id}" moves it`;
  if (top.bundle !== undefined || (top.clone !== undefined && top.flags.unique))
    return `the instances of ${id} have identities, and do not move as copies`;
  return hasPart(top, ({ flags }) => !flags.managed) ? `the cluster does not manage ${id} now` : undefined;
}

/** Whether the administrator has declared that the service may start on another host at any moment. */
function movesByDefault(status: ClusterStatus, top: ResourceStatus): boolean {
  if (holdsData(status, top) || isJobRunning(status, top)) return false;
  if (top.clone !== undefined && top.meta.has('clone-max')) return true;

  const parts = listPrimitives(top);
  return (
    parts.some(part => hasOwnSetting(status, part)) &&
    parts.every(part => hasOwnSetting(status, part) || mayFollowAttempt(status, part))
  );
}

/** Without a stickiness, the scheduler chooses the host again as soon as the constraint of a move is deleted. */
const isSticky = (status: ClusterStatus, id: string): boolean =>
  [id, ...listOwnParts(status.cib, id)]
    .flatMap(part => status.resourceById.get(part) ?? [])
    .flatMap(listPrimitives)
    .some(({ stickiness }) => stickiness > 0);

/** A symmetrical order constraint between the starts of two resources, without sets. */
function isPlainOrder({ kind, source }: Tie): boolean {
  const hasTwoSides = kind === 'order' && attribute(source, 'first') !== undefined;
  const isStart = (name: string): boolean => (attribute(source, name) ?? 'start') === 'start';
  const isSymmetrical = isTrue(attribute(source, 'symmetrical') ?? 'true');
  return hasTwoSides && isSymmetrical && isStart('first-action') && isStart('then-action');
}

/**
 * By service, the orders by which its move certainly restarts a running resource. That saves a run of the scheduler for each
 * target. The effect of any other order, as between clones or with a live migration, is left to the scheduler.
 */
function indexRestartingOrders(status: ClusterStatus): ReadonlyMap<string, readonly Tie[]> {
  const isPlainAndRunning = (id: string): boolean => {
    const part = status.resourceById.get(id);
    if (part === undefined || part.activeOn.length === 0 || part.flags.fenceDevice) return false;
    const isSingle = ['primitive', 'group'].includes(getTopResource(part).kind);
    return isSingle && !part.flags.migratable && !isIdleJob(status, id);
  };

  const orders = listTies(status)
    .filter(isPlainOrder)
    .filter(({ required, dependent }) => [required, dependent].every(isPlainAndRunning));
  return Map.groupBy(orders, ({ required }) => findServiceId(status, required));
}

/** These have trouble of their own, or hosts with different releases. */
function listUnsettledServices(status: ClusterStatus): ReadonlySet<string | undefined> {
  const failing = listServices(status).filter(
    ({ copies, missing }) => missing.length > 0 || copies.some(({ isHealthy }) => !isHealthy),
  );
  const silent = listCheckedCopies(status).filter(
    ({ note }) => note !== undefined && note.state !== 'serves',
  );
  const deployments = listProcedures(status.cib, status.now).filter(({ kind }) => kind === 'deploy');
  return new Set([
    ...failing.map(({ id }) => findServiceId(status, id)),
    ...silent.map(({ service }) => service),
    ...deployments.map(({ subject }) => subject),
  ]);
}

/** The services that mandatory colocations tie together, each group with a required one first. */
function groupByColocation(status: ClusterStatus): readonly (readonly Service[])[] {
  const groups = new Map(listMainServices(status).map(service => [service.id, [service]]));
  for (const pair of listColocatedPairs(status)) {
    const [dependents, required] = pair.map(({ id }) => groups.get(findServiceId(status, id)));
    if (dependents === undefined || required === undefined || dependents === required) continue;

    required.push(...dependents);
    for (const { id } of dependents) groups.set(id, required);
  }
  return [...new Set(groups.values())];
}

/** `named`: only these services may move. Default: those that may start anywhere. */
export function readLayout({ status, cluster }: Schedule, named: readonly string[]): Layout {
  const loads = countLoads(status);
  const places = findPlaces(cluster);
  const unready = findUnreadyPlaces(status);
  const unsettled = listUnsettledServices(status);
  const orders = indexRestartingOrders(status);
  const locations = Map.groupBy(findLocationScores(status), ({ resource }) =>
    findServiceId(status, resource),
  );

  const mayMove = ({ id }: Service): boolean => {
    const top = status.resourceById.get(id);
    if (top === undefined || unsettled.has(id) || findObstacle(status, id) !== undefined) return false;
    if (isIdleJob(status, id)) return true;
    return named.length > 0 ? named.includes(id) : movesByDefault(status, top);
  };

  const movables = groupByColocation(status).flatMap((group): Movable | [] => {
    const running = group.filter(({ copies }) => copies.length > 0);
    const [leader] = running;
    if (leader === undefined || !running.every(mayMove)) return [];

    const services = running.map(({ id }) => id);
    const restartsOthers = services
      .flatMap(id => orders.get(id) ?? [])
      .some(({ dependent }) => !services.includes(findServiceId(status, dependent)));
    if (restartsOthers || !services.some(id => isSticky(status, id))) return [];

    const hosts = listHosts(leader);
    // Its move would interrupt a service that is declared with several copies.
    if (leader.kind === 'several' && hosts.length < 2) return [];
    if (!hosts.every(host => loads.has(host))) return [];

    const isAllowed = (host: string): boolean =>
      hosts.includes(host) ||
      services.every(id => places[id]?.includes(host) && !unready[id]?.includes(host));
    const sumScores = (host: string): number =>
      services
        .flatMap(id => locations.get(id) ?? [])
        .reduce((sum, { node, score }) => sum + (node.name === host ? score : 0), 0);
    const scores = new Map([...loads.keys()].filter(isAllowed).map(host => [host, sumScores(host)]));
    const weight = services.filter(id => !isJob(status, id)).length;
    return { id: leader.id, services, weight, hosts, scores };
  });
  return { loads, movables };
}
