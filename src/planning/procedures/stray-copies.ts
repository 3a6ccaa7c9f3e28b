/** The nodes that check themselves before a switchover, so that its plan has a stray copy that is new. */

import { instant } from '../../core/base/time.ts';
import { listUnitsToStop, type UnitOnDisk } from '../../core/cib/units-on-disks.ts';
import { listHostNodes } from '../../core/health/node-checks.ts';
import { findNodeByName, type NodeName, nodeName } from '../../core/model/names.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { findService, type Service } from './copies.ts';
import type { SwitchoverRequest } from './stage.ts';

function listUnitsOnDisks({ cib, now }: ClusterStatus, { kind, copies }: Service): readonly UnitOnDisk[] {
  // The switchover of a primary starts nothing.
  if (kind !== 'single') return [];
  return copies.flatMap(({ resource }) => listUnitsToStop(cib, resource, { now: instant(now) }));
}

/** The possible targets, whose last check can be an hour old. */
export function listNodesToCheck(status: ClusterStatus, request: SwitchoverRequest): readonly NodeName[] {
  const service = findService(status, request.resource);
  if (service === undefined || listUnitsOnDisks(status, service).length === 0) return [];

  const named = findNodeByName(status.nodes, request.node);
  return listHostNodes(status)
    .filter(node => request.node === undefined || node === named)
    .filter(({ name, online, standby }) => online && !standby && name !== service.node)
    .map(({ name }) => nodeName(name));
}
