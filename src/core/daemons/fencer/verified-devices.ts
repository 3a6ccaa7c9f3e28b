/** The state of a fence device in the history of a node. */
import { sectionOf } from '../../cib/sections.ts';
import type { NodeName } from '../../model/names.ts';
import { OCF } from '../../model/operation-status.ts';
import { findHistoryElement } from '../../operation-history/node-history.ts';
import { readOperationRecords } from '../../operation-history/operation-record.ts';
import { attribute, child, type XmlElement } from '../../xml/element.ts';

/** Whether the last recorded operation of the device on the node shows that it is active and works. */
export function isVerified(device: string, node: NodeName, cib: XmlElement | undefined): boolean {
  const status = cib === undefined ? undefined : sectionOf(cib, 'status');
  const state = status?.children.find(child => attribute(child, 'uname') === node);
  const history = findHistoryElement(state);
  const resource = history === undefined ? undefined : child(history, 'lrm_resource', device);
  const records = resource === undefined ? [] : readOperationRecords(resource);
  const [last] = records
    .filter(({ exitStatus }) => exitStatus !== OCF.unknown)
    .toSorted((left, right) => right.call - left.call);
  return last !== undefined && last.operation !== 'stop' && last.exitStatus === OCF.ok;
}
