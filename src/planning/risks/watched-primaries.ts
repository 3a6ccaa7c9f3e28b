/** Watches of a cable whose score would take part in the choice of a primary. */

import { type Flaw, listConstraints, listServices } from '../../core/health/settings.ts';
import { listPrimitiveIds, listTies, toPrimary, traceDependents } from '../../core/health/ties.ts';
import { listPromotables } from '../../core/health/weaknesses.ts';
import { INFINITY, parseScore } from '../../core/model/score.ts';
import { readConnectionTest } from '../../core/scheduler/explain/connectivity.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';
import { attribute, childrenNamed, idOf, walk, type XmlElement } from '../../core/xml/element.ts';

const listCarrierAttributes = (status: ClusterStatus): readonly string[] =>
  listServices(status)
    .filter(([, { agent }]) => agent?.type === 'carrier')
    .map(([, watch]) => readConnectionTest(watch, readParameters(status, watch, undefined)).attribute);

/** A ban only excludes a node. The agent still chooses among the others. */
function isPreferenceBy(rule: XmlElement, attributes: readonly string[]): boolean {
  const isPreference = Math.abs(parseScore(attribute(rule, 'score') ?? '') ?? 0) < INFINITY;
  return (
    isPreference && [...walk(rule)].some(part => attributes.includes(attribute(part, 'attribute') ?? ''))
  );
}

/** The scores of a resource that follows a primary are added to those of the agent. So a replica with old data could be promoted. */
export function listWatchedPrimaries(status: ClusterStatus): readonly Flaw[] {
  const attributes = listCarrierAttributes(status);
  const watches = listConstraints(status, 'rsc_location').filter(location =>
    childrenNamed(location, 'rule').some(rule => isPreferenceBy(rule, attributes)),
  );
  if (watches.length === 0) return [];

  const traceFollowers = traceDependents(listTies(status).filter(({ kind }) => kind === 'colocation'));
  return listPromotables(status).flatMap(clone => {
    const servers = listPrimitiveIds(status, clone.id);
    const concerned = new Set([...servers, ...traceFollowers(servers.map(toPrimary))]);
    return watches
      .filter(watch => listPrimitiveIds(status, attribute(watch, 'rsc') ?? '').some(id => concerned.has(id)))
      .map(watch => ({
        object: idOf(watch) ?? '',
        message: `it would outweigh the scores by which the agent of ${clone.id} chooses the copy with the newest data; do without that location, as the recipe carrier does without resource=`,
      }));
  });
}
