/** `--list-operations` and `--list-all-operations`: print the operations in the history of resources. */

import { instant } from '../../core/base/time.ts';
import type { ExitCode } from '../../core/model/exit-code.ts';
import { isSameNodeName } from '../../core/model/names.ts';
import { formatExecutionStatus } from '../../core/model/operation-status-text.ts';
import { recordsSinceStart, uniqueHistories } from '../../core/operation-history/node-history.ts';
import type { OperationRecord } from '../../core/operation-history/operation-record.ts';
import { formatTime } from '../../core/report/status/operation-text.ts';
import { resourceLine } from '../../core/report/status/resource-line.ts';
import type { AgentName, ResourceStatus } from '../../core/status/cluster-status.ts';
import { attribute, element, type XmlElement } from '../../core/xml/element.ts';
import { localTimeZone } from '../../system/clock.ts';
import type { CommandContext } from './context.ts';

export function printOperations(context: CommandContext, { all }: { readonly all: boolean }): ExitCode {
  const { status, values, report } = context;
  const elements: XmlElement[] = [];
  for (const [node, nodeHistory] of status.nodeHistories) {
    if (values.node !== undefined && !isSameNodeName(values.node, node)) continue;
    for (const history of uniqueHistories(nodeHistory)) {
      const { id } = history;
      if (values.resource !== undefined && values.resource !== id) continue;
      const resource = status.resourceById.get(id) ?? status.resourceById.get(`${id}:0`);
      for (const record of all ? history.records : recordsSinceStart(history)) {
        if (resource !== undefined) {
          const resourceText = resourceLine(status, resource, { withoutNode: true, pending: true });
          report.line(`${resourceText}: ${formatRecord(record, node)}`);
        }
        elements.push(recordElement(record, node, id, resource));
      }
    }
  }
  if (elements.length > 0) report.xml(element('operations', {}, elements));
  return 'ok';
}

function formatRecord(record: OperationRecord, node: string): string {
  const { operationKey, call, exitStatus, executionTime } = record;
  const lastChange = formatLastChange(record);
  const details = [
    `node=${node}`,
    `call=${call}`,
    `rc=${exitStatus}`,
    ...(lastChange === undefined ? [] : [`last-rc-change='${lastChange}'`]),
    ...(executionTime === undefined ? [] : [`exec=${executionTime}ms`]),
  ];
  return `${operationKey} (${details.join(', ')}): ${formatExecutionStatus(record.executionStatus)}`;
}

function recordElement(
  record: OperationRecord,
  node: string,
  id: string,
  resource: ResourceStatus | undefined,
): XmlElement {
  return element('operation', {
    op: attribute(record.xml, 'operation_key') ?? attribute(record.xml, 'id'),
    node,
    call: record.call,
    rc: record.exitStatus,
    status: formatExecutionStatus(record.executionStatus),
    rsc: id,
    agent: resource?.agent === undefined ? undefined : formatAgentOfRecord(resource.agent),
    'last-rc-change': formatLastChange(record),
    'exec-time': record.executionTime,
  });
}

/** Like Pacemaker, keeps the place of the provider if the standard has none: `stonith::fence_xvm`. */
const formatAgentOfRecord = ({ standard, provider = '', type }: AgentName): string =>
  `${standard}:${provider}:${type}`;

const formatLastChange = ({ lastChange }: OperationRecord): string | undefined =>
  lastChange === undefined ? undefined : formatTime(instant(lastChange * 1000), localTimeZone);
