/** The last failure of each resource on each node. */

import { formatDuration } from '../base/duration-text.ts';
import { milliseconds } from '../base/time.ts';
import { md5Of } from '../cib/digest.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { EXECUTION } from '../model/operation-status.ts';
import { formatAgentWords } from '../model/operation-status-text.ts';
import { parseMissingSecret } from '../model/secrets.ts';
import { formatSecretRepair } from '../report/explanation/edit-text.ts';
import { isFailedProbe } from '../report/status/failed-probes.ts';
import { formatIsoTime, formatOutcome, getChangeTime } from '../report/status/operation-text.ts';
import type { ClusterStatus, FailedOperation } from '../status/cluster-status.ts';
import { offerStep } from './corrections.ts';
import type { FinderContext, Finding, Problem } from './problems.ts';
import { isBarring } from './retries.ts';

export function findFailures(status: ClusterStatus, { rows }: FinderContext): readonly Finding[] {
  const failures = status.failures.filter(({ record }) => !isFailedProbe(record));
  const newest = new Map(failures.map(failure => [`${failure.resource} ${failure.node.name}`, failure]));
  const rowById = new Map(rows.map(row => [row.id, row]));
  return [...newest.values()].map(failure => {
    const row = rowById.get(failure.resource) ?? rowById.get(stripInstanceNumber(failure.resource));
    const cells = Object.values(row?.cells ?? {});
    const isDown = row?.cells[failure.node.name] === 'failed' && cells.every(cell => cell === 'failed');
    const place = { node: failure.node.name, isBarring: isBarring(status, failure) };
    return {
      ...describeFailure(failure, isDown ? 'failed' : 'attention'),
      cause: identifyCause(failure),
      failure: place,
    };
  });
}

function describeFailure(
  { resource, node, record }: FailedOperation,
  severity: Problem['severity'],
): Finding {
  const interval = record.interval > 0 ? ` every ${formatDuration(milliseconds(record.interval))}` : '';
  const secret = parseMissingSecret(record.exitReason);
  const advice = secret === undefined ? '' : ` First ${formatSecretRepair(resource, secret)}.`;
  return {
    kind: 'failed-operation',
    severity,
    subject: resource,
    resources: [resource],
    nodes: [node.name],
    text: `${resource} failed on ${node.name}`,
    details: `The ${record.operation}${interval} ${formatOutcome(record)}.${advice}`,
    alertDetails: `That failure counts there until a cleanup. Repair its cause.${advice}`,
    ...offerStep({ verb: 'cleanup', subject: resource, node: node.name }),
    since: formatIsoTime(getChangeTime(record)),
  };
}

/** An agent reports the same reason with other times and process ids on each node, and with the name of the node or the resource. Another file is another reason. */
function identifyCause({ resource, node, record }: FailedOperation): string {
  const names = [stripInstanceNumber(resource), node.name];
  const reason = formatAgentWords(record)
    .replace(/\d\d:\d\d:\d\d[.,]?\d*|\d+#\d+|\[\d+\]|(?<=\] +)\(\d+\)/g, '')
    .replace(/[\w/-]+(?:\.[\w/-]+)*/g, word => (names.includes(word.replace(/\.service$/, '')) ? '' : word));

  const { operation, interval, executionStatus, exitStatus } = record;
  const outcome = executionStatus === EXECUTION.done ? exitStatus : `status ${executionStatus}`;
  return `${operation}-${md5Of([interval, outcome, reason].join(' ')).slice(0, 8)}`;
}
