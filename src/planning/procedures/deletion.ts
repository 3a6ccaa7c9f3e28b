/** The steps of a change that deletes running resources: request their stop, wait, and write the change or take the stop back. */
import { formatList } from '../../core/base/text.ts';
import {
  addDeletionRequest,
  createOwnerLookup,
  type DeletionRequest,
  listDeletionRequests,
  withoutDeletionRequests,
  withoutOverrides,
} from '../../core/cib/deletion-request.ts';
import { applyPatchset } from '../../core/cib/patchset/apply.ts';
import { createPatchset } from '../../core/cib/patchset/create.ts';
import { settle } from '../../core/rehearsal/settle.ts';
import { isChanging, listPlannedActions } from '../../core/rehearsal/timeline.ts';
import { type Schedule, type ScheduleInput, schedule } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { attribute, element, type XmlElement } from '../../core/xml/element.ts';
import { listDeletedResources, selectActive } from '../base/deletion-stops.ts';
import { getConfiguration, withConfiguration } from '../change.ts';
import { type Write, writeChange } from './aftermath.ts';
import { act, type Decision, done, type Past, stop, waitAtMost, waitFor } from './decision.ts';
import { describeActivity } from './outlook.ts';

export interface Deletion {
  readonly before: XmlElement;
  readonly after: XmlElement;
  readonly stops: DeletionRequest;
}

export type DeletionAction =
  Write | { readonly kind: 'stop' | 'commit'; readonly from: XmlElement; readonly to: XmlElement };

type Next = Decision<DeletionAction>;

/** Each write is bound to one version of the configuration, so an unconfirmed one can be repeated. */
const MAX_UNCONFIRMED_WRITES = 3;
const DC_PATIENCE_MS = 10_000;

const compare = (from: XmlElement, to: XmlElement): XmlElement =>
  createPatchset(withoutDeletionRequests(from), withoutDeletionRequests(to), { withoutVersions: true }) ??
  element('diff');

const listModified = (patchset: XmlElement) =>
  patchset.children.flatMap(change =>
    attribute(change, 'operation') === 'modify' ? attribute(change, 'path') : [],
  );

/** The present CIB with the change, and without its request. Nothing if that would overwrite the change of another client. */
export function mergeDeletion(
  present: XmlElement,
  { before, after, stops }: Deletion,
): XmlElement | undefined {
  const [own, other] = [
    compare(before, after),
    compare(before, withConfiguration(before, getConfiguration(present))),
  ];
  const merged = applyPatchset(withoutDeletionRequests(present, stops.key), own);
  const modified = new Set(listModified(own));
  const isDisjoint = !listModified(other).some(path => modified.has(path));
  return 'refusal' in merged || 'refusal' in applyPatchset(after, other) || !isDisjoint ? undefined : merged;
}

export function isCommitted(
  cib: XmlElement,
  { before, stops }: Deletion,
  { attempts }: Past<DeletionAction>,
): boolean {
  const results = attempts.flatMap(({ action, result }) => (action.kind === 'commit' ? result.kind : []));
  if (!results.includes('unknown')) return results.includes('ok');
  const deleted = listDeletedResources({ before, after: cib });
  return stops.stopped.every(id => deleted.includes(id));
}

export const findRequest = (cib: XmlElement, key: string) =>
  listDeletionRequests(cib).find(request => request.key === key);

function findFailedWrite({ attempts }: Past<DeletionAction>): Next | undefined {
  const failures = attempts.flatMap(({ result }) => ('lines' in result ? result : []));
  const failure = failures.find(({ kind }, i) => kind !== 'unknown' || i + 1 >= MAX_UNCONFIRMED_WRITES);
  return failure && stop(...failure.lines);
}

export function decideDeletion(input: ScheduleInput, deletion: Deletion, past: Past<DeletionAction>): Next {
  const [{ cib }, { stops }] = [input, deletion];
  if (isCommitted(cib, deletion, past)) return done();
  const failure = findFailedWrite(past);
  if (failure !== undefined) return failure;
  const merged = mergeDeletion(cib, deletion);
  if (merged === undefined) return stop('another client has changed the same part of the configuration');
  const requested = findRequest(cib, stops.key)?.stopped ?? [];
  if (!stops.stopped.every(id => requested.includes(id))) {
    const wasRequested = past.attempts.some(({ result }) => result.kind === 'ok');
    return wasRequested
      ? stop(`the stop of ${formatList(stops.stopped)} was withdrawn`)
      : requestStops(input, stops);
  }
  const present = schedule(input);
  const active = selectActive(present.status, stops.stopped);
  if (active.length === 0)
    return { ...act({ kind: 'commit', from: cib, to: merged } as const), mayFail: true };
  return describeActivity(present) === undefined
    ? refuseStop(active)
    : waitFor(`the stop of ${formatList(stops.stopped)}`);
}

export const refuseStop = (ids: readonly string[]): Decision<never> =>
  stop(`the cluster cannot stop ${formatList(ids)}`);

/** Nothing stops if a part of the stops is known to be impossible. */
function requestStops(input: ScheduleInput, stops: DeletionRequest): Next {
  const cib = addDeletionRequest(input.cib, stops);
  const { status, scheduleEnd } = settle({ ...input, cib });
  const blocked = selectActive(status, stops.stopped);
  if (blocked.length > 0 && describeActivity(scheduleEnd()) === undefined) return refuseStop(blocked);
  return { ...act({ kind: 'stop', from: input.cib, to: cib } as const), mayFail: true };
}

function isBusy(present: Schedule, ids: readonly string[]): boolean {
  const findOwner = createOwnerLookup(present.status.cib);
  const pending = [...present.status.resourceById.values()].flatMap(({ id, pendingAction }) =>
    pendingAction === undefined ? [] : id,
  );
  const planned = listPlannedActions(present)
    .filter(isChanging)
    .map(({ resource }) => resource);
  return [...pending, ...planned].some(resource => ids.includes(findOwner(resource) ?? ''));
}

/** Takes a request back. The shields end last: otherwise the start of an address would restart the database behind it. */
export function withdrawStops(
  input: ScheduleInput,
  key: string,
  past: Past<unknown>,
): Decision<Write> | undefined {
  const request = findRequest(input.cib, key);
  if (request === undefined) return undefined;
  if (request.stopped.length > 0) return writeChange(input, withoutOverrides(input.cib, 'target-role', key));
  if (isBusy(schedule(input), request.affected))
    return waitFor(`the start of ${formatList(request.affected)}`);
  // The DC ends the request: the CIB can lack an action that has just begun. This client does so only if the DC has not in time.
  return (
    waitAtMost(past, 'the DC', DC_PATIENCE_MS) ?? writeChange(input, withoutDeletionRequests(input.cib, key))
  );
}

export function giveDeletionBack(input: ScheduleInput, deletion: Deletion, past: Past<DeletionAction>): Next {
  if (isCommitted(input.cib, deletion, past)) return done();
  const { key, stopped } = deletion.stops;
  const step = withdrawStops(input, key, past);
  const failures = past.attempts.filter(
    ({ action, result }) => action.kind === 'write' && result.kind !== 'ok',
  );
  if (step?.kind === 'act') return { ...step, mayFail: failures.length + 1 < MAX_UNCONFIRMED_WRITES };
  if (step !== undefined) return step;
  const active = selectActive(readClusterStatus(input), stopped);
  const down = stopped.filter(id => !active.includes(id));
  return done(
    `Nothing was deleted, and the stop is withdrawn${down.length === 0 ? '' : `; not running: ${formatList(down)}`}`,
  );
}
