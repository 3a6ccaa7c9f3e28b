import { isStorageAgent } from '../../model/known-agents.ts';
import type { Action } from '../model/action.ts';
import type { Cluster } from '../model/cluster.ts';
import { ORDER } from '../model/flags.ts';
import { Relation, relate } from '../model/relation.ts';
import { belongsInGraph, hasLoop } from './inputs.ts';

const ORIGIN = 'outdated-storage-first';

/** The CIB no longer says which disk such a resource has. */
function isOutdated({ resource }: Action): boolean {
  if (resource === undefined) return false;
  return resource.hasNewParameters || (resource.flags.removed && resource.parent === undefined);
}

/**
 * Lets storage start only after the stop of storage that was deleted or has new parameters, because it may have got that disk.
 * The order gives way where it would keep unrelated services down: if the stop cannot run, or itself waits for the start.
 */
export function orderOutdatedStorage({ actions }: Cluster): void {
  const isPlanned = (action: Action) =>
    isStorageAgent(action.resource?.status.agent) && belongsInGraph(action);
  const stops = actions.filter(action => action.task === 'stop' && isOutdated(action) && isPlanned(action));
  if (stops.length === 0) return;

  for (const start of actions.filter(action => action.task === 'start' && isPlanned(action))) {
    for (const stop of stops) {
      // The instances of a clone share their disk by design.
      if (stop.resource?.status.xml === start.resource?.status.xml) continue;
      if (hasLoop(start, new Relation(stop, start, ORDER.ordered, ORIGIN))) continue;
      relate(stop, start, ORDER.ordered, ORIGIN);
    }
  }
}
