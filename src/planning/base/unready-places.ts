/** The nodes whose own check has found why a resource would not start there. */
import { listStartObstacles } from '../../core/health/node-checks.ts';
import { indexResources } from '../../core/health/ties.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import type { Places } from './places.ts';

const listWithParents = (resource: ResourceStatus | undefined): readonly string[] =>
  resource === undefined ? [] : [stripInstanceNumber(resource.id), ...listWithParents(resource.parent)];

/** By the ids in the configuration. A group or a clone has the nodes of its members. */
export function findUnreadyPlaces(status: ClusterStatus): Places {
  const pairs = listStartObstacles(status).flatMap(({ resource, node }) =>
    listWithParents(indexResources(status).get(resource)).map(id => ({ id, node })),
  );
  return Object.fromEntries(
    [...Map.groupBy(pairs, ({ id }) => id)].map(([id, same]) => [
      id,
      [...new Set(same.map(({ node }) => node))],
    ]),
  );
}
