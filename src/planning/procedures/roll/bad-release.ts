/**
 * A service fails on a host that a roll has changed. The other hosts still have the old release, and could run it. But the new release may
 * have migrated its data, which the old one could damage. So:
 *
 * 1. A service without storage or replicas in the cluster returns to an unchanged host.
 * 2. No change of the roll lets any other service start, or become the primary, on the drained host. A person decides that.
 */

import { findFamily, listPrimitives } from '../../../core/healing/services.ts';
import { listNotServing } from '../../../core/health/serving.ts';
import { indexResources, listTies } from '../../../core/health/ties.ts';
import { DRAIN_PREFIX } from '../../../core/model/command-ids.ts';
import { classifyAgent, isStorageAgent, mayBeStorage } from '../../../core/model/known-agents.ts';
import { getDisplayId } from '../../../core/report/status/resource-properties.ts';
import type { ScheduleInput } from '../../../core/scheduler/schedule.ts';
import type { ClusterStatus, ResourceStatus } from '../../../core/status/cluster-status.ts';
import { attribute, element, idOf, type XmlElement } from '../../../core/xml/element.ts';
import { formatNames } from '../../base/names.ts';
import { type Write, writeChange } from '../aftermath.ts';
import { findService, listLosses, listServices, type Service } from '../copies.ts';
import type { Decision } from '../decision.ts';
import { createPreference, listLocations, replaceLocations } from '../holds.ts';
import { findNodeOf, listNewFailures, lookAhead } from '../outlook.ts';
import { getHostName } from '../serving.ts';
import { setStandby } from '../stage.ts';

/** These constraints outlast the stop of the roll. Its next drain deletes them, and so does `--abort`. */
const KEPT_PREFIX = `${DRAIN_PREFIX}kept.`;
export const isKeptHold = (id: string): boolean => id.startsWith(KEPT_PREFIX);

const listKeptHolds = (cib: XmlElement): readonly XmlElement[] =>
  listLocations(cib).filter(location => isKeptHold(idOf(location) ?? ''));

const formatBanId = (service: string): string => `${KEPT_PREFIX}${service}.off`;

/** The services that lack instances because of these constraints. */
export const listBannedServices = (cib: XmlElement): readonly string[] =>
  listKeptHolds(cib)
    .filter(hold => attribute(hold, 'score') === '-INFINITY' && attribute(hold, 'role') === undefined)
    .flatMap(hold => attribute(hold, 'rsc') ?? []);

export const hasDataBans = (cib: XmlElement): boolean =>
  listKeptHolds(cib).some(hold => idOf(hold) === formatBanId(attribute(hold, 'rsc') ?? ''));

export interface Rollout {
  readonly status: ClusterStatus;
  /** The hosts on which the command has run. */
  readonly changedNodes: readonly string[];
  /** The node whose turn it is, if it still has the old release. */
  readonly oldNode: string | undefined;
  readonly knownFailures: readonly string[];
}

function isStorage(status: ClusterStatus, part: ResourceStatus): boolean {
  if (part.agent === undefined) return false;
  if (isStorageAgent(part.agent)) return true;
  // The agent of a vendor is either the application itself, or a disk on which one depends.
  if (!mayBeStorage(part.agent)) return false;
  return listTies(status).some(({ required, dependent }) => {
    const agent = indexResources(status).get(dependent)?.agent;
    return required === getDisplayId(part) && agent !== undefined && classifyAgent(agent) !== 'address';
  });
}

export const hasPrimary = ({ clone, bundle }: ResourceStatus): boolean =>
  ((clone ?? bundle)?.promotedMax ?? 0) > 0;

export const holdsData = (status: ClusterStatus, top: ResourceStatus): boolean =>
  hasPrimary(top) || listPrimitives(top).some(part => isStorage(status, part));

/** The services with data, and those that a constraint connects to them: an application also migrates the tables of its database. */
export function listServicesWithData(status: ClusterStatus): readonly Service[] {
  const families = new Set(
    status.resources.filter(top => holdsData(status, top)).map(({ id }) => findFamily(status, id)),
  );
  return listServices(status).filter(({ id }) => families.has(findFamily(status, id)));
}

function listFailedServices({ status, changedNodes, knownFailures }: Rollout): readonly string[] {
  const failures = [
    ...listNewFailures(status, knownFailures),
    ...listNotServing(status).map(({ id, node }) => ({ resource: id, node })),
  ].filter(({ node }) => changedNodes.includes(getHostName(node)));
  return [...new Set(failures.flatMap(({ resource }) => findService(status, resource)?.id ?? []))];
}

/** They take the place of the standby of the old node, if that ends. Its replicas may run. */
export function createDataBans({ status, changedNodes, oldNode }: Rollout): readonly XmlElement[] {
  if (oldNode === undefined || changedNodes.length === 0) return [];
  return (
    listServicesWithData(status)
      // A service that has not left the node has not met the new release, and a ban would stop it.
      .filter(({ node }) => node !== oldNode)
      .map(({ id, kind }) =>
        element('rsc_location', {
          id: formatBanId(id),
          rsc: id,
          role: kind === 'primary' ? 'Promoted' : undefined,
          node: oldNode,
          score: '-INFINITY',
        }),
      )
  );
}

