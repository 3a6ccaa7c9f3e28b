/** The location constraints of a deployment. They change in the same write as its progress, so they are right after a kill at any moment. */

import { formatDeployHoldPrefix } from '../../../core/model/command-ids.ts';
import type { ScheduleInput } from '../../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../../core/status/cluster-status.ts';
import { attribute, element, idOf, type XmlElement } from '../../../core/xml/element.ts';
import { listLocations, replaceLocations } from '../holds.ts';
import { listPossibleHosts, type Subject } from './subject.ts';

/** It outweighs the check of the recipe (1000) and a usual preference, but not the watch of the cable (10000). */
const SERVING_HOST_SCORE = 5000;

export const replaceHolds = (cib: XmlElement, service: string, holds: readonly XmlElement[]): XmlElement =>
  replaceLocations(cib, id => id.startsWith(formatDeployHoldPrefix(service)), holds);

export const listHolds = (cib: XmlElement, service: string): readonly XmlElement[] =>
  listLocations(cib).filter(location => idOf(location)?.startsWith(formatDeployHoldPrefix(service)));

/** The place of a service with one copy, or the places of its copies. */
export interface Placement {
  readonly banned: readonly string[];
  readonly preferred?: string | undefined;
  /** The service prefers these to all other hosts, on which it still runs if it must. */
  readonly favoured?: readonly string[] | undefined;
  /** The copies on these hosts stay there while they can. */
  readonly kept?: readonly string[];
}

export function readPlacement(cib: XmlElement, service: string): Placement {
  const holds = listHolds(cib, service);
  const listNodes = (kind: RegExp): readonly string[] =>
    holds.flatMap(hold => (kind.test(idOf(hold) ?? '') && attribute(hold, 'node')) || []);
  return {
    banned: listNodes(/-off-\d+$/),
    preferred: listNodes(/-on$/)[0],
    favoured: listNodes(/-on-\d+$/),
    kept: listNodes(/-keep-\d+$/),
  };
}

export function place(
  cib: XmlElement,
  service: string,
  { banned, preferred, favoured = [], kept = [] }: Placement,
): XmlElement {
  const createHold = (kind: string, node: string, score: string): XmlElement =>
    element('rsc_location', { id: `${formatDeployHoldPrefix(service)}${kind}`, rsc: service, node, score });

  return replaceHolds(cib, service, [
    ...[...new Set(banned)].map((node, i) => createHold(`off-${i + 1}`, node, '-INFINITY')),
    ...(preferred === undefined ? [] : [createHold('on', preferred, 'INFINITY')]),
    ...favoured.map((node, i) => createHold(`on-${i + 1}`, node, `${SERVING_HOST_SCORE}`)),
    ...kept.map((node, i) => createHold(`keep-${i + 1}`, node, 'INFINITY')),
  ]);
}

/** The node attribute that is 1 where the copy serves. */
const findCheckAttribute = ({ primitives }: Subject): string | undefined =>
  primitives.flatMap(({ meta }) => meta.get('check-attribute') ?? [])[0];

export function servesOn(status: ClusterStatus, subject: Subject, node: string): boolean {
  const name = findCheckAttribute(subject);
  return name === undefined
    ? subject.primitives.some(({ activeOn }) => activeOn.some(host => host.name === node))
    : status.nodeByName.get(node)?.attributes.get(name) === '1';
}

/**
 * Lets the addresses of a stateless service prefer each other host while that serves. A ban would take the service down if the other
 * hosts failed meanwhile, also long after a kill of the command.
 */
export function avoidHosts(input: ScheduleInput, subject: Subject, avoided: readonly string[]): XmlElement {
  const name = findCheckAttribute(subject);
  // A positive score is also the permission that a cluster with symmetric-cluster=false requires.
  const preferences = (avoided.length === 0 ? [] : subject.addresses).flatMap(address =>
    listPossibleHosts(input, address)
      .filter(node => !avoided.includes(node))
      .map(node => ({ address, node })),
  );

  const holds = preferences.map(({ address, node }, i) => {
    const id = `${formatDeployHoldPrefix(subject.id)}on-${i + 1}`;
    const equals = (part: string, key: string, value: string): XmlElement =>
      element('expression', { id: `${id}.${part}`, attribute: key, operation: 'eq', value });
    return element('rsc_location', { id, rsc: address }, [
      element('rule', { id: `${id}.rule`, score: SERVING_HOST_SCORE }, [
        equals('node', '#uname', node),
        ...(name === undefined ? [] : [equals('serves', name, '1')]),
      ]),
    ]);
  });
  return replaceHolds(input.cib, subject.id, holds);
}
