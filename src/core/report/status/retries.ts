/** The attempts of `self-heal` for a service that is down, in words: for the status, the health and the explanations. */

import { instant } from '../../base/time.ts';
import {
  type FencedFailure,
  type Hold,
  isAttempting,
  type Retry,
  readHealingNotes,
} from '../../cib/healing-notes.ts';
import { formatTimestamp } from '../../model/iso8601.ts';
import { stripInstanceNumber } from '../../model/names.ts';
import { isProbe } from '../../operation-history/operation-record.ts';
import type { ClusterStatus } from '../../status/cluster-status.ts';
import { findPlacedResource, getServiceId } from '../../status/fenced-failures.ts';
import { type Outline, section } from '../outline.ts';
import { formatOutcome } from './operation-text.ts';
import { isRequested, type View } from './view.ts';

const HOLD_TEXTS: Readonly<Record<Hold, (subject: string) => string>> = {
  braked: () => 'its failures have caused two fencings',
  'failed-stop': node => `its stop has failed on ${node}`,
  'on-fail': value => `the failed operation has on-fail=${value}`,
  'failure-timeout': () => 'its failures expire by their own timeout',
  maintenance: () => 'it is in maintenance',
  unmanaged: () => 'it is unmanaged',
  'no-quorum': () => 'the cluster has no quorum',
  fencing: nodes => `${nodes} must be fenced first`,
  procedure: command => `"${command}" is running`,
  'outdated-peer': nodes => `${nodes} must be upgraded first`,
  interruption: names => `that would interrupt ${names}`,
  'other-obstacle': () => 'it could not start without its failures either',
};

/** These do not end by themselves, or with the work of an administrator on something else. */
const LASTING_HOLDS: readonly (Hold | undefined)[] = ['braked', 'failed-stop', 'on-fail', 'interruption'];

export const needsCleanup = ({ hold }: Retry): boolean => LASTING_HOLDS.includes(hold);

export const listOutages = ({ cib }: ClusterStatus): readonly Retry[] =>
  readHealingNotes(cib).retries.filter(({ state }) => state !== 'recovered');

/** Follows the id of the service: `is tried again at 03:12:40 (2 attempts so far)`. `zoneOffset` is in minutes. */
export function formatOutlook(retry: Retry, zoneOffset: number): string {
  const { attempts, hold, subject, due, at } = retry;
  if (isAttempting(retry)) return `is being tried again (attempt ${attempts})`;
  const count = attempts === 0 ? '' : ` (${attempts} ${attempts === 1 ? 'attempt' : 'attempts'} so far)`;
  if (hold !== undefined) return `is not tried again, because ${HOLD_TEXTS[hold](subject)}${count}`;
  const time = due <= at ? 'now' : `at ${formatTimestamp(instant(due), zoneOffset).slice(11, 19)}`;
  return `is tried again ${time}${count}`;
}

/** Sentences, or empty. */
export function formatAdvice(retry: Retry): string {
  const { id, hold, subject } = retry;
  const cleanup = `"crm resource cleanup ${id}"`;
  if (hold === 'braked') return `Correct its definition, or repair the cause and run ${cleanup}.`;
  if (hold === 'interruption') return `${cleanup} accepts that.`;
  if (hold !== undefined) return needsCleanup(retry) ? `Repair the cause, then run ${cleanup}.` : '';
  const others =
    subject === '' ? '' : ` An attempt on some nodes would interrupt ${subject}: ${cleanup} accepts that.`;
  return `To prevent an attempt, run "crm resource maintenance ${id} on".${others}`;
}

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

export function retryOutline(status: ClusterStatus, view: View): readonly Outline[] {
  const lines = [
    ...listOutages(status)
      .filter(({ id }) => isRequested(status, id, view))
      .map(retry =>
        `${retry.id} ${formatOutlook(retry, status.timeZone(status.now))}. ${formatAdvice(retry)}`.trim(),
      ),
    ...readHealingNotes(status.cib)
      .fenced.filter(
        ({ resource, node }) => isRequested(status, resource, view) && !status.nodeByName.get(node)?.unclean,
      )
      .map(formatFencedFailure),
  ];
  return lines.length === 0 ? [] : [section('Self-Healing', lines)];
}

export const formatLastResort = (id: string): string =>
  `${id} depends on an attempt on a node where it has failed`;
