/**
 * Resolves the name in a command, for the shell and the API. The id of a service means all its own parts, and the id of a part means
 * that part alone.
 */

import { listResolved } from '../../core/cib/constraint-subjects.ts';
import { readHealingNotes } from '../../core/cib/healing-notes.ts';
import { findResourcePart } from '../../core/cib/resource-index.ts';
import { acceptsRequest, isOpenRetry } from '../../core/cib/retry-note.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import { findServiceParts, listOwnParts, listWatchAttributes } from '../../core/cib/service-parts.ts';
import { listPrimitiveIds, listTies, traceDependents } from '../../core/health/ties.ts';
import { isTrue } from '../../core/model/boolean.ts';
import { isMoveId } from '../../core/model/command-ids.ts';
import { isSameNodeName } from '../../core/model/names.ts';
import { getActiveNodes } from '../../core/report/status/resource-properties.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { attribute, idOf, walk, type XmlElement } from '../../core/xml/element.ts';
import type { Step } from './steps.ts';

/** The subject must be a resource. The verbs `maintenance` and `ready` then begin and end its maintenance. */
export function findServiceSteps(input: ScheduleInput, step: Step): readonly Step[] {
  const { cib } = input;
  const { verb, subject } = step;
  if (findServiceParts(cib, subject)?.id !== subject) return [step];

  const parts = listOwnParts(cib, subject);
  const repeatFor = (ids: readonly string[]): readonly Step[] => ids.map(id => ({ ...step, subject: id }));
  switch (verb) {
    case 'start':
    case 'promote':
      return [step, ...listReleases(cib, parts, 'start')];
    case 'manage':
    case 'ready':
      return [step, ...listReleases(cib, parts, verb)];
    case 'unmanage':
    case 'maintenance':
    case 'cleanup':
    case 'refresh':
      return repeatFor([subject, ...parts]);
    case 'clear':
      return repeatFor([...new Set([subject, ...listMovedParts(cib, [subject, ...parts])])]);
    case 'retry':
      return repeatFor(listRetriedParts(cib, [subject, ...parts]) ?? [subject]);
    case 'move':
      return repeatFor((parts.length > 0 && listMoveSubjects(readClusterStatus(input), step)) || [subject]);
    // The constraints take an address or a gate along in a stop, a demotion, a restart and a ban. With a `target-role` of its own, it
    // would stay stopped after `pcs resource enable`.
    default:
      return [step];
  }
}

/** The meta attribute that each of these verbs ends, and its values that hold a resource back. */
const HOLDS = {
  start: { name: 'target-role', isOn: (value: string) => value.toLowerCase() === 'stopped' },
  manage: { name: 'is-managed', isOn: (value: string) => !isTrue(value) },
  ready: { name: 'maintenance', isOn: isTrue },
} as const;

/** A part that nothing holds back gets no attribute. */
function listReleases(cib: XmlElement, parts: readonly string[], verb: keyof typeof HOLDS): readonly Step[] {
  const { name, isOn } = HOLDS[verb];
  const isHold = (pair: XmlElement): boolean =>
    attribute(pair, 'name') === name && isOn(attribute(pair, 'value') ?? '');
  const listElements = (id: string | undefined): readonly XmlElement[] => {
    const xml = findResourcePart(cib, id)?.xml;
    return xml === undefined ? [] : listResolved(cib, xml);
  };

  const defaults = sectionOf(cib, 'rsc_defaults');
  const isDefault = defaults !== undefined && listResolved(cib, defaults).some(isHold);
  const isHeld = (id: string): boolean =>
    listElements(id).some(xml => isHold(xml) || listElements(attribute(xml, 'template')).some(isHold));
  return parts.filter(id => isDefault || isHeld(id)).map(id => ({ verb, subject: id }));
}

/** The resources and members with the constraint of a move or a ban. That of a watch stays: it marks a node outside the watched network. */
function listMovedParts(cib: XmlElement, tops: readonly string[]): readonly string[] {
  const ids = tops
    .flatMap(id => findResourcePart(cib, id)?.top ?? [])
    .filter((top, i) => i === 0 || listWatchAttributes(cib, top).length === 0)
    .flatMap(top => [...walk(top)].flatMap(xml => idOf(xml) ?? []));
  const moved = (sectionOf(cib, 'constraints')?.children ?? [])
    .filter(xml => xml.name === 'rsc_location' && isMoveId(idOf(xml) ?? ''))
    .map(xml => attribute(xml, 'rsc'));
  return ids.filter(id => moved.includes(id));
}

/** The parts that wait for an attempt. Without any, one whose outage explains the refusal. */
function listRetriedParts(cib: XmlElement, tops: readonly string[]): readonly string[] | undefined {
  const outages = readHealingNotes(cib)
    .retries.filter(isOpenRetry)
    .filter(({ id }) => tops.includes(id));
  const waiting = outages.filter(acceptsRequest);
  if (outages.length === 0) return undefined;
  return (waiting.length > 0 ? waiting : outages.slice(0, 1)).map(({ id }) => id);
}

/** Nothing if the service itself moves. */
function listMoveSubjects(
  status: ClusterStatus,
  { subject, node, role }: Step,
): readonly string[] | undefined {
  const addresses = role === undefined ? listMovedAddresses(status, subject) : [];
  if (addresses.length === 0) return undefined;

  // The shell refuses the move of an address to its present node. That must not keep a second address away.
  const elsewhere = addresses.filter(
    address => node === undefined || !getActiveNodes(address).some(({ name }) => isSameNodeName(name, node)),
  );
  return (elsewhere.length > 0 ? elsewhere : addresses).map(({ id }) => id);
}

/**
 * A clone without a single primary serves on all nodes, so only its own addresses have a place. One that follows another is left out.
 * Empty for any other service.
 */
export function listMovedAddresses(status: ClusterStatus, id: string): readonly ResourceStatus[] {
  const { clone, bundle } = status.resourceById.get(id) ?? {};
  // With one node, `clone-max` is 1 by default.
  const runsOnAll = clone !== undefined && clone.max >= status.nodes.length;
  const runsOnSeveral = runsOnAll || (clone?.max ?? bundle?.replicas.length ?? 1) > 1;
  if (!runsOnSeveral || (clone ?? bundle)?.promotedMax === 1) return [];

  const own = listOwnParts(status.cib, id);
  const addresses = (findServiceParts(status.cib, id)?.addresses ?? [])
    .filter(address => own.includes(address))
    .flatMap(address => status.resourceById.get(address) ?? [])
    .filter(({ kind }) => kind !== 'clone');

  const traceFollowers = traceDependents(listTies(status).filter(({ kind }) => kind === 'colocation'));
  const follows = (address: ResourceStatus, leader: ResourceStatus): boolean => {
    const followers = traceFollowers(listPrimitiveIds(status, leader.id));
    return listPrimitiveIds(status, address.id).some(member => followers.has(member));
  };
  // Of two addresses that follow each other, the first one leads.
  return addresses.filter((address, i) =>
    addresses.every((other, j) => i === j || !follows(address, other) || (i < j && follows(other, address))),
  );
}
