/** The state of a fence device in the history of a node. */
import { OCF } from '../model/operation-status.ts';
import { child, type XmlElement } from '../xml/element.ts';
import { findHistoryElement } from './node-history.ts';
import { type OperationRecord, readOperationRecords } from './operation-record.ts';

/** The finished operations, the latest first. */
function readResults(nodeState: XmlElement | undefined, device: string): readonly OperationRecord[] {
  const history = findHistoryElement(nodeState);
  const resource = history === undefined ? undefined : child(history, 'lrm_resource', device);
  return (resource === undefined ? [] : readOperationRecords(resource))
    .filter(({ exitStatus }) => exitStatus !== OCF.unknown)
    .toSorted((left, right) => right.call - left.call);
}

const showsActive = (record: OperationRecord | undefined): boolean =>
  record !== undefined && record.operation !== 'stop' && record.exitStatus === OCF.ok;

/** Whether the last operation shows that the device is active and works. */
export const isVerified = (nodeState: XmlElement | undefined, device: string): boolean =>
  showsActive(readResults(nodeState, device)[0]);

/** Leaves out the devices that the node may use only after their start there, unless they have started. */
export const selectUsableDevices = <Device extends { readonly id: string; readonly needsStart?: true }>(
  nodeState: XmlElement | undefined,
  devices: readonly Device[],
): readonly Device[] =>
  devices.filter(
    ({ id, needsStart }) =>
      needsStart !== true || showsActive(readResults(nodeState, id).find(({ interval }) => interval === 0)),
  );
