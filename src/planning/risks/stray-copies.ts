/**
 * The start of a disk on a node where its unit runs outside the cluster. The executor stops that copy first, so no write misses the disk.
 * But the mount hides the files that the copy has written, and a person may want to look at them.
 */

import { instant } from '../../core/base/time.ts';
import { listUnitsToStop } from '../../core/cib/units-on-disks.ts';
import { listCurrentFindings } from '../../core/health/node-checks.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { createFinding, type Finding } from './finding.ts';

interface Start {
  readonly resource: string;
  readonly node: string;
}

export function listStrayCopies(status: ClusterStatus, starts: readonly Start[]): readonly Finding[] {
  const strays = listCurrentFindings(status).filter(({ isStray }) => isStray);
  if (strays.length === 0) return [];

  return starts.flatMap(({ resource: disk, node }) =>
    listUnitsToStop(status.cib, disk, { now: instant(status.now) })
      .filter(({ resource }) => strays.some(stray => stray.resource === resource && stray.node.name === node))
      .map(({ resource, agent }) =>
        createFinding('stray-copy', {
          object: resource,
          message: `${agent.type} runs on ${node} outside the cluster, and without its disk; this stops it, and mounts ${disk} over its files`,
        }),
      ),
  );
}
