/** Which nodes provide a service, according to the histories in a CIB. A promotable clone provides it only where it is promoted. */
import { memoize } from '../../base/memoize.ts';
import { type Instant, instant } from '../../base/time.ts';
import { sectionOf } from '../../cib/sections.ts';
import { isCompanion } from '../../cib/service-parts.ts';
import type { LostService } from '../../events/event.ts';
import { isTrue } from '../../model/boolean.ts';
import { stripInstanceNumber } from '../../model/names.ts';
import { EXECUTION, OCF } from '../../model/operation-status.ts';
import { isReloadOfPromoted } from '../../operation-history/format-record.ts';
import { findHistoryElement } from '../../operation-history/node-history.ts';
import {
  isFailure,
  isPending,
  isProbe,
  isRecurring,
  type OperationRecord,
  readOperationRecords,
} from '../../operation-history/operation-record.ts';
import { attribute, childrenNamed, idOf, walk, type XmlElement } from '../../xml/element.ts';

export const listNodeStates = (cib: XmlElement): readonly XmlElement[] =>
  childrenNamed(sectionOf(cib, 'status') ?? cib, 'node_state');

export const nameOf = (nodeState: XmlElement): string =>
  attribute(nodeState, 'uname') ?? idOf(nodeState) ?? '';

export const isRemote = (nodeState: XmlElement): boolean => isTrue(attribute(nodeState, 'remote_node'));

export const isOnline = (nodeState: XmlElement): boolean =>
  /^(?:online|true|[1-9]\d*)$/.test(attribute(nodeState, isRemote(nodeState) ? 'in_ccm' : 'crmd') ?? '');

function isPromotableClone(resource: XmlElement): boolean {
  if (resource.name === 'bundle')
    return resource.children.some(
      part => Number(attribute(part, 'promoted-max') ?? attribute(part, 'masters')) > 0,
    );
  const options = childrenNamed(resource, 'meta_attributes').flatMap(set => set.children);
  return (
    resource.name === 'master' ||
    options.some(pair => attribute(pair, 'name') === 'promotable' && isTrue(attribute(pair, 'value')))
  );
}

/** Maps each primitive in a clone or bundle to whether that is promotable. */
const indexClones = memoize((resources: XmlElement): ReadonlyMap<string | undefined, boolean> => {
  const clones = resources.children.filter(({ name }) => /^(?:clone|master|bundle)$/.test(name));
  return new Map(
    clones.flatMap(clone =>
      [...walk(clone)]
        .filter(({ name }) => name === 'primitive')
        .map(part => [idOf(part), isPromotableClone(clone)]),
    ),
  );
});

const findClone = (cib: XmlElement, resource: string): boolean | undefined =>
  indexClones(sectionOf(cib, 'resources') ?? cib).get(stripInstanceNumber(resource));

export const isCloned = (cib: XmlElement, resource: string): boolean =>
  findClone(cib, resource) !== undefined;

export const isPromotable = (cib: XmlElement, resource: string): boolean => findClone(cib, resource) === true;

/** The parts of a bundle have no elements of their own: their ids begin with that of the bundle. */
export const getBundleId = (part: string): string =>
  part.replace(/-(?:ip-.+|(?:docker-|podman-|rkt-)?\d+)$/, '');

/** No client needs a fence device, or a companion such as a gate. */
export const isService = (cib: XmlElement, history: XmlElement): boolean =>
  attribute(history, 'class') !== 'stonith' && !isCompanion(cib, idOf(history) ?? '');

type ActiveRole = 'started' | 'promoted' | undefined;

const ROLES_AFTER: ReadonlyMap<string | undefined, ActiveRole> = new Map([
  ['start', 'started'],
  ['migrate_from', 'started'],
  ['demote', 'started'],
  ['promote', 'promoted'],
]);
const ROLES_DURING: ReadonlyMap<string | undefined, ActiveRole> = new Map([
  ['stop', 'started'],
  ['migrate_to', 'started'],
  ['promote', 'started'],
  ['demote', 'promoted'],
]);

