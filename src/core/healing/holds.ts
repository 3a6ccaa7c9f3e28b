/** A person's decision stands: the situations in which `self-heal` neither retries a service nor clears its old failures. */

import { formatList } from '../base/text.ts';
import { type Hold, OUTDATED_PEERS, type Retry } from '../cib/healing-notes.ts';
import { concernsResource, listProcedures } from '../cib/procedure-records.ts';
import { isFailedProbe } from '../report/status/failed-probes.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { isBraked, listFencedFailures } from '../status/fenced-failures.ts';
import { findOnFail } from '../status/history/apply-record.ts';
import type { OnFail } from '../status/operations.ts';
import { attribute } from '../xml/element.ts';
import { type Failure, findFamily, type Service } from './services.ts';

type Verdict = Pick<Retry, 'hold' | 'subject'>;

const hold = (kind: Hold, subject = ''): Verdict => ({ hold: kind, subject });

/** The lasting reasons come first, because they need a command. The step would clear `failures`. */
export const findHold = (
  status: ClusterStatus,
  service: Service,
  failures: readonly Failure[],
): Verdict | undefined =>
  findBrake(status, failures) ??
  service.failures.map(failure => judgeFailure(status, failure)).find(Boolean) ??
  judgeSettings(service, failures) ??
  judgeCluster(status, service);

export const isBrakedAt = (status: ClusterStatus, { instances, node }: Failure): boolean =>
  isBraked(listFencedFailures(status, instances[0]), node);

const findBrake = (status: ClusterStatus, failures: readonly Failure[]): Verdict | undefined =>
  failures.every(failure => isBrakedAt(status, failure)) ? hold('braked') : undefined;

const FINAL_REACTIONS: readonly OnFail[] = ['block', 'stop', 'standby', 'fence'];

function judgeFailure(status: ClusterStatus, { instances, host, record }: Failure): Verdict | undefined {
  if (record === undefined || isFailedProbe(record)) return undefined;
  if (record.operation === 'stop') return hold('failed-stop', host.name);
  const onFail = findOnFail(status, instances[0], host, record);
  return FINAL_REACTIONS.includes(onFail) ? hold('on-fail', onFail) : undefined;
}

/** `reconnect_interval` is such a timeout, too. */
export const expiresByItself = ({ instances }: Failure): boolean => instances[0].failureTimeout > 0;

function judgeSettings({ primitives }: Service, failures: readonly Failure[]): Verdict | undefined {
  const configured = primitives.filter(({ flags }) => !flags.removed);
  if (configured.some(({ flags }) => flags.maintenance) || failures.every(({ host }) => host.maintenance))
    return hold('maintenance');
  if (configured.some(({ flags }) => !flags.managed)) return hold('unmanaged');
  return failures.every(expiresByItself) ? hold('failure-timeout') : undefined;
}

function judgeCluster(status: ClusterStatus, { id }: Service): Verdict | undefined {
  const { cib, quorate, nodes, now } = status;
  if (!quorate) return hold('no-quorum');
  // No probe reaches that node.
  const unclean = nodes.filter(
    node => node.unclean && node.kind !== 'guest' && status.options.fencingEnabled,
  );
  if (unclean.length > 0) return hold('fencing', formatList(unclean.map(({ name }) => name)));
  const outdated = attribute(cib, OUTDATED_PEERS);
  if (outdated !== undefined) return hold('outdated-peer', outdated);
  const procedure = listProcedures(cib, now).find(
    record =>
      record.state === 'running' &&
      concernsResource(record, other => findFamily(status, other) === findFamily(status, id)),
  );
  return procedure && hold('procedure', procedure.command);
}
