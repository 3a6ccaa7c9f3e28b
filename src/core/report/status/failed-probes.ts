import { exitCodeOf, exitMessage } from '../../model/exit-code.ts';
import { parseOperationKey } from '../../model/operation-key.ts';
import { EXECUTION, OCF } from '../../model/operation-status.ts';
import { isProbe, type OperationRecord } from '../../operation-history/operation-record.ts';
import type { ClusterStatus, ResourceStatus } from '../../status/cluster-status.ts';
import { attribute } from '../../xml/element.ts';
import { getTopResource } from './resource-properties.ts';

/**
 * Why the probe of a resource failed on a node (default: on any node), as the text of the exit status. The resource
 * counts as stopped there.
 */
export function findFailedProbe(
  status: ClusterStatus,
  resource: ResourceStatus,
  node?: string,
): string | undefined {
  const id = getProbedId(resource);
  const failure = status.failures.find(
    ({ record, node: { name } }) =>
      (node === undefined || name === node) &&
      isFailedProbe(record) &&
      parseOperationKey(record.operationKey)?.resource === id,
  );
  return failure === undefined ? undefined : exitMessage(exitCodeOf(failure.record.exitStatus));
}

/**
 * The id with which the failures of a resource are found. Like Pacemaker's, it has no number for instances of a clone,
 * and for members of a cloned group it is the id of the group. So no reason is found for these and for unique instances.
 */
function getProbedId(resource: ResourceStatus): string | undefined {
  const top = getTopResource(resource);
  if (top.kind !== 'clone') return resource.id;
  const [first] = top.children;
  return first === undefined ? undefined : attribute(first.xml, 'id');
}

/** Whether the operation is a probe that could not determine the state of the resource. */
export const isFailedProbe = (record: OperationRecord): boolean =>
  isProbe(record) &&
  (record.executionStatus === EXECUTION.notInstalled ||
    record.exitStatus === OCF.notInstalled ||
    record.exitStatus === OCF.invalidParameter);
