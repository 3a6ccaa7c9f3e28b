/** The attempts of `self-heal` for a service that is down, in words: for the status, the health and the explanations. */

import { formatList } from '../../base/text.ts';
import { instant } from '../../base/time.ts';
import { type FencedFailure, readHealingNotes } from '../../cib/healing-notes.ts';
import type { Place } from '../../cib/note-fields.ts';
import {
  getUnmetRequest,
  type Hold,
  type HoldKind,
  hasDelayedStart,
  isAttempting,
  isOpenRetry,
  type OpenRetry,
  type Retry,
  type UnmetRequest,
} from '../../cib/retry-note.ts';
import { formatTimestamp } from '../../model/iso8601.ts';
import { blocksDonor, overwritesReplicas } from '../../model/known-agents.ts';
import { stripInstanceNumber } from '../../model/names.ts';
import { isProbe } from '../../operation-history/operation-record.ts';
import type { ClusterStatus, ResourceStatus } from '../../status/cluster-status.ts';
import { isBraked, listFencedFailures } from '../../status/fenced-failures.ts';
import {
  findPlacedResource,
  getPlaceId,
  getServiceId,
  mayFollowAttempt,
} from '../../status/healing-settings.ts';
import { listRecordsAt } from '../../status/place-records.ts';
import { readFamilies } from '../../transition/families.ts';
import { type Outline, section } from '../outline.ts';
import { describeFoundCopy, listFoundCopies } from './found-copies.ts';
import { formatOutcome } from './operation-text.ts';
import { isRequested, type View } from './view.ts';

const HOLD_TEXTS = {
  braked: 'its failures have caused two fencings',
  'fenced-attempt': 'a node was fenced for its last attempt',
  'failure-timeout': 'its failures expire by their own timeout',
  maintenance: 'it is in maintenance',
  unmanaged: 'it is unmanaged',
  'no-quorum': 'the cluster has no quorum',
  'other-obstacle': 'it could not start without its failures either',
};

export function formatHold(hold: Hold): string {
  switch (hold.kind) {
    case 'failed-stop':
      return `its stop has failed on ${hold.node}`;
    case 'on-fail':
      return `the failed operation has on-fail=${hold.reaction}`;
    case 'fencing':
      return `${hold.nodeList} must be fenced first`;
    case 'procedure':
      return `"${hold.command}" is running`;
    case 'no-setting':
      return `${formatList(hold.resources)} may hold data or need a ticket, and self-heal=true is not set there (the default does not cover that)`;
    case 'interruption':
      return `that would interrupt ${hold.victimList}`;
    default:
      return HOLD_TEXTS[hold.kind];
  }
}

/** These do not end by themselves, or with the work of an administrator on something else. */
const LASTING_HOLDS: readonly HoldKind[] = [
  'braked',
  'fenced-attempt',
  'failed-stop',
  'on-fail',
  'interruption',
];

const REPEATED_STOP =
  'The stop is repeated. If it fails while other work needs it, that node must be fenced.';

/** After a cleanup, the next failed stop would fence the node. */
const isRepeatedStop = (hold: Hold): boolean => hold.kind === 'failed-stop' && hold.isRepeated;

export const needsCleanup = (retry: Retry): boolean =>
  retry.state === 'held' && LASTING_HOLDS.includes(retry.hold.kind) && !isRepeatedStop(retry.hold);

export const listOutages = ({ cib }: ClusterStatus): readonly OpenRetry[] =>
  readHealingNotes(cib).retries.filter(isOpenRetry);

const formatTime = (time: number, zoneOffset: number): string =>
  formatTimestamp(instant(time), zoneOffset).slice(11, 19);

const formatWait = ({ until, reason }: UnmetRequest, zoneOffset: number): string =>
  `waits for its requested retry until ${formatTime(until, zoneOffset)}, because ${reason}`;

/** Sentences, or empty. */
export function formatUnmetRequest(retry: Retry, zoneOffset: number): string {
  const unmet = getUnmetRequest(retry);
  if (unmet === undefined) return '';
  if (unmet.isKept) return `${retry.id} ${formatWait(unmet, zoneOffset)}.`;
  return `The request to retry ${retry.id} ended at ${formatTime(unmet.until, zoneOffset)}. The reason then: ${unmet.reason}.`;
}

