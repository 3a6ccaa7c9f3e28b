/**
 * The configuration without a service. `deletion-stops.ts` stops its parts in their order before the write.
 *
 * 1. Only its own parts are deleted, with the constraints that name them. An address or a companion that anything else names stays.
 * 2. No other resource loses one that it needs, and none is stopped, moved or restarted.
 * 3. Nothing of it keeps running.
 */

import { type Failure, failWith, failWithAny } from '../../core/base/failure.ts';
import { formatList } from '../../core/base/text.ts';
import { listConstrainedTops, listReadAttributes, listResolved } from '../../core/cib/constraint-subjects.ts';
import { createOwnerLookup } from '../../core/cib/deletion-request.ts';
import { findResourcePart } from '../../core/cib/resource-index.ts';
import { findServiceParts, isCompanion, listWatchAttributes } from '../../core/cib/service-parts.ts';
import { listIds } from '../../core/crm-language/assign-ids.ts';
import { removeObjects } from '../../core/crm-language/edit/remove-objects.ts';
import { type CrmObject, getObjectKey, isResource, listObjects } from '../../core/crm-language/objects.ts';
import { listReferences } from '../../core/crm-language/references.ts';
import { listLeaves } from '../../core/health/copies.ts';
import { getPrimitiveId, listTies } from '../../core/health/ties.ts';
import { isMoveId } from '../../core/model/command-ids.ts';
import { mayBeUnit } from '../../core/model/known-agents.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { ENDING_OPERATIONS } from '../../core/transition/actions.ts';
import { attribute, idOf, walk, type XmlElement } from '../../core/xml/element.ts';
import { readApplyRecord } from '../apply/record.ts';
import { listActions, listDeletedResources, planStops } from '../base/deletion-stops.ts';
import { listClientServices } from '../services/service-list.ts';
import { describePlainDatabase } from './plain-database.ts';

export interface Removal {
  readonly cib: XmlElement;
  /** The ids of all deleted objects. */
  readonly deleted: readonly string[];
  /** The parts that stay, and an `apply` that would bring the service back. */
  readonly warnings: readonly string[];
  /** What stays on the hosts, and an `apply` that would not. */
  readonly notes: readonly string[];
}

/** The ids of top-level resources. */
interface Scope {
  readonly main: string;
  /** Its addresses and companions. */
  readonly others: readonly string[];
}

/** `id` names a service, or a companion alone. */
export function planRemoval(input: ScheduleInput, id: string): Removal | Failure {
  const { cib } = input;
  const status = readClusterStatus(input);
  const scope = findScope(status, id);
  if ('message' in scope) return scope;

  const keepers = findKeepers(cib, scope);
  const tops = [id, ...scope.others.filter(other => !keepers.has(other))];
  const resources = listObjects(cib).filter(
    object => isResource(object.kind) && tops.includes(findTopId(cib, object.id)),
  );
  const deadAttributes = listDeadAttributes(cib, tops);
  const rules = listIdleRules(cib, scope, deadAttributes);
  const after = removeObjects(
    cib,
    [...resources, ...rules].map(object => object.id),
  ).cib;

  const obstacles = [
    ...listDependents(status, scope),
    ...listReaders(after, resources, deadAttributes),
    ...listUnstopped(input, status, { tops, after }),
  ];
  // The plan of a configuration with a broken reference means nothing.
  const reasons = obstacles.length > 0 ? obstacles : listDisturbed(input, after, id);
  const refusal = failWithAny([...new Set(reasons)].map(reason => `${id} cannot be removed: ${reason}`));
  if (refusal !== undefined) return refusal;

  const remaining = new Set(listObjects(after).map(getObjectKey));
  const deleted = listObjects(cib)
    .map(getObjectKey)
    .filter(key => !remaining.has(key));
  const record = readApplyRecord(cib);
  const isInFile = deleted.some(key => record.has(key));
  const warnings = [...keepers].map(([part, keeper]) => `${part} stays, because ${keeper} uses it`);
  const notes = [describeHosts(status, tops), ...describePlainDatabase(status, id)];
  if (isInFile)
    warnings.push(
      `the file of the last "crm apply" has ${id}: take it out there, or the next "crm apply" brings it back`,
    );
  else if (record.size > 0)
    notes.push(`the file of the last "crm apply" does not have ${id}, so it will not bring it back`);
  return { cib: after, deleted, warnings, notes };
}

