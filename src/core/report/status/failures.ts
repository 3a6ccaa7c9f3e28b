import { formatDuration } from '../../base/duration-text.ts';
import { milliseconds } from '../../base/time.ts';
import type { TimeZone } from '../../model/calendar.ts';
import { parseOperationKey } from '../../model/operation-key.ts';
import { formatExecutionStatus, formatExitStatus } from '../../model/operation-status-text.ts';
import { isProbe } from '../../operation-history/operation-record.ts';
import type { ClusterStatus, FailedOperation } from '../../status/cluster-status.ts';
import { attribute, element, type XmlElement } from '../../xml/element.ts';
import { type Outline, section } from '../outline.ts';
import { isFailedProbe } from './failed-probes.ts';
import { formatDateTime, formatOutcome, formatTime, getChangeTime } from './operation-text.ts';
import { getShownNodes, isRequested, type View } from './view.ts';

function getShownFailures(status: ClusterStatus, view: View): readonly FailedOperation[] {
  const nodes = new Set(getShownNodes(status, view));
  return status.failures.filter(
    ({ node, resource, record }) =>
      !isFailedProbe(record) && nodes.has(node) && isRequested(status, resource, view),
  );
}

export function failureOutline(status: ClusterStatus, view: View): readonly Outline[] {
  const lines = getShownFailures(status, view).map(failure =>
    view.detail ? formatDetails(failure, status.timeZone) : formatSummary(failure, status.timeZone),
  );
  return lines.length === 0 ? [] : [section('Failed Resource Actions', lines)];
}

/** `web 10s-interval monitor on n1 returned 'not running' at … after 20ms`. */
function formatSummary({ node, resource, record }: FailedOperation, timeZone: TimeZone): string {
  const { interval, operation = '', executionTime, executionStatus, exitStatus, exitReason } = record;
  // Monitoring plugins search this text for words such as "Stopped", so it lacks the error line.
  const outcome = formatOutcome({ executionStatus, exitStatus, exitReason });
  const changed = getChangeTime(record);
  const every = interval > 0 ? `${formatDuration(milliseconds(interval))}-interval ` : '';
  const operationName = isProbe(record) ? 'probe' : operation;
  const when = changed === undefined ? '' : ` at ${formatTime(changed, timeZone)}`;
  const duration = executionTime ? ` after ${formatDuration(milliseconds(executionTime))}` : '';
  const name = parseOperationKey(record.operationKey)?.resource ?? resource;
  return `${name} ${every}${operationName} on ${node.name} ${outcome}${when}${duration}`;
}

function formatDetails({ node, record }: FailedOperation, timeZone: TimeZone): string {
  const {
    operationKey,
    call,
    exitStatus,
    executionStatus,
    exitReason = '',
    queueTime,
    executionTime,
  } = record;
  const changed = getChangeTime(record);
  const parts = [
    `call=${call}`,
    `status='${formatExecutionStatus(executionStatus)}'`,
    ...(exitReason === '' ? [] : [`exitreason='${exitReason}'`]),
    ...(changed === undefined ? [] : [`last-rc-change='${formatTime(changed, timeZone)}'`]),
    ...(queueTime === undefined ? [] : [`queued=${queueTime}ms`]),
    ...(executionTime === undefined ? [] : [`exec=${executionTime}ms`]),
  ];
  return `${operationKey} on ${node.name} '${formatExitStatus(exitStatus)}' (${exitStatus}): ${parts.join(', ')}`;
}

export function failuresElement(status: ClusterStatus, view: View): readonly XmlElement[] {
  const failures = getShownFailures(status, view).map(({ node, record }) => {
    const { operationKey } = record;
    const changed = getChangeTime(record);
    return element('failure', {
      ...(attribute(record.xml, 'operation_key') === undefined
        ? { id: operationKey }
        : { op_key: operationKey }),
      node: node.name,
      exitstatus: formatExitStatus(record.exitStatus),
      exitreason: record.exitReason ?? 'none',
      exitcode: record.exitStatus,
      call: record.call,
      status: formatExecutionStatus(record.executionStatus),
      ...(changed === undefined
        ? {}
        : {
            'last-rc-change': formatDateTime(changed, status.timeZone),
            queued: record.queueTime ?? 0,
            exec: record.executionTime ?? 0,
            interval: record.interval,
            task: record.operation ?? '',
          }),
    });
  });
  return failures.length === 0 ? [] : [element('failures', {}, failures)];
}