/** Follows the id of the service: `is tried again at 03:12:40 (2 attempts so far), if that is safe`. `zoneOffset` is in minutes. */
export function formatOutlook(
  retry: OpenRetry,
  { now, zoneOffset }: { readonly now: number; readonly zoneOffset: number },
): string {
  const { attempts } = retry;
  const unmet = getUnmetRequest(retry);
  if (unmet?.isKept) return formatWait(unmet, zoneOffset);
  if (hasDelayedStart(retry))
    return `is being tried again (attempt ${attempts}), but its start waits for a fencing, a join or the quorum`;
  if (isAttempting(retry)) return `is being tried again (attempt ${attempts})`;
  const count = attempts === 0 ? '' : ` (${attempts} ${attempts === 1 ? 'attempt' : 'attempts'} so far)`;
  if (retry.state === 'held') return `is not tried again, because ${formatHold(retry.hold)}${count}`;
  const time = retry.due <= now ? 'as soon as possible' : `at ${formatTime(retry.due, zoneOffset)}`;
  // The DC rehearses an attempt only when it is due, and the probes of the last one can have found a reason against it.
  return `is tried again ${time}${count}, if that is safe`;
}

export const formatSettingCommand = (id: string): string => `crm resource meta ${id} set self-heal true`;

/**
 * An attempt moves no running resource, except the addresses of its group. So if a file system stays on node3, only a cleanup takes its
 * database to the repaired node1.
 */
export function isTiedToNode(status: ClusterStatus, { id }: Retry): boolean {
  const service = status.resourceById.get(id);
  if (service?.kind === 'clone' || service?.kind === 'bundle') return false;

  const families = readFamilies(status.cib);
  const follows = (part: ResourceStatus): boolean =>
    part.parent === service && mayFollowAttempt(status, part);
  return status.nodes.some(({ activeResources }) =>
    activeResources.some(part => families.of(part.id) === families.of(id) && !follows(part)),
  );
}

const mustStayUnset = ({ resourceById }: ClusterStatus, id: string): boolean =>
  [...resourceById.values()].some(
    part =>
      part.agent !== undefined &&
      (overwritesReplicas(part.agent) || blocksDonor(part.agent)) &&
      [getPlaceId(part), getServiceId(part)].includes(id),
  );

/** An attempt probes and clears the anonymous name only, so it leaves the failures of numbered instances. */
const hasFormerlyUniqueFailures = (status: ClusterStatus, id: string): boolean =>
  status.failures.some(({ resource, record }) => {
    const part = findPlacedResource(status, resource);
    return part !== undefined && getServiceId(part) === id && record.id?.startsWith(`${getPlaceId(part)}:`);
  });

/** Sentences, or empty. */
export function formatAdvice(status: ClusterStatus, retry: OpenRetry): string {
  if (getUnmetRequest(retry)?.isKept)
    return `To withdraw the request, run "crm resource maintenance ${retry.id} on".`;
  return `${formatUnmetRequest(retry, status.timeZone(status.now))} ${formatRemedy(status, retry)}`.trim();
}

function formatRemedy(status: ClusterStatus, retry: OpenRetry): string {
  const { id, objection } = retry;
  const cleanup = `"crm resource cleanup ${id}"`;
  if (retry.state !== 'held') {
    const others =
      objection?.kind === 'interruption'
        ? ` An attempt on some nodes would interrupt ${objection.victimList}: ${cleanup} accepts that.`
        : '';
    return `To prevent an attempt, run "crm resource maintenance ${id} on".${others}`;
  }
  const { hold } = retry;
  if (hold.kind === 'no-setting') {
    const commands = formatList(hold.resources.map(resource => `"${formatSettingCommand(resource)}"`));
    const remedy = isTiedToNode(status, retry)
      ? `${cleanup}, which can move related resources`
      : `"crm resource retry ${id}"`;
    if (hold.resources.some(other => mustStayUnset(status, other))) return `After the repair, run ${remedy}.`;
    return `After the repair, run ${remedy}. If a start during a repair does no harm, run ${commands}.`;
  }
  if (hold.kind === 'other-obstacle' && hasFormerlyUniqueFailures(status, id))
    return `That does not include the failures from the time when it was globally-unique: run ${cleanup}.`;
  if (isRepeatedStop(hold)) return REPEATED_STOP;
  if (hold.kind === 'braked') return `Correct its definition, or repair the cause and run ${cleanup}.`;
  if (hold.kind === 'interruption') return `${cleanup} accepts that.`;
  return needsCleanup(retry) ? `Repair the cause, then run ${cleanup}.` : '';
}

export const formatNeededStop = ({ resource, node }: Place): string =>
  `this needs the stop of ${resource}, which has failed on ${node}: if it fails again, ${node} is fenced`;

export const formatAvoidance = ({ resource, node }: Place): string =>
  `${resource} avoids ${node}, where it kept failing soon after its start`;

