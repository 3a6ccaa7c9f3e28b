/** Two configurations, as the checks of a change read them. */

import { type NodeCheck, readNodeChecks } from '../../core/cib/node-checks.ts';
import type { Flaw } from '../../core/health/settings.ts';
import { indexResources, listPrimitiveIds } from '../../core/health/ties.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { child, element, walk, withChildren, type XmlElement } from '../../core/xml/element.ts';
import { type ChangedObject, listChangedObjects } from '../base/intents.ts';
import { getConfiguration } from '../change.ts';

export interface Comparison {
  /** Without nodes' states and operation histories, which take most of the time to read. */
  readonly before: ClusterStatus;
  readonly after: ClusterStatus;
  readonly objects: readonly ChangedObject[];
  /** By the name of the node. */
  readonly checks: ReadonlyMap<string, NodeCheck>;
  /** Whether an agent has ever run. */
  readonly isInUse: boolean;
  /** Whether a resource, or one of its members, is still configured. */
  readonly remains: (resource: string) => boolean;
}

export function hasHistory(cib: XmlElement): boolean {
  for (const { name } of walk(child(cib, 'status') ?? cib)) if (name === 'lrm_rsc_op') return true;
  return false;
}

export function compareConfigurations({ cib, now }: ScheduleInput, changed: XmlElement): Comparison {
  const read = (document: XmlElement) =>
    readClusterStatus({ cib: withChildren(document, [getConfiguration(document), element('status')]), now });
  const [before, after] = [read(cib), read(changed)];
  return {
    before,
    after,
    objects: listChangedObjects(cib, changed),
    checks: readNodeChecks(cib),
    isInUse: hasHistory(cib),
    remains: resource => listPrimitiveIds(before, resource).some(id => indexResources(after).has(id)),
  };
}

/** The flaws that the change adds. Lists the earlier flaws only if there is a later one, because that can take a run of the scheduler. */
export function listNew<Found extends Flaw>(
  { before, after }: Comparison,
  list: (status: ClusterStatus) => readonly Found[],
): readonly Found[] {
  const identify = ({ object, message }: Flaw): string => `${object} ${message}`;

  const flaws = list(after);
  const old = new Set(flaws.length === 0 ? [] : list(before).map(identify));
  return flaws.filter(flaw => !old.has(identify(flaw)));
}