/** Gives one failed service back. The cluster alone would keep restarting it on the changed host. */
export function returnService(
  input: ScheduleInput,
  rollout: Rollout,
  { mayEndStandby }: { readonly mayEndStandby: boolean },
): Decision<Write> | undefined {
  const { status, oldNode } = rollout;
  const state = status.nodeByName.get(oldNode ?? '');
  if (!state?.online || (state.standby && !mayEndStandby)) return undefined;
  const failed = listFailedServices(rollout);
  const withData = listServicesWithData(status).map(({ id }) => id);
  const online = state.standby
    ? replaceLocations(setStandby(input.cib, state.name, undefined), () => false, createDataBans(rollout))
    : input.cib;
  for (const service of listServices(status)) {
    if (!failed.includes(service.id) || withData.includes(service.id)) continue;
    const cib = rehearseReturn(input, rollout, { service, node: state.name, online });
    const text = `give ${service.id} back to ${state.name}${state.standby ? ', and end its standby' : ''}`;
    const write = cib && writeChange(input, cib, text);
    if (write !== undefined) return write;
  }
  return undefined;
}

interface Return {
  readonly service: Service;
  readonly node: string;
  /** The CIB without the standby of the node. */
  readonly online: XmlElement;
}

/** Nothing if the service needs no help, or cannot return without a loss. */
function rehearseReturn(
  input: ScheduleInput,
  { status, changedNodes }: Rollout,
  { service, node, online }: Return,
): XmlElement | undefined {
  const unaided = lookAhead(input, input.cib).services;
  const copies = unaided.find(({ id }) => id === service.id)?.copies ?? [];
  // After a failed start, the cluster chooses an unchanged host by itself; or the service is down, and the aftermath ends the standby.
  if (copies.length === 0 || copies.some(copy => !changedNodes.includes(copy.node))) return undefined;
  if (service.kind !== 'single') return online;
  const id = `${KEPT_PREFIX}${service.id}`;
  const preference = createPreference(status, service, { id, node });
  // An infinite stickiness, or the constraint of a move, weighs as much as the preference.
  const bans = changedNodes.map((name, i) =>
    createPreference(status, service, { id: `${id}.${i}`, node: name, score: '-INFINITY' }),
  );
  return [[preference], [preference, ...bans]]
    .map(holds => replaceLocations(online, () => false, holds))
    .find(cib => {
      const { services } = lookAhead(input, cib);
      return findNodeOf(services, service.id) === node && listLosses(unaided, services).length === 0;
    });
}

/** The last lines of the roll. `downServices` may have failed before this process began. */
export function describeRollout(rollout: Rollout, downServices: readonly string[]): readonly string[] {
  const { status, changedNodes } = rollout;
  if (changedNodes.length === 0) return [];
  const failed = listFailedServices(rollout);
  // A service that has only failed its check has no failure, and its note has ended with its return.
  const cleanups = failed
    .filter(id => status.failures.some(({ resource }) => findService(status, resource)?.id === id))
    .map(id => `crm resource cleanup ${id}`)
    .join('; ');
  const hasReturned = listKeptHolds(status.cib).some(hold => attribute(hold, 'score') === 'INFINITY');
  const holds = listKeptHolds(status.cib).map(hold => {
    const subject = `${attribute(hold, 'role') ? 'the primary of ' : ''}${attribute(hold, 'rsc')}`;
    return `${subject} ${attribute(hold, 'score') === 'INFINITY' ? 'on' : 'off'} ${attribute(hold, 'node')}`;
  });
  return [
    ...listServicesWithData(status)
      .filter(({ id }) => failed.includes(id) || downServices.includes(id))
      .flatMap(service => describeWithheld(rollout, service) ?? []),
    ...(failed.length === 0 && !hasReturned
      ? []
      : [
          `the roll has changed ${formatNames(changedNodes)}. Repair that before you continue${cleanups && `, and run "${cleanups}"`}`,
        ]),
    ...(holds.length === 0
      ? []
      : [`until the roll continues or is given up, its constraints keep ${formatNames(holds)}`]),
  ];
}

function describeWithheld({ status, changedNodes, oldNode }: Rollout, service: Service): string | undefined {
  const { id, kind, node } = service;
  const state = status.nodeByName.get(oldNode ?? '');
  if (state === undefined || (node !== undefined && !changedNodes.includes(node))) return undefined;
  const bans = listKeptHolds(status.cib)
    .filter(hold => findFamily(status, attribute(hold, 'rsc') ?? '') === findFamily(status, id))
    .map(idOf);
  // Nothing keeps it from that node, so the cluster may move it there.
  if (!state.standby && bans.length === 0) return undefined;
  const opening = [
    ...(state.standby ? [`crm node online ${oldNode}`] : []),
    ...(bans.length > 0 ? [`crm configure delete ${bans.join(' ')}`] : []),
  ];
  // A switchover would stop at the next failure. A primary is left to it, because only it checks that the replica has the data.
  const commands =
    kind === 'single'
      ? [`crm resource move ${id} ${oldNode}`, ...opening, 'crm_resource --wait', `crm resource clear ${id}`]
      : [...opening, ...(node === undefined ? [] : [`crm resource switchover ${id} ${oldNode}`])];
  return `${id} is not given back to ${oldNode}, because a new release may have migrated its data. If the old one can read them, run "${commands.join('; ')}"`;
}
