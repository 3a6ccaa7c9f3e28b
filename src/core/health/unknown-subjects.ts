/** The nodes and resources about which a finder has no answer now. The standby of a node does not repair its replica, for example. */

import { memoize } from '../base/memoize.ts';
import { isConnectionTest } from '../scheduler/explain/connectivity.ts';
import type { ClusterStatus, NodeStatus } from '../status/cluster-status.ts';
import { isWorkingCopy } from './copies.ts';
import { isServing, lacksPrimary } from './expectations.ts';
import { findGap, listSupplies } from './service-states.ts';
import { indexResources } from './ties.ts';

/** A node whose `pacemakerd` is stopped while its Corosync runs is online, but pending. */
export const isPresent = ({ online, pending, unclean, shutdown }: NodeStatus): boolean =>
  online && !pending && !unclean && !shutdown;

/** These nodes are unknown to each finder. */
export const listAbsentNodes = ({ nodes, options }: ClusterStatus): readonly string[] =>
  nodes
    .filter(node => !isPresent(node) || node.maintenance || options.maintenanceMode)
    .map(({ name }) => name);

export const listInterruptedServices = memoize((status: ClusterStatus): readonly string[] =>
  listSupplies(status)
    .filter(({ needed }) => needed.some(part => !part.flags.fenceDevice && !isConnectionTest(part)))
    .filter(supply => findGap(supply, isWorkingCopy))
    .map(({ top }) => top.id),
);

/** The nodes without resources, and the services that do not work. A finder that reads the report of a running agent has none for them. */
export const listIdleSubjects = memoize((status: ClusterStatus): readonly string[] => [
  ...status.nodes.filter(node => !isServing(node)).map(({ name }) => name),
  ...listInterruptedServices(status),
  ...status.resources.filter(top => lacksPrimary(status, top)).map(({ id }) => id),
]);

/** In maintenance, no monitor renews such a report. */
export const listUnmonitoredSubjects = memoize((status: ClusterStatus): readonly string[] => [
  ...listIdleSubjects(status),
  ...[...indexResources(status)].flatMap(([id, { flags }]) => (flags.maintenance ? id : [])),
]);