export function findProbedRole({ executionStatus, exitStatus }: OperationRecord): ActiveRole {
  if (executionStatus !== EXECUTION.done) return undefined;
  if (exitStatus === OCF.runningPromoted || exitStatus === OCF.degradedPromoted) return 'promoted';
  return exitStatus === OCF.ok || exitStatus === OCF.degraded ? 'started' : undefined;
}

export function findLastAction(records: readonly OperationRecord[]): OperationRecord | undefined {
  const actions = records.filter(record => !isRecurring(record));
  return actions.find(isPending) ?? actions.sort((left, right) => left.call - right.call).at(-1);
}

/** The role in which a resource serves on a node, by its records there; `undefined` if it is stopped or has failed. */
function findRole(records: readonly OperationRecord[]): ActiveRole {
  const last = findLastAction(records);
  if (last === undefined) return undefined;

  // The reload of a primary is recorded as a start, but keeps the role.
  const keptRole = isReloadOfPromoted(last) ? 'promoted' : undefined;
  if (isPending(last)) return keptRole ?? ROLES_DURING.get(last.operation);

  // The newest result of a monitor since that action decides. Within one second, a failure does.
  const monitor = records
    .filter(record => isRecurring(record) && !isPending(record) && record.call > last.call)
    .sort(
      (left, right) =>
        (left.lastChange ?? 0) - (right.lastChange ?? 0) ||
        Number(isFailure(left)) - Number(isFailure(right)),
    )
    .at(-1);
  if (monitor !== undefined) return isFailure(monitor) ? undefined : findProbedRole(monitor);

  if (isProbe(last)) return findProbedRole(last);
  return isFailure(last) ? undefined : (keptRole ?? ROLES_AFTER.get(last.operation));
}

function providesService(cib: XmlElement, history: XmlElement): boolean {
  const role = findRole(readOperationRecords(history));
  return role === 'promoted' || (role === 'started' && !isPromotable(cib, idOf(history) ?? ''));
}

/** Each stop of a service is compared with the histories of all nodes. */
const indexHistories = memoize(
  (resources: XmlElement) => new Map(resources.children.map(history => [idOf(history), history])),
);

export function findHistory(nodeState: XmlElement | undefined, resource: string): XmlElement | undefined {
  const resources = findHistoryElement(nodeState);
  return resources && indexHistories(resources).get(resource);
}

/** Whether an online node other than those in `excluded` provides the service. */
export const isProvidedElsewhere = (
  cib: XmlElement,
  resource: string,
  excluded: readonly string[],
): boolean =>
  listNodeStates(cib).some(state => {
    const history =
      isOnline(state) && !excluded.includes(nameOf(state)) ? findHistory(state, resource) : undefined;
    return history !== undefined && providesService(cib, history);
  });

interface Loss {
  readonly node: string;
  /** When the node was last seen. */
  readonly since: Instant;
  /** The other nodes that are gone, whose operation histories prove nothing. */
  readonly excluded: readonly string[];
}

/** The services that end with a node, each with the begin of its downtime. */
export function listLostServices(cib: XmlElement, { node, since, excluded }: Loss): readonly LostService[] {
  const nodeState = listNodeStates(cib).find(state => nameOf(state) === node);
  const histories = findHistoryElement(nodeState)?.children ?? [];
  return histories
    .filter(history => isService(cib, history))
    .flatMap(history => {
      const resource = idOf(history) ?? '';
      const last = findLastAction(readOperationRecords(history));

      // After its `migrate_to`, a service is on the target.
      const isArriving = last?.operation === 'migrate_from' && isPending(last);
      if (!isArriving && !providesService(cib, history)) return [];
      if (isProvidedElsewhere(cib, resource, [node, ...excluded])) return [];

      // A service that was being stopped or demoted has been down since the begin of that action.
      const isEnding =
        last !== undefined && isPending(last) && /^(?:stop|demote)$/.test(last.operation ?? '');
      const stopBegin = isEnding && last.lastChange !== undefined ? last.lastChange * 1000 : since;
      return { resource, since: instant(Math.floor(Math.min(since, stopBegin))) };
    });
}
