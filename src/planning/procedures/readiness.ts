/** What the checks of the nodes have found on those to which a procedure would move a service. */

import { describeAge, listStartObstacles } from '../../core/health/node-checks.ts';
import { findLostConnections } from '../../core/health/redundancy.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { listServices } from './copies.ts';
import { listArrivals } from './watch.ts';

/** `observed` is the real status: on paper, each start of a `ping` or `carrier` finds its connection. */
export function describeUnreadyTargets(
  observed: ClusterStatus,
  { before, after }: { readonly before: ClusterStatus; readonly after: ClusterStatus },
): readonly string[] {
  const obstacles = listStartObstacles(observed);
  const losses = findLostConnections(observed);
  const warnings = listArrivals(after, listServices(before)).flatMap(({ service, resource, node }) =>
    [
      ...obstacles
        .filter(obstacle => obstacle.resource === resource && obstacle.node === node)
        .map(({ text, time }) => describeAge(observed, text, time)),
      ...losses.filter(({ subject }) => subject === node),
    ].map(({ text }) => `${service} would move to ${node}, which is not ready: ${text}`),
  );
  return [...new Set(warnings)];
}
