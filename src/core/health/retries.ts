/** The services that `self-heal` works on or has given up, and the advice to set it. */

import { formatList } from '../base/text.ts';
import { instant } from '../base/time.ts';
import { readHealingNotes } from '../cib/healing-notes.ts';
import { acceptsRequest, getHoldKind } from '../cib/retry-note.ts';
import { MINUS_INFINITY } from '../model/score.ts';
import { isFailedProbe } from '../report/status/failed-probes.ts';
import { formatIsoTime } from '../report/status/operation-text.ts';
import { getDisplayId } from '../report/status/resource-properties.ts';
import {
  formatAdvice,
  formatCause,
  formatFencedFailure,
  formatOutlook,
  formatSettingCommand,
  isTiedToNode,
  listOutages,
  needsCleanup,
} from '../report/status/retries.ts';
import type { ClusterStatus, FailedOperation } from '../status/cluster-status.ts';
import { findOnFail } from '../status/history/apply-record.ts';
import { getFailCount } from '../status/history/fail-counts.ts';
import { offerStep, offerUpdate } from './corrections.ts';
import { isMeantToBeStopped } from './expectations.ts';
import type { Finding } from './problems.ts';

export function findRetries(status: ClusterStatus): readonly Finding[] {
  const { now } = status;
  return listOutages(status).map((retry): Finding => {
    const { id, attempts } = retry;
    const hold = getHoldKind(retry) ?? null;
    const next = retry.state === 'waiting' && retry.due > now ? formatIsoTime(instant(retry.due)) : null;
    const isTied = hold === 'no-setting' && isTiedToNode(status, retry);
    const verb = isTied || needsCleanup(retry) ? 'cleanup' : acceptsRequest(retry) && 'retry';
    return {
      kind: hold === null ? 'retry' : 'no-retry',
      severity: 'attention',
      subject: id,
      text: `${id} ${formatOutlook(retry, { now, zoneOffset: status.timeZone(now) })}`,
      details: `${formatCause(status, retry)} ${formatAdvice(status, retry)}`.trim(),
      alertDetails: formatAdvice(status, retry),
      ...(verb && offerStep({ verb, subject: id })),
      since: formatIsoTime(instant(retry.since)),
      retry: { attempts, next, hold },
    };
  });
}

/** The operation history of the rebooted node no longer has these failures. */
export const findFencedFailures = ({ cib, nodeByName }: ClusterStatus): readonly Finding[] =>
  readHealingNotes(cib)
    .fenced.filter(({ isCounted, node }) => isCounted && nodeByName.get(node)?.unclean === false)
    .map(failure => ({
      kind: 'fenced-failure',
      severity: 'attention',
      subject: failure.resource,
      text: formatFencedFailure(failure),
      details: 'That failure still counts there.',
      ...offerStep({ verb: 'cleanup', subject: failure.resource, node: failure.node }),
      since: formatIsoTime(instant(failure.time)),
    }));

/** By its fail count, or by the exit status of the agent. */
export function isBarring(
  { resourceById, now }: ClusterStatus,
  { resource: id, node }: FailedOperation,
): boolean {
  const resource = resourceById.get(id);
  if (resource === undefined) return false;
  const { count } = getFailCount(resource, node, { now: Math.floor(now / 1000), effective: true });
  const { migrationThreshold, allowedNodes } = resource;
  return (
    (migrationThreshold > 0 && count >= migrationThreshold) ||
    allowedNodes.get(node.id)?.score === MINUS_INFINITY
  );
}

/** Recommends `self-heal` for a resource that a failure keeps down. An administrator who has set `self-heal=false` has decided. */
export function recommendHealing(status: ClusterStatus): readonly Finding[] {
  const ids = status.failures.flatMap(failure => {
    const { resource: id, node, record } = failure;
    const resource = status.resourceById.get(id);
    if (resource === undefined || resource.meta.has('self-heal') || resource.failureTimeout > 0) return [];
    if (resource.activeOn.length > 0 || !resource.flags.managed || isMeantToBeStopped(status, resource))
      return [];
    return !isFailedProbe(record) &&
      isBarring(status, failure) &&
      findOnFail(status, resource, node, record) === 'restart'
      ? getDisplayId(resource)
      : [];
  });
  if (ids.length === 0 || !status.hasOwnStatus) return [];
  const offer = offerUpdate('rsc_defaults self-heal=true');
  return [
    {
      kind: 'healing-disabled',
      severity: 'note',
      text: `The failures of ${formatList([...new Set(ids)])} stay until a cleanup`,
      details: `After "${offer.command}", the cluster tries addresses, web servers and proxies again by itself. A resource that may hold data needs "${formatSettingCommand('ID')}".`,
      ...offer,
    },
  ];
}
