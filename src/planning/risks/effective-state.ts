/** The stops, maintenances, moves and bans that stay in the configuration, but no longer hold for a service after a change. */

import { sectionOf } from '../../core/cib/sections.ts';
import { isAttributeSet } from '../../core/crm-language/objects.ts';
import { indexResources, listPrimitiveIds, listTies, traceDependents } from '../../core/health/ties.ts';
import { classifyId, isMoveId } from '../../core/model/command-ids.ts';
import { getTargetRole } from '../../core/report/status/resource-properties.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';
import { attribute, idOf } from '../../core/xml/element.ts';
import type { Comparison } from './comparison.ts';
import { createFinding, type Finding } from './finding.ts';

const isStopped = (service: ResourceStatus, { options }: ClusterStatus): boolean =>
  options.stopAll || getTargetRole(service) === 'Stopped';

/** Whether a state holds, wherever the service has inherited it from. A stronger state includes the next one. */
const STATES: Readonly<Record<string, typeof isStopped>> = {
  stop: isStopped,
  demotion: (service, status) => isStopped(service, status) || getTargetRole(service) === 'Unpromoted',
  maintenance: ({ flags }) => flags.maintenance,
  'unmanaged state': ({ flags }) => !flags.managed,
};

interface Release {
  readonly service: string;
  readonly state: string;
}

/** `ended` has the states that the change itself deletes or switches off. Their services get no second risk. */
export function listEscapedStates(comparison: Comparison, ended: readonly Finding[]): readonly Finding[] {
  const { before, after, objects } = comparison;
  const reported = new Set(ended.map(({ object }) => object));
  if (objects.some(change => reported.has(change.id) && change.before && isAttributeSet(change.before.kind)))
    return [];
  const covered = new Set([...reported].flatMap(id => listPrimitiveIds(before, id)));
  const changed = new Set(objects.map(({ id }) => id));
  const releases = [
    ...listLostStates(comparison),
    ...listFreedDependents(comparison),
    ...listLeftConstraints(comparison, reported),
  ];
  return [...Map.groupBy(releases, ({ service }) => service)]
    .filter(([service]) => !covered.has(service))
    .map(([service, [first]]) =>
      createFinding('ended-state', {
        // A command that starts a group on purpose has that group as its subject.
        object: listLineage(indexResources(after).get(service)).find(id => changed.has(id)) ?? service,
        message: `this ends ${first?.state}`,
      }),
    );
}

const listLineage = (resource: ResourceStatus | undefined): readonly string[] =>
  resource === undefined ? [] : [idOf(resource.xml) ?? resource.id, ...listLineage(resource.parent)];

const listServices = (status: ClusterStatus) =>
  [...indexResources(status)].filter(([, { kind }]) => kind === 'primitive');

const describeService = (status: ClusterStatus, service: ResourceStatus): string =>
  JSON.stringify([service.agentKey, [...readParameters(status, service, undefined)].sort()]);

/** A new resource with the agent and the parameters of a deleted one is the same service. */
function listLostStates({ before, after }: Comparison): readonly Release[] {
  const added = listServices(after).filter(([id]) => !indexResources(before).has(id));
  const successors = new Map(added.map(([id, service]) => [describeService(after, service), id]));
  return listServices(before).flatMap(([oldId, old]) => {
    const id = indexResources(after).has(oldId)
      ? oldId
      : (successors.get(describeService(before, old)) ?? '');
    const service = indexResources(after).get(id);
    const name = id === oldId ? id : `${oldId}, which becomes ${id}`;
    return Object.entries(STATES)
      .filter(([, holds]) => service !== undefined && holds(old, before) && !holds(service, after))
      .map(([noun]) => ({ service: id, state: `the ${noun} of ${name}` }));
  });
}

/** The stop of a resource also stops the later members of its group, and the services that constraints tie to it. */
function listFreedDependents({ before, after }: Comparison): readonly Release[] {
  const listStopped = (status: ClusterStatus) =>
    listServices(status).flatMap(([id, service]) => (isStopped(service, status) ? id : []));
  const trace = (status: ClusterStatus, ids: Iterable<string>) =>
    traceDependents(listTies(status).filter(({ kind }) => kind !== 'ticket'))([...ids]);
  const stopped = new Set(listStopped(after));
  const lasting = listStopped(before).filter(id => stopped.has(id));
  if (lasting.length === 0) return [];
  const held = trace(after, stopped);
  return [...trace(before, lasting)]
    .filter(id => !held.has(id) && indexResources(after).has(id))
    .map(service => ({ service, state: `the stop of ${service}, which depends on a stopped resource` }));
}

/** The move or ban of a group does not follow a member that leaves it. */
const listLeftConstraints = (
  { before, after }: Comparison,
  reported: ReadonlySet<string>,
): readonly Release[] =>
  (sectionOf(before.cib, 'constraints')?.children ?? []).flatMap(constraint => {
    const [id = '', resource = ''] = [idOf(constraint), attribute(constraint, 'rsc')];
    if (!isMoveId(id) || reported.has(id)) return [];
    const members = listPrimitiveIds(after, resource);
    const noun = classifyId(id) === 'ban' ? 'ban' : 'move';
    return listPrimitiveIds(before, resource)
      .filter(service => indexResources(after).has(service) && !members.includes(service))
      .map(service => ({ service, state: `a ${noun} of ${service} (${id})` }));
  });
