/** A person's decision stands: the holds, in which `self-heal` neither retries a service nor clears its old failures. */

import { formatList } from '../base/text.ts';
import { findConfinedFailure } from '../cib/healing-notes.ts';
import { concernsResource, listProcedures } from '../cib/procedure-records.ts';
import type { Hold } from '../cib/retry-note.ts';
import { isFailedProbe } from '../report/status/failed-probes.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus, NodeStatus } from '../status/cluster-status.ts';
import { isBraked, listFencedFailures } from '../status/fenced-failures.ts';
import { findOnFail } from '../status/history/apply-record.ts';
import type { OnFail } from '../status/operations.ts';
import { findMissingSetting, mayClearUnasked } from './coverage.ts';
import { type Failure, findFamily, isActiveAt, listObstacles, type Service } from './services.ts';

/** Why `failures` must not be cleared now, if there is a reason. The lasting reasons come first, because they need a command. */
export const findHold = (
  status: ClusterStatus,
  service: Service,
  failures: readonly Failure[],
): Hold | undefined =>
  findBrake(status, service, failures) ??
  service.failures.map(failure => judgeFailure(status, failure)).find(Boolean) ??
  judgeSettings(service, failures) ??
  findClusterHold(status, service.id);

export interface Consent {
  /** A person has requested the attempt, so it may start resources with data. */
  readonly isRequested: boolean;
}

/**
 * `findHold` for an attempt, which also needs the setting for a failed resource.
 * Its rehearsal checks the resources that would start after that one.
 */
export function findAttemptHold(
  plan: Schedule,
  service: Service,
  { isRequested }: Consent,
): Hold | undefined {
  const obstacles = listObstacles(service);
  const hold = findHold(plan.status, service, obstacles);
  if (hold !== undefined) return hold;

  const isAllowed = isRequested || obstacles.some(failure => mayClearUnasked(plan, failure));
  return isAllowed ? undefined : findMissingSetting(plan, obstacles);
}

export const isBrakedAt = (status: ClusterStatus, { instances, node }: Failure): boolean =>
  isBraked(listFencedFailures(status, instances[0]), node);

function findBrake(
  status: ClusterStatus,
  { primitives }: Service,
  failures: readonly Failure[],
): Hold | undefined {
  // The next attempt could cost the next node.
  if (primitives.some(part => listFencedFailures(status, part).some(({ isOfAttempt }) => isOfAttempt)))
    return { kind: 'fenced-attempt' };
  return failures.every(failure => isBrakedAt(status, failure)) ? { kind: 'braked' } : undefined;
}

const FINAL_REACTIONS: readonly OnFail[] = ['block', 'stop', 'standby', 'fence'];

/** The hold for a failed stop, or for a failure whose `on-fail` asks for no restart. */
function judgeFailure(status: ClusterStatus, failure: Failure): Hold | undefined {
  const { instances, host, record } = failure;

  // A fail count without a record has no operation whose `on-fail` could apply. After a probe without the software,
  // or with a wrong parameter, a resource outside a bundle counts as stopped.
  if (record === undefined || isFailedProbe(record)) return undefined;

  if (record.operation === 'stop') {
    // The DC notes a failed stop that it repeats (`failed-stops.ts`). If the resource is no longer active there, a repetition has succeeded.
    const note = findConfinedFailure(status.cib, failure);
    if (note !== undefined && !isActiveAt(failure)) return undefined;

    // No stop is repeated during a maintenance, so the status must not promise that.
    const isRepeated = note?.stop !== undefined;
    if (isRepeated && instances.some(({ flags }) => flags.maintenance)) return { kind: 'maintenance' };

    // The resource may still run there.
    return { kind: 'failed-stop', node: host.name, isRepeated };
  }

  const onFail = findOnFail(status, instances[0], host, record);
  return FINAL_REACTIONS.includes(onFail) ? { kind: 'on-fail', reaction: onFail } : undefined;
}

/** Whether the resource has a `failure-timeout`. The `reconnect_interval` of a remote node is such a timeout, too. */
export const expiresByItself = ({ instances }: Failure): boolean => instances[0].failureTimeout > 0;

function judgeSettings({ primitives }: Service, failures: readonly Failure[]): Hold | undefined {
  const configured = primitives.filter(({ flags }) => !flags.removed);
  if (configured.some(({ flags }) => flags.maintenance) || failures.every(({ host }) => host.maintenance))
    return { kind: 'maintenance' };
  if (configured.some(({ flags }) => !flags.managed)) return { kind: 'unmanaged' };
  return failures.every(expiresByItself) ? { kind: 'failure-timeout' } : undefined;
}

/** No probe reaches these nodes. */
export const listUnfencedNodes = ({ nodes, options }: ClusterStatus): readonly NodeStatus[] =>
  nodes.filter(node => node.unclean && node.kind !== 'guest' && options.fencingEnabled);

/** Why healing must leave the family of `id` alone, apart from its failures and settings. */
export function findClusterHold(status: ClusterStatus, id: string): Hold | undefined {
  const { cib, quorate, now } = status;
  if (!quorate) return { kind: 'no-quorum' };

  const unclean = listUnfencedNodes(status);
  if (unclean.length > 0) return { kind: 'fencing', nodeList: formatList(unclean.map(({ name }) => name)) };

  const procedure = listProcedures(cib, now).find(
    record =>
      record.state === 'running' &&
      concernsResource(record, other => findFamily(status, other) === findFamily(status, id)),
  );
  return procedure && { kind: 'procedure', command: procedure.command };
}
