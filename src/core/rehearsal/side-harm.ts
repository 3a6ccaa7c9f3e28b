/** The harm that a change does beside its purpose. */

import type { DataRisk } from '../scheduler/explain/data-risks.ts';
import { getPlannedActions, getPrimitives } from '../scheduler/explain/plan-queries.ts';
import { isFencing } from '../scheduler/explain/waits.ts';
import { getXmlId } from '../scheduler/model/tree.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { SettledCluster } from './settle.ts';

const listTargets = (transitions: readonly Schedule[]): readonly string[] =>
  transitions
    .flatMap(({ cluster }) => getPlannedActions(cluster).filter(isFencing))
    .flatMap(({ node }) => node?.name ?? []);

/** The nodes that these transitions fence, and the cluster without the change would not. */
export const listNewFencings = (
  transitions: readonly Schedule[],
  settleUnchanged: () => SettledCluster,
): readonly string[] =>
  [...new Set(listTargets(transitions))].filter(
    node => !listTargets(settleUnchanged().transitions).includes(node),
  );

const findActiveIds = ({ scheduleEnd }: SettledCluster): ReadonlySet<string> =>
  new Set(
    scheduleEnd()
      .cluster.resources.flatMap(getPrimitives)
      .filter(({ activeOn, flags }) => !flags.failed && activeOn.some(({ online }) => online))
      .map(getXmlId),
  );

export function listSideHarm({
  changed,
  unchanged,
}: Readonly<Record<'changed' | 'unchanged', SettledCluster>>): readonly DataRisk[] {
  const remaining = findActiveIds(changed);
  const stopped = [...findActiveIds(unchanged)].filter(id => !remaining.has(id));
  return [
    ...listNewFencings(changed.transitions, () => unchanged).map(
      (node): DataRisk => ({ kind: 'fenced-node', node }),
    ),
    ...stopped.map((resource): DataRisk => ({ kind: 'stopped-service', resource })),
  ];
}
