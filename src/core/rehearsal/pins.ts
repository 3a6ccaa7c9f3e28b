/**
 * A service is *pinned* to nodes if its configuration allows no other, or if it needs a pinned service. Its end with these nodes is
 * intended. A ban, a failure, a standby, a lost connection or a lack of capacity pins nothing.
 */

import { listConstraints } from '../health/settings.ts';
import {
  getPrimitiveId,
  indexResources,
  listPrimitiveIds,
  listTies,
  type Part,
  toPrimary,
  traceDependents,
} from '../health/ties.ts';
import { isAgentConstraint } from '../model/agent-notes.ts';
import { isCommandId } from '../model/command-ids.ts';
import { MINUS_INFINITY } from '../model/score.ts';
import { getTopResource } from '../report/status/resource-properties.ts';
import type { Cluster } from '../scheduler/model/cluster.ts';
import type { Location } from '../scheduler/model/constraints.ts';
import { getXmlId } from '../scheduler/model/tree.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import { attribute, idOf } from '../xml/element.ts';
import { listChangingAttributes } from './agent-attributes.ts';

/** The primitives and primaries that are pinned to the nodes. */
export function findPinnedParts(cluster: Cluster, nodes: readonly string[]): ReadonlySet<Part> {
  const { status } = cluster;
  const places = [...narrowByColocations(status, findPlaces(cluster))];
  const trace = traceDependents(listTies(status).filter(({ kind }) => kind !== 'ticket'));
  const findConfined = (isLost: (node: NodeStatus) => boolean): ReadonlySet<Part> =>
    trace(places.flatMap(([part, allowed]) => (allowed.length > 0 && allowed.every(isLost) ? part : [])));
  const direct = findConfined(({ name }) => nodes.includes(name));
  // A guest ends with its pinned machine, and a remote node with its pinned connection.
  return findConfined(
    ({ name, connection }) =>
      nodes.includes(name) || direct.has((connection?.launcher ?? connection)?.id ?? ''),
  );
}

type Places = Map<Part, readonly NodeStatus[]>;

/** The nodes on which the configuration allows each primitive, and each primary. */
export function findPlaces({ status, locations }: Cluster): Places {
  const lasting = new Set(
    listConstraints(status, 'rsc_location')
      .flatMap(xml => (listChangingAttributes(status, xml).length === 0 ? (idOf(xml) ?? []) : []))
      .filter(id => !isCommandId(id) && !isAgentConstraint(id)),
  );
  const entries = locations.flatMap(location =>
    listPrimitiveIds(status, getXmlId(location.resource)).map(id => ({ id, location })),
  );
  const byPrimitive = Map.groupBy(entries, ({ id }) => id);
  const places: Places = new Map();
  for (const [id, resource] of indexResources(status)) {
    if (resource.kind !== 'primitive') continue;
    const all = (byPrimitive.get(id) ?? []).map(({ location }) => location);
    const fixed = all.filter(({ constraint }) => lasting.has(constraint));
    const { promoted = [], others = [] } = Object.groupBy(fixed, ({ role }) =>
      role === 'Promoted' ? 'promoted' : 'others',
    );
    const allowed = status.nodes.filter(node => canHost(node, resource) && isAllowed(status, others, node));
    places.set(id, allowed);
    if (getTopResource(resource).flags.promotable)
      places.set(
        toPrimary(id),
        allowed.filter(node => !listScores(promoted, node).includes(MINUS_INFINITY)),
      );
  }
  return places;
}

/** The parts of a bundle count as running on the host of their container. */
function canHost({ kind, connection }: NodeStatus, { flags, launched }: ResourceStatus): boolean {
  if (kind === 'cluster') return true;
  return (
    connection?.parent?.kind !== 'bundle' &&
    !flags.remoteConnection &&
    (launched.length === 0 || flags.replicaContainer)
  );
}

const listScores = (locations: readonly Location[], { name }: NodeStatus): readonly number[] =>
  locations.flatMap(({ nodes }) => nodes.flatMap(({ node, score }) => (node.name === name ? score : [])));

function isAllowed({ options }: ClusterStatus, locations: readonly Location[], node: NodeStatus): boolean {
  const scores = listScores(locations, node);
  const exclusive = locations.filter(({ discovery }) => discovery === 'exclusive');
  if (exclusive.length > 0 && listScores(exclusive, node).length === 0) return false;
  if (scores.length === 0) return options.symmetric || locations.length === 0;
  return !scores.includes(MINUS_INFINITY) && scores.reduce((sum, score) => sum + score) >= 0;
}

/** Two resources with two nodes each can have only one in common. */
function narrowByColocations(status: ClusterStatus, places: Places): Places {
  const ties = listTies(status).filter(
    ({ kind, source }) =>
      kind === 'colocation' && (attribute(source, 'node-attribute') ?? '#uname') === '#uname',
  );
  const byRequired = Map.groupBy(ties, ({ required }) => getPrimitiveId(required));
  const pending = new Set(ties);
  for (const tie of pending) {
    pending.delete(tie);
    const allowed = places.get(tie.dependent) ?? [];
    const common = allowed.filter(node => places.get(tie.required)?.includes(node) ?? true);
    if (common.length === allowed.length) continue;
    places.set(tie.dependent, common);
    for (const next of byRequired.get(getPrimitiveId(tie.dependent)) ?? []) pending.add(next);
  }
  return places;
}
