/** The service of a deployment, and the hosts that need its release. */

import { type Failure, failWith } from '../../../core/base/failure.ts';
import { milliseconds } from '../../../core/base/time.ts';
import { listRestartRequests } from '../../../core/cib/restart-request.ts';
import { findServiceParts, isCompanion } from '../../../core/cib/service-parts.ts';
import { listPrimitives } from '../../../core/healing/services.ts';
import { findBarredPrimitives } from '../../../core/health/barred-primitives.ts';
import { listHostNodes } from '../../../core/health/node-checks.ts';
import { listPrimitiveIds } from '../../../core/health/ties.ts';
import { readTimeout } from '../../../core/health/timing.ts';
import { isCommandId } from '../../../core/model/command-ids.ts';
import { isChanging, listPlannedActions } from '../../../core/rehearsal/timeline.ts';
import type { ScheduleInput } from '../../../core/scheduler/schedule.ts';
import type { ClusterStatus, ResourceStatus } from '../../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../../core/status/read-cluster-status.ts';
import { ENDING_OPERATIONS } from '../../../core/transition/actions.ts';
import { attribute, child, idOf, walk, type XmlElement } from '../../../core/xml/element.ts';
import { formatNames } from '../../base/names.ts';
import { findService } from '../copies.ts';
import { listLocations, replaceLocations } from '../holds.ts';
import { isIdleJob } from '../idle-jobs.ts';
import { lookAhead } from '../outlook.ts';
import { listFollowers, touchesData } from './neighbours.ts';
import { hasOverlap } from './overlap-set.ts';

export interface Subject {
  /** Its main resource. */
  readonly id: string;
  /**
   * `stateless` has a copy on each host, and its addresses choose among them. `single` has one copy. `copies` is any other anonymous
   * clone: a load balancer or a queue gives work to all its copies.
   */
  readonly kind: 'stateless' | 'single' | 'copies';
  /** The addresses outside the main resource. */
  readonly addresses: readonly string[];
  /** A new release may migrate data that the old one could then damage. */
  readonly hasData: boolean;
  readonly primitives: readonly ResourceStatus[];
  /** The services that need this one, and whose interruption the user has allowed. */
  readonly followers: readonly string[];
}

/** `name` can be any part of the service. */
export function readSubject(
  status: ClusterStatus,
  name: string,
  { mayInterrupt = false }: { readonly mayInterrupt?: boolean | undefined } = {},
): Subject | Failure {
  const parts = findServiceParts(status.cib, name);
  const service = parts && findService(status, parts.id);
  const top = status.resourceById.get(service?.id ?? '');
  if (parts === undefined || service === undefined || top === undefined)
    return failWith(`there is no service ${name}`);

  const { id, addresses } = parts;
  if (top.bundle !== undefined) return failWith(`${id} is a bundle; give it a new image instead`);
  if ((top.clone?.promotedMax ?? 0) > 0)
    return failWith(
      `${id} has a primary and replicas; "crm cluster roll" changes their hosts in a safe order`,
    );

  const kind = service.kind === 'single' ? 'single' : classifyClone(status, top, addresses);
  const hasData = kind === 'single' && touchesData(status, top);
  const followers = mayInterrupt ? listFollowers(status, id) : [];
  return { id, kind, addresses, hasData, primitives: listPrimitives(top), followers };
}

function classifyClone(
  status: ClusterStatus,
  top: ResourceStatus,
  addresses: readonly string[],
): Subject['kind'] {
  // No further copy can stand in for an instance with an identity.
  if (top.flags.unique) return 'stateless';
  if (addresses.length === 0 || hasOverlap(status.cib, top.id)) return 'copies';

  const count = top.clone?.max ?? 0;
  const hasSpare =
    count < listHostNodes(status).length &&
    count < listPossibleHosts({ cib: status.cib, now: status.now }, top.id).length;
  return hasSpare ? 'copies' : 'stateless';
}

/**
 * The hosts on which the service could run some day. A standby, a failure, a ban by a command and a lost connection end by themselves, and
 * such a host would then start the old release.
 */
export function listPossibleHosts(input: ScheduleInput, id: string): readonly string[] {
  const transient = new Set(
    readClusterStatus(input)
      .nodes.flatMap(({ nodeState }) => (nodeState && child(nodeState, 'transient_attributes')) ?? [])
      .flatMap(set => [...walk(set)].flatMap(pair => attribute(pair, 'name') ?? [])),
  );
  const passing = listLocations(input.cib)
    .filter(location => [...walk(location)].some(part => transient.has(attribute(part, 'attribute') ?? '')))
    .map(idOf);
  const cib = replaceLocations(input.cib, other => isCommandId(other) || passing.includes(other));

  const status = readClusterStatus({ ...input, cib });
  const members = listPrimitiveIds(status, id);
  const isActive = (node: string): boolean =>
    findService(status, id)?.copies.some(copy => copy.node === node) === true;
  return listHostNodes(status)
    .filter(
      node => isActive(node.name) || members.some(part => !findBarredPrimitives(status).get(node)?.has(part)),
    )
    .map(({ name }) => name);
}

export function isAbsent({ nodeByName }: ClusterStatus, node: string): boolean {
  const { online, pending, shutdown } = nodeByName.get(node) ?? {};
  return !online || pending === true || shutdown === true;
}

/** Whether the resource belongs to the service, or is one of its addresses. */
export function isPartOf({ cib }: Pick<ClusterStatus, 'cib'>, subject: Subject, resource: string): boolean {
  const owner = findServiceParts(cib, resource)?.id ?? '';
  return !isCompanion(cib, resource) && (owner === subject.id || subject.addresses.includes(owner));
}

/** Until the service has stopped, the request for a restart looks like the stop by an administrator. */
export const isRestarting = ({ cib }: ClusterStatus, id: string): boolean =>
  listRestartRequests(cib).some(({ resource }) => resource === id);

/** The nodes that have an address of a stateless service. */
export const listHolders = (status: ClusterStatus, { addresses }: Subject): readonly string[] =>
  addresses.flatMap(id => findService(status, id)?.copies ?? []).map(({ node }) => node);

/** The time that the check of the service allows for its first answer. */
export const getStartTimeout = (status: ClusterStatus, { primitives }: Subject): number =>
  Math.max(
    ...primitives.map(part => readTimeout(status, part, { operation: 'start', interval: milliseconds(0) })),
  );

/** A deployment leaves all other services alone, except the allowed followers and idle jobs. Returns why this change of the CIB would not. */
export function findDisturbance(
  input: ScheduleInput,
  subject: Subject,
  changed: XmlElement,
): string | undefined {
  const status = readClusterStatus(input);
  const listAffected = (cib: XmlElement): readonly string[] =>
    lookAhead(input, cib)
      .transitions.flatMap(transition => listPlannedActions(transition))
      .filter(action => isChanging(action) && ENDING_OPERATIONS.includes(action.operation))
      .filter(({ resource }) => !isPartOf(input, subject, resource) && !isCompanion(cib, resource))
      .filter(({ resource }) => !isIdleJob(status, resource))
      .flatMap(({ resource }) => findServiceParts(cib, resource)?.id ?? []);

  const anyway = listAffected(input.cib);
  const accepted = [...anyway, ...subject.followers];
  const others = [...new Set(listAffected(changed))].filter(id => !accepted.includes(id));
  if (others.length === 0) return undefined;

  const followers = listFollowers(status, subject.id);
  const remedy = others.every(id => followers.includes(id)) ? '--allow interruption' : '"crm cluster roll"';
  return `the deployment of ${subject.id} would also interrupt ${formatNames(others)}; ${remedy} accepts that`;
}
