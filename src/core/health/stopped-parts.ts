/** A stop that was requested is no fault. But no administrator means a database to run without its address for long. */

import { listDeletionRequests } from '../cib/deletion-request.ts';
import { listRestartRequests } from '../cib/restart-request.ts';
import { findServiceParts, isCompanion, listOwnParts } from '../cib/service-parts.ts';
import { getDisplayId, isActive, isDisabled } from '../report/status/resource-properties.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { isAddress } from './addresses.ts';
import { listLeaves } from './copies.ts';
import { isLeftover, isStoppedOnPurpose } from './expectations.ts';
import type { Finding } from './problems.ts';

const isStopped = (leaf: ResourceStatus): boolean =>
  !isLeftover(leaf) && isStoppedOnPurpose(leaf) && !isActive(leaf, 'any');

/** The own addresses, gates and watches with `target-role=Stopped`, of the services that run. */
export function findStoppedParts(status: ClusterStatus): readonly Finding[] {
  const { cib } = status;
  const isRequested = (top: ResourceStatus): boolean => listLeaves(top).some(isDisabled);
  // A restart and a deletion stop their resources by the same attribute, for a moment.
  if (!status.resources.some(isRequested) || listDeletionRequests(cib).length > 0) return [];
  const restarted = listRestartRequests(cib).map(({ resource }) => findServiceParts(cib, resource)?.id);

  return status.resources
    .filter(main => !restarted.includes(main.id) && !isCompanion(cib, main.id) && runsProgram(main))
    .flatMap(main =>
      listStoppedParts(status, main).map(
        (id): Finding => ({
          kind: 'stopped-part',
          severity: 'attention',
          subject: id,
          text: `${id} is stopped, although ${main.id} runs`,
          details: 'Start the service, which starts all its parts, or stop it as a whole.',
          command: `crm resource start ${main.id}`,
        }),
      ),
    );
}

const runsProgram = (main: ResourceStatus): boolean =>
  listLeaves(main).some(leaf => !isAddress(leaf) && isActive(leaf, 'any') && !isDisabled(leaf));

function listStoppedParts(status: ClusterStatus, main: ResourceStatus): readonly string[] {
  const parts = listOwnParts(status.cib, main.id).flatMap(id => status.resourceById.get(id) ?? []);
  const stopped = parts.flatMap(part =>
    isStoppedOnPurpose(part) && !isActive(part, 'any') ? part : listLeaves(part).filter(isStopped),
  );
  const members = main.kind === 'group' ? main.children.filter(isAddress).filter(isStopped) : [];
  return [...new Set([...members, ...stopped].map(getDisplayId))];
}
