/** The score of a watch is finite, so a larger preference for a node keeps the service there when that watch fails. */

import type { Flaw } from '../../core/health/settings.ts';
import { isCommandId, isMoveId } from '../../core/model/command-ids.ts';
import { MINUS_INFINITY } from '../../core/model/score.ts';
import { getTopResource } from '../../core/report/status/resource-properties.ts';
import type { Location } from '../../core/scheduler/model/constraints.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { isPreferringWatch, listWatches } from '../base/watches.ts';

/** The constraint with the largest score, if the scores of the nodes differ by the weight or more. */
function findOutweighing(preferences: readonly Location[], nodeNames: readonly string[], weight: number) {
  const getScore = ({ nodes }: Location, name: string): number =>
    nodes.find(({ node }) => node.name === name)?.score ?? 0;
  const getSize = ({ nodes }: Location): number =>
    Math.max(0, ...nodes.map(({ score }) => (score === MINUS_INFINITY ? 0 : Math.abs(score))));

  // A ban is no preference: the administrator has excluded that node.
  const sums = nodeNames
    .filter(name => preferences.every(location => getScore(location, name) !== MINUS_INFINITY))
    .map(name => preferences.reduce((sum, location) => sum + getScore(location, name), 0));
  if (Math.max(...sums) - Math.min(...sums) < weight) return undefined;
  return preferences.toSorted((left, right) => getSize(right) - getSize(left))[0]?.constraint;
}

export function listOutweighedWatches(status: ClusterStatus): readonly Flaw[] {
  const watches = listWatches(status);
  const finiteWatches = watches.filter(isPreferringWatch);
  if (finiteWatches.length === 0) return [];

  // A switchover and a drain delete their own constraints.
  const isPreference = ({ kind, constraint }: Location): boolean =>
    kind === 'location' &&
    !watches.some(watch => watch.constraint === constraint) &&
    (isMoveId(constraint) || !isCommandId(constraint));
  const { locations } = schedule({ cib: status.cib, now: status.now }).cluster;
  const byService = Map.groupBy(
    locations.filter(isPreference),
    ({ resource }) => getTopResource(resource.status).id,
  );
  const nodeNames = status.nodes.map(({ name }) => name);

  return finiteWatches.flatMap(({ constraint, service, weight, fault }) => {
    const object = findOutweighing(byService.get(service) ?? [], nodeNames, weight);
    if (object === undefined) return [];

    const remedy = isMoveId(object)
      ? `"crm resource clear ${service}" ends that`
      : `use a score below ${weight}`;
    return {
      object,
      message: `it outweighs ${constraint}, so ${service} stays on a node that ${fault}; ${remedy}`,
    };
  });
}
