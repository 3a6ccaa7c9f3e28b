/**
 * A deleted resource has no group and no constraints, so the cluster would stop a database and its file system at the same
 * time. The second stop then fails, and the node is fenced. So a change first stops the resources that it deletes, in the old configuration.
 * The new configuration decides which resources stop: all others are shielded meanwhile. See `core/cib/deletion-request.ts`.
 */
import { memoize } from '../../core/base/memoize.ts';
import {
  addDeletionRequest,
  createOwnerLookup,
  type DeletionRequest,
  withoutDeletionRequests,
} from '../../core/cib/deletion-request.ts';
import { md5Of } from '../../core/cib/digest.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import { listObjects } from '../../core/crm-language/objects.ts';
import { settle } from '../../core/rehearsal/settle.ts';
import { isChanging, listPlannedActions } from '../../core/rehearsal/timeline.ts';
import { hasPart } from '../../core/report/status/resource-properties.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { idOf, type XmlElement } from '../../core/xml/element.ts';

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

/** The cluster stops no resource that either configuration leaves unmanaged, and nothing depends on a running fence device. */
function selectDueStops(
  before: ClusterStatus,
  after: ClusterStatus,
  deletedIds: readonly string[],
): readonly string[] {
  if (!after.options.stopRemovedResources || after.options.maintenanceMode) return [];
  const isLeftAlone = ({ flags, activeOn }: ResourceStatus): boolean =>
    !flags.managed ||
    flags.fenceDevice ||
    activeOn.some(({ name }) => after.nodeByName.get(name)?.maintenance);
  const resources = listActive(before, deletedIds).filter(resource => !hasPart(resource, isLeftAlone));
  return [...new Set(resources.flatMap(({ xml }) => idOf(xml) ?? []))];
}

/** The actions until the cluster is at rest, each with its primitive or bundle. */
export function listActions(input: ScheduleInput, findOwner: (resource: string) => string | undefined) {
  return settle(input)
    .transitions.flatMap(transition => listPlannedActions(transition).filter(isChanging))
    .flatMap(({ resource, operation, node }) => {
      const owner = findOwner(resource);
      return owner === undefined ? [] : { owner, operation, node, text: `${owner} ${operation} ${node}` };
    });
}

const KEY_LENGTH = 6;

function createRequest(present: ScheduleInput, changed: XmlElement): DeletionRequest | undefined {
  if (sectionOf(present.cib, 'resources') === sectionOf(changed, 'resources')) return undefined;
  const deleted = listDeletedResources({ before: present.cib, after: changed });
  if (deleted.length === 0) return undefined;
  const input = { ...present, cib: withoutDeletionRequests(present.cib) };
  const result = { ...present, cib: withoutDeletionRequests(changed) };
  const status = readClusterStatus(input);
  const stopped = selectDueStops(status, readClusterStatus(result), deleted);
  if (stopped.length === 0) return undefined;
  const findOwner = createOwnerLookup(input.cib);
  const intended = new Set(listActions(result, findOwner).map(({ text }) => text));
  // A shield must not keep a service on a node that shuts down, or whose connection is deleted.
  const isLeaving = (node: string): boolean =>
    status.nodeByName.get(node)?.shutdown === true || stopped.includes(findOwner(node) ?? '');
  const key = md5Of(deleted.join()).slice(0, KEY_LENGTH);
  // Each round shields at least one more resource.
  for (const shielded: string[] = []; ;) {
    const request = { key, stopped, shielded, affected: [] };
    const actions = listActions({ ...input, cib: addDeletionRequest(input.cib, request) }, findOwner);
    const others = [...Map.groupBy(actions, ({ owner }) => owner)].filter(
      ([id]) => !stopped.includes(id) && !shielded.includes(id),
    );
    const disturbed = others.filter(
      ([, list]) => list.some(({ text }) => !intended.has(text)) && !list.some(({ node }) => isLeaving(node)),
    );
    if (disturbed.length === 0)
      return { ...request, affected: shielded.length > 0 ? others.map(([id]) => id) : [] };
    shielded.push(...disturbed.map(([id]) => id));
  }
}

const findRequests = memoize((input: ScheduleInput) =>
  memoize((changed: XmlElement) => createRequest(input, changed) ?? null),
);

/** Nothing if the change can be written at once. */
export const planStops = (input: ScheduleInput, changed: XmlElement): DeletionRequest | undefined =>
  findRequests(input)(changed) ?? undefined;