/** The newest failure of the service as a sentence, or empty. */
export function formatCause(status: ClusterStatus, { id }: Retry): string {
  const isPart = (resource: string): boolean => {
    const part = findPlacedResource(status, resource);
    return part !== undefined && getServiceId(part) === id;
  };
  const newest = status.failures
    .filter(({ resource }) => isPart(resource))
    .sort((left, right) => (left.record.lastChange ?? 0) - (right.record.lastChange ?? 0))
    .at(-1);
  if (newest === undefined) {
    const fenced = readHealingNotes(status.cib).fenced.findLast(({ resource }) => isPart(resource));
    return fenced === undefined ? '' : `${formatFencedFailure(fenced)}.`;
  }
  const { resource, node, record } = newest;
  return `The ${isProbe(record) ? 'probe' : record.operation} of ${stripInstanceNumber(resource)} on ${node.name} ${formatOutcome(record)}.`;
}

export const formatFencedFailure = ({ resource, node, operation, isDeferred }: FencedFailure): string =>
  isDeferred
    ? `${node} will be fenced for a failed ${operation} of ${resource} when another node is back`
    : `${node} was fenced after a failed ${operation} of ${resource}`;

/** The outage of a resource ends when a person stops it, but its failed stop is still repeated. */
function listStopsWithoutOutage(status: ClusterStatus): readonly Place[] {
  const outages = new Set(listOutages(status).map(({ id }) => id));
  return readHealingNotes(status.cib).confined.filter(({ resource, stop }) => {
    const part = findPlacedResource(status, resource);
    return (
      stop !== undefined && part !== undefined && !part.flags.maintenance && !outages.has(getServiceId(part))
    );
  });
}

function describeProbeFinding(status: ClusterStatus, part: ResourceStatus, node: string): readonly string[] {
  const resource = getPlaceId(part);
  return listRecordsAt(status, { resource, node }).some(({ unitTrait }) => unitTrait === 'run-by-hand')
    ? [`No attempt starts ${resource} while ${node} has a copy that the cluster cannot take over.`]
    : [];
}

/** The attempts end after their probes while this lasts. */
function listProbeFindings(status: ClusterStatus, view: View): readonly string[] {
  const outages = new Set(listOutages(status).map(({ id }) => id));
  if (outages.size === 0) return [];
  const lines = [...status.resourceById.values()]
    .filter(part => outages.has(getServiceId(part)) && isRequested(status, part.id, view))
    .flatMap(part =>
      status.nodes.flatMap(({ name, online }) => (online ? describeProbeFinding(status, part, name) : [])),
    );
  const standIns = listFoundCopies(status)
    .filter(({ service }) => isRequested(status, service, view))
    .map(describeFoundCopy);
  return [...new Set([...lines, ...standIns])];
}

function listFencings(status: ClusterStatus, view: View): readonly string[] {
  const fenced = readHealingNotes(status.cib).fenced.filter(
    ({ resource, node }) => isRequested(status, resource, view) && !status.nodeByName.get(node)?.unclean,
  );
  return [...Map.groupBy(fenced, formatFencedFailure)].map(([line, { length }]) =>
    length === 1 ? line : `${line} (${length} times)`,
  );
}

/** While the resource runs elsewhere, nothing else shows that it has lost a spare node. */
function listBars(status: ClusterStatus, view: View): readonly string[] {
  const lines = readHealingNotes(status.cib).fenced.flatMap(({ resource, node }) => {
    const part = findPlacedResource(status, resource);
    return part && isRequested(status, resource, view) && isBraked(listFencedFailures(status, part), node)
      ? `${resource} does not start on ${node}, even as the last node. After the repair, run "crm resource cleanup ${resource} ${node}".`
      : [];
  });
  return [...new Set(lines)];
}

export function retryOutline(status: ClusterStatus, view: View): readonly Outline[] {
  const lines = [
    ...listOutages(status)
      .filter(({ id }) => isRequested(status, id, view))
      .map(retry =>
        `${retry.id} ${formatOutlook(retry, { now: status.now, zoneOffset: status.timeZone(status.now) })}. ${formatAdvice(status, retry)}`.trim(),
      ),
    ...listProbeFindings(status, view),
    ...listStopsWithoutOutage(status)
      .filter(({ resource }) => isRequested(status, resource, view))
      .map(({ resource, node }) => `The stop of ${resource} has failed on ${node}. ${REPEATED_STOP}`),
    ...listFencings(status, view),
    ...listBars(status, view),
    ...readHealingNotes(status.cib)
      .loops.filter(({ resource }) => isRequested(status, resource, view))
      .flatMap(({ resource, avoided }) =>
        avoided.map(
          node =>
            `${formatAvoidance({ resource, node })}. "crm resource cleanup ${resource} ${node}" ends that.`,
        ),
      ),
  ];
  return lines.length === 0 ? [] : [section('Self-Healing', lines)];
}

export const formatLastResort = (id: string): string =>
  `${id} depends on an attempt on a node where it has failed`;
