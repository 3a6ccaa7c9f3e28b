import type { ClusterStatus } from '../status/cluster-status.ts';
import { listDatabases } from './databases.ts';

/** The databases among these resources that have a primary. */
export const listRunningDatabases = (status: ClusterStatus, ids: readonly string[]) =>
  listDatabases(status).flatMap(({ id, server, product, instances }) => {
    const instance = instances.find(({ role }) => role === 'Promoted');
    const primary = instance?.activeOn[0]?.name;
    const isNamed = ids.includes(id) || ids.includes(server);
    return isNamed && instance !== undefined && primary !== undefined
      ? { id, server, product, primary, instance }
      : [];
  });