const findTop = (cib: XmlElement, id: string): XmlElement | undefined => findResourcePart(cib, id)?.top;

function findTopId(cib: XmlElement, id: string): string {
  const top = findTop(cib, id);
  return (top && idOf(top)) ?? '';
}

function findScope(status: ClusterStatus, id: string): Scope | Failure {
  const { cib } = status;
  const service = listClientServices(status).find(other => other.id === id);
  if (service !== undefined) return { main: id, others: [...service.addresses, ...service.companions] };
  if (isCompanion(cib, id) && findTopId(cib, id) === id) return { main: id, others: [] };

  // The name of one member must not take the whole service away.
  const whole = isCompanion(cib, id) ? findTopId(cib, id) : findServiceParts(cib, id)?.id;
  if (whole === undefined) return failWith(`there is no service ${id}; "crm service list" shows all`);
  const deletion = `"crm configure delete ${id}" deletes it`;
  return failWith(
    whole === id
      ? `${id} is no service; ${deletion}`
      : `${id} is only a part of ${whole}. "crm service remove ${whole}" removes the whole, and ${deletion} alone`,
  );
}

/** An access rule names an element by its attribute `reference`. */
const listNamedIds = (cib: XmlElement, element: XmlElement): readonly string[] => [
  ...listReferences(element),
  ...listResolved(cib, element).flatMap(part => attribute(part, 'reference') ?? []),
];

/** The ids of the top-level resources that an object is a part of, or to which it applies. */
function listSubjects(cib: XmlElement, { kind, id, element }: CrmObject): readonly string[] {
  if (isResource(kind)) return [findTopId(cib, id)];
  if (kind === 'tag') return listReferences(element).map(member => findTopId(cib, member));
  return listConstrainedTops(cib, element).map(top => idOf(top) ?? '');
}

/** The node attributes that the watches and the URL checks of a top-level resource write. */
function listWrittenAttributes(cib: XmlElement, id: string): readonly string[] {
  const top = findTop(cib, id);
  if (top === undefined) return [];
  const ofChecks = [...walk(top)].filter(pair => attribute(pair, 'name') === 'check-attribute');
  return [...listWatchAttributes(cib, top), ...ofChecks.flatMap(pair => attribute(pair, 'value') ?? [])];
}

/** For each address and companion that stays, the id of an object that names it, by its id or by a node attribute. */
function findKeepers(cib: XmlElement, { main, others }: Scope): ReadonlyMap<string, string> {
  const objects = listObjects(cib).map(object => ({
    id: object.id,
    subjects: listSubjects(cib, object),
    named: listNamedIds(cib, object.element).map(id => findTopId(cib, id)),
    attributes: listReadAttributes(cib, object.element),
  }));

  // An address that stays keeps its own watch, so each round can keep a further part.
  const keepers = new Map<string, string>();
  for (let count = -1; count < keepers.size;) {
    count = keepers.size;
    const leaving = [main, ...others.filter(part => !keepers.has(part))];
    const foreign = objects.filter(
      ({ subjects }) => subjects.length === 0 || subjects.some(subject => !leaving.includes(subject)),
    );
    for (const part of leaving.slice(1)) {
      const written = listWrittenAttributes(cib, part);
      const keeper = foreign.find(
        ({ subjects, named, attributes }) =>
          [...subjects, ...named].includes(part) || attributes.some(name => written.includes(name)),
      );
      if (keeper !== undefined) keepers.set(part, keeper.id);
    }
  }
  return keepers;
}

/** The node attributes that nothing writes after the removal. */
function listDeadAttributes(cib: XmlElement, tops: readonly string[]): readonly string[] {
  const staying = listObjects(cib).filter(({ id }) => findTopId(cib, id) === id && !tops.includes(id));
  const living = staying.flatMap(({ id }) => listWrittenAttributes(cib, id));
  return tops.flatMap(id => listWrittenAttributes(cib, id)).filter(name => !living.includes(name));
}

