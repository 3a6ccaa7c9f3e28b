/** The location constraints with which a procedure holds services on nodes. Their ids begin with the prefix of the procedure. */

import { ROLL_SET } from '../../core/cib/procedure-records.ts';
import { listEntries, replaceEntries, splitIntoObjects } from '../../core/crm-language/objects.ts';
import { classifyId, DRAIN_PREFIX } from '../../core/model/command-ids.ts';
import { PROMOTION_SCORE_PREFIX } from '../../core/scheduler/model/node.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { attribute, element, idOf, walk, type XmlElement } from '../../core/xml/element.ts';
import type { Service } from './copies.ts';

/** A restore of 0.4.0 can have left its sets. */
const TEMPORARY_KINDS = ['switchover', 'drain', 'deploy', 'restore', 'delete', 'restart'] as const;

/** Whether the object exists only while a procedure or a restart runs. */
export const isTemporaryObject = (id: string): boolean =>
  id === ROLL_SET || TEMPORARY_KINDS.some(kind => classifyId(id) === kind);

interface Preference {
  readonly id: string;
  readonly node: string;
  readonly score?: string;
}

/** The preference of a primary ends if the agent withdraws the promotion score: it must never promote a replica without the data. */
export function createPreference(
  status: ClusterStatus,
  service: Service,
  { id, node, score = 'INFINITY' }: Preference,
): XmlElement {
  if (service.kind !== 'primary') return element('rsc_location', { id, rsc: service.id, node, score });
  const name = service.copies
    .map(({ resource }) => `${PROMOTION_SCORE_PREFIX}${resource}`)
    .find(candidate => status.nodeByName.get(node)?.attributes.has(candidate));
  const location = { id, rsc: service.id, role: 'Promoted' };
  if (name === undefined) return element('rsc_location', { ...location, node, score });
  return element('rsc_location', location, [
    element('rule', { id: `${id}.rule`, score }, [
      element('expression', { id: `${id}.node`, attribute: '#uname', operation: 'eq', value: node }),
      element('expression', {
        id: `${id}.score`,
        attribute: name,
        operation: 'gt',
        value: 0,
        type: 'number',
      }),
    ]),
  ]);
}

/** Holds services on their present nodes during a roll. */
export const createRollHolds = (status: ClusterStatus, services: readonly Service[]): readonly XmlElement[] =>
  services.flatMap(service =>
    service.node === undefined
      ? []
      : createPreference(status, service, { id: `${DRAIN_PREFIX}${service.id}`, node: service.node }),
  );

/** Keeps a service off its present node. An infinite stickiness or preference outweighs a preference for another node. */
export const createBan = ({ id, kind, node }: Service, prefix: string): XmlElement =>
  element('rsc_location', {
    id: `${prefix}${id}.from`,
    rsc: id,
    role: kind === 'primary' ? 'Promoted' : undefined,
    node,
    score: '-INFINITY',
  });

export const listLocations = (cib: XmlElement): readonly XmlElement[] =>
  listEntries(cib).flatMap(entry => (entry.kind === 'location' ? entry.element : []));

/** The node that a preference names. */
export const readPreferredNode = (location: XmlElement): string | undefined =>
  [...walk(location)].flatMap(part => attribute(part, 'node') ?? attribute(part, 'value') ?? [])[0];

/** Deletes the location constraints that match, and adds others. */
export function replaceLocations(
  cib: XmlElement,
  isDeleted: (id: string) => boolean,
  added: readonly XmlElement[] = [],
): XmlElement {
  const addedIds = new Set(added.map(idOf));
  const others = listEntries(cib).filter(
    entry => entry.kind !== 'location' || !(isDeleted(entry.id) || addedIds.has(entry.id)),
  );
  return replaceEntries(cib, [...others, ...added.flatMap(splitIntoObjects)]);
}
