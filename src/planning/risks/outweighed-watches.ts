/**
 * A *watch* is a location rule that moves a service off a node without a cable, a gateway or a serving program. Its score is finite, so
 * a larger preference for that node keeps the service there.
 */

import {
  type Flaw,
  listConstraints,
  listServices,
  readConnectionValues,
} from '../../core/health/settings.ts';
import { indexResources } from '../../core/health/ties.ts';
import { isCommandId, isMoveId } from '../../core/model/command-ids.ts';
import { INFINITY, MINUS_INFINITY, parseScore } from '../../core/model/score.ts';
import { getTopResource } from '../../core/report/status/resource-properties.ts';
import type { Location } from '../../core/scheduler/model/constraints.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { attribute, childrenNamed, idOf, walk, type XmlElement } from '../../core/xml/element.ts';

interface Watch {
  readonly constraint: string;
  /** The top-level resource. */
  readonly service: string;
  /** The score that a node loses when its test fails. */
  readonly weight: number;
  /** Continues "a node that". */
  readonly fault: string;
}

function readWatch(status: ClusterStatus, rule: XmlElement): Pick<Watch, 'weight' | 'fault'> | undefined {
  const connections = readConnectionValues(status);
  const names = [...walk(rule)].flatMap(
    part => attribute(part, 'attribute') ?? attribute(part, 'score-attribute') ?? [],
  );
  const scoreText = attribute(rule, 'score') ?? connections.get(attribute(rule, 'score-attribute') ?? '');
  const weight = Math.abs(parseScore(scoreText ?? '') ?? 0);

  if (names.some(name => connections.has(name)))
    return { weight, fault: 'has lost its cable or its gateway' };
  const readsCheck = listServices(status).some(([, { meta }]) =>
    names.includes(meta.get('check-attribute') ?? ''),
  );
  return readsCheck ? { weight, fault: 'does not serve' } : undefined;
}

const listWatches = (status: ClusterStatus): readonly Watch[] =>
  listConstraints(status, 'rsc_location').flatMap(location => {
    const resource = indexResources(status).get(attribute(location, 'rsc') ?? '');
    if (resource === undefined) return [];

    const place = { constraint: idOf(location) ?? '', service: getTopResource(resource).id };
    return childrenNamed(location, 'rule').flatMap(rule => {
      const watch = readWatch(status, rule);
      return watch === undefined ? [] : { ...place, ...watch };
    });
  });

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
  const finiteWatches = watches.filter(({ weight }) => weight > 0 && weight < INFINITY);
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