/** The location constraints that only follow a removed watch or check. Left behind, the rule of a gateway would stop its service. */
function listIdleRules(
  cib: XmlElement,
  { main, others }: Scope,
  dead: readonly string[],
): readonly CrmObject[] {
  return listObjects(cib).filter(object => {
    const attributes = object.kind === 'location' ? listReadAttributes(cib, object.element) : [];
    if (attributes.length === 0 || !attributes.every(name => dead.includes(name))) return false;
    return (
      isCompanion(cib, main) || listSubjects(cib, object).every(id => id === main || others.includes(id))
    );
  });
}

/** No plan shows this harm: without its constraints, an application keeps running, or even starts, without its database. */
function listDependents(status: ClusterStatus, { main, others }: Scope): readonly string[] {
  const { cib } = status;
  return listTies(status).flatMap(({ kind, source, dependent, required }) => {
    if (kind === 'ticket' || findTopId(cib, getPrimitiveId(required)) !== main) return [];
    const user = findTopId(cib, getPrimitiveId(dependent));
    if (user === main || others.includes(user) || isCompanion(cib, user)) return [];
    return `${user} needs it. First remove ${user}, or delete the constraint ${idOf(source)}`;
  });
}

/** The remaining objects that still refer to a deleted element, or read an attribute that ends. */
function listReaders(
  after: XmlElement,
  resources: readonly CrmObject[],
  dead: readonly string[],
): readonly string[] {
  const deletedIds = new Set(resources.flatMap(({ element }) => listIds(element)));
  return listObjects(after).flatMap(({ id, element }) => {
    const used =
      listNamedIds(after, element).find(named => deletedIds.has(named)) ??
      // The condition of a move holds without its attribute.
      listReadAttributes(after, element).find(name => dead.includes(name) && !isMoveId(id));
    return used === undefined ? [] : `${id} refers to ${used}. First change or delete ${id}`;
  });
}

/** A deleted resource is in no status, so nobody would notice that it still serves. */
function listUnstopped(
  input: ScheduleInput,
  status: ClusterStatus,
  { tops, after }: { readonly tops: readonly string[]; readonly after: XmlElement },
): readonly string[] {
  const stopped = planStops(input, after)?.stopped ?? [];
  const findOwner = createOwnerLookup(input.cib);
  const leaves = tops.flatMap(id => status.resourceById.get(id) ?? []).flatMap(listLeaves);

  const reasons = leaves.flatMap(({ id, activeOn }) => {
    const owner = findOwner(id) ?? id;
    return activeOn.flatMap(({ name, online }) => {
      if (!online)
        return `${owner} may still run on ${name}, which is offline. Wait for its fencing or its return`;
      if (stopped.includes(owner)) return [];
      return `the cluster would leave ${owner} running on ${name}, as in a maintenance. First let the cluster stop it`;
    });
  });
  return reasons.slice(0, 1);
}

/** A resource without stickiness can move to the node that becomes free. */
function listDisturbed(input: ScheduleInput, after: XmlElement, id: string): readonly string[] {
  const findOwner = createOwnerLookup(input.cib);
  const deleted = listDeletedResources({ before: input.cib, after });
  const ends = listActions({ ...input, cib: after }, findOwner).filter(
    ({ owner, operation }) => ENDING_OPERATIONS.includes(operation) && !deleted.includes(owner),
  );
  if (ends.length === 0) return [];

  const dueAnyway = new Set(listActions(input, findOwner).map(({ text }) => text));
  const disturbed = new Set(ends.flatMap(({ owner, text }) => (dueAnyway.has(text) ? [] : owner)));
  if (disturbed.size === 0) return [];
  return [
    `that would stop, move or restart ${formatList([...disturbed])}. To see why, and to accept it in a step of its own, begin with "crm --plan resource stop ${id}"`,
  ];
}

function describeHosts(status: ClusterStatus, tops: readonly string[]): string {
  const leaves = tops.flatMap(id => status.resourceById.get(id) ?? []).flatMap(listLeaves);
  const units = new Set(
    leaves.flatMap(({ agent }) => (agent && mayBeUnit(agent) ? `the unit ${agent.type}` : [])),
  );
  return `the hosts keep ${[...units, 'all programs'].join(', ')}, their settings and their data`;
}
