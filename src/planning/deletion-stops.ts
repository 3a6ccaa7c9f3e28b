/**
 * A deleted resource has no group and no constraints, so the cluster would stop a database and its file system at the same
 * time. The second stop then fails, and the node is fenced. So a change first stops the resources that it deletes, in the old configuration.
 */
import { setAttributeValue } from '../core/crm-language/edit/attribute-values.ts';
import { listObjects } from '../core/crm-language/objects.ts';
import { hasPart } from '../core/report/status/resource-properties.ts';
import type { ClusterStatus, ResourceStatus } from '../core/status/cluster-status.ts';
import { idOf, type XmlElement } from '../core/xml/element.ts';

/** The members of a deleted group or clone can stay. */
const listStoppable = (cib: XmlElement) =>
  listObjects(cib).filter(({ kind }) => kind === 'primitive' || kind === 'bundle');

export function listDeletedResources({
  before,
  after,
}: Readonly<Record<'before' | 'after', XmlElement>>): readonly string[] {
  const kept = new Set(listStoppable(after).map(({ id }) => id));
  return listStoppable(before).flatMap(({ id }) => (kept.has(id) ? [] : id));
}

/** The status has a resource as stopped from the begin of its stop. */
const isActiveOrStopping = ({ activeOn, pendingNode }: ResourceStatus): boolean =>
  [...activeOn, pendingNode].some(node => node?.online);

const listActive = ({ resourceById }: ClusterStatus, ids: readonly string[]) =>
  [...resourceById.values()].filter(
    resource => ids.includes(idOf(resource.xml) ?? '') && hasPart(resource, isActiveOrStopping),
  );

export const selectActive = (status: ClusterStatus, ids: readonly string[]): readonly string[] => [
  ...new Set(listActive(status, ids).flatMap(({ xml }) => idOf(xml) ?? [])),
];

/** The cluster stops no unmanaged resource, and nothing depends on a running fence device. */
export function selectDueStops(status: ClusterStatus, deletedIds: readonly string[]): readonly string[] {
  const resources = listActive(status, status.options.stopRemovedResources ? deletedIds : []).filter(
    resource => !hasPart(resource, ({ flags }) => !flags.managed || flags.fenceDevice),
  );
  return [...new Set(resources.flatMap(({ xml }) => idOf(xml) ?? []))];
}

export const assumeStops = (cib: XmlElement, ids: readonly string[]): XmlElement =>
  listStoppable(cib)
    .filter(({ id }) => ids.includes(id))
    .reduce(
      (changed, { kind, id }) =>
        setAttributeValue(
          changed,
          { kind, object: id, set: 'meta_attributes', name: 'target-role' },
          'Stopped',
        ),
      cib,
    );
