/** A lost connection concerns only the families with a location rule on it. */

import { memoize } from '../base/memoize.ts';
import type { Place } from '../cib/note-fields.ts';
import { listFailedTests } from '../scheduler/explain/connectivity.ts';
import { getRuleValues } from '../scheduler/explain/rule-values.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import { getServiceId } from '../status/healing-settings.ts';
import { findFamily } from './services.ts';

/** The attribute of a connection test, with less than its full value. */
interface LostConnection {
  readonly name: string;
  readonly value: number;
}

/** The lost connections by node, and then by family. */
const indexLostConnections = memoize(
  ({ status, cluster }: Schedule) =>
    new Map(
      cluster.nodes.map(node => {
        const losses = listFailedTests(status, node.status).flatMap(({ name, value }) =>
          cluster.locations
            .filter(location => getRuleValues(location, node).some(read => read.name === name))
            .map(({ resource }) => ({ name, value, service: getServiceId(resource.status) })),
        );
        return [node.name, Map.groupBy(losses, ({ service }) => findFamily(status, service))];
      }),
    ),
);

export const listLostConnections = (plan: Schedule, { resource, node }: Place): readonly LostConnection[] =>
  indexLostConnections(plan).get(node)?.get(findFamily(plan.status, resource)) ?? [];

/** Whether `otherNode` has a better value for a connection that this place has lost. */
export const isWorseConnected = (plan: Schedule, place: Place, otherNode: string): boolean =>
  listLostConnections(plan, place).some(
    ({ name, value }) => value < Number(plan.status.nodeByName.get(otherNode)?.attributes.get(name)),
  );
