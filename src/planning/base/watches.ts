/** A *watch* here is a location rule that moves a service off a node without a cable, a gateway or a serving program. */

import { listConstraints, listServices, readConnectionValues } from '../../core/health/settings.ts';
import { indexResources } from '../../core/health/ties.ts';
import { INFINITY, parseScore } from '../../core/model/score.ts';
import { getTopResource } from '../../core/report/status/resource-properties.ts';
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
  /** The node attributes that are 0 on such a node. */
  readonly attributes: readonly string[];
}

function readWatch(
  status: ClusterStatus,
  rule: XmlElement,
): Omit<Watch, 'constraint' | 'service'> | undefined {
  const connections = readConnectionValues(status);
  const names = [...walk(rule)].flatMap(
    part => attribute(part, 'attribute') ?? attribute(part, 'score-attribute') ?? [],
  );
  const scoreText = attribute(rule, 'score') ?? connections.get(attribute(rule, 'score-attribute') ?? '');
  const weight = Math.abs(parseScore(scoreText ?? '') ?? 0);

  const isOfCheck = (name: string): boolean =>
    listServices(status).some(([, { meta }]) => meta.get('check-attribute') === name);
  const attributes = names.filter(name => connections.has(name) || isOfCheck(name));
  if (attributes.length === 0) return undefined;

  const isOfConnection = attributes.some(name => connections.has(name));
  return {
    weight,
    attributes,
    fault: isOfConnection ? 'has lost its cable or its gateway' : 'does not serve',
  };
}

export const listWatches = (status: ClusterStatus): readonly Watch[] =>
  listConstraints(status, 'rsc_location').flatMap(location => {
    const resource = indexResources(status).get(attribute(location, 'rsc') ?? '');
    if (resource === undefined) return [];

    const place = { constraint: idOf(location) ?? '', service: getTopResource(resource).id };
    return childrenNamed(location, 'rule').flatMap(rule => {
      const watch = readWatch(status, rule);
      return watch === undefined ? [] : { ...place, ...watch };
    });
  });

/** A ban wins over each preference, and these do not. */
export const isPreferringWatch = ({ weight }: Watch): boolean => weight > 0 && weight < INFINITY;
