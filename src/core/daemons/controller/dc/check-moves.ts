/**
 * An address leaves a node whose `check-attribute` has turned 0. If an overload was the cause, that follows the address. Only the DC sees
 * both ends of the move, so it marks the start for the executor of the new node: see `executor/overloads.ts`.
 */
import { memoize } from '../../../base/memoize.ts';
import { listConstrainedTops, listReadAttributes } from '../../../cib/constraint-subjects.ts';
import { findResourcePart } from '../../../cib/resource-index.ts';
import { sectionOf } from '../../../cib/sections.ts';
import type { ExecutorOptionTable } from '../../../model/executor-options.ts';
import { FOLLOWED_CHECK } from '../../../model/url-check.ts';
import { addActionAttributes } from '../../../transition/actions.ts';
import { listActions } from '../../../transition/continuation.ts';
import type { GraphAction, TransitionGraph } from '../../../transition/graph.ts';
import { childrenNamed, type XmlElement } from '../../../xml/element.ts';
import { nodeStateOf, readTransientAttribute } from '../node/history.ts';

const listCheckAttributes = memoize(
  (table: ExecutorOptionTable): ReadonlySet<string> =>
    new Set(Object.values(table).flatMap(({ checkAttribute }) => checkAttribute ?? [])),
);

/** For each top-level resource, those of the attributes that its location rules read. */
function indexFollowers(cib: XmlElement, names: ReadonlySet<string>) {
  const followers = new Map<XmlElement | undefined, readonly string[]>();
  for (const location of childrenNamed(sectionOf(cib, 'constraints') ?? cib, 'rsc_location')) {
    const followed = listReadAttributes(cib, location).filter(name => names.has(name));
    if (followed.length === 0) continue;

    for (const top of listConstrainedTops(cib, location))
      followers.set(top, [...(followers.get(top) ?? []), ...followed]);
  }
  return followers;
}

export function markMovesByChecks(
  graph: TransitionGraph,
  cib: XmlElement,
  table: ExecutorOptionTable,
): TransitionGraph {
  const names = listCheckAttributes(table);
  if (names.size === 0 || graph.synapses.length === 0) return graph;

  const followers = indexFollowers(cib, names);
  const stops = listActions(graph.synapses).filter(({ operation }) => operation === 'stop');
  const sources = new Map(stops.map(({ resource, node }) => [resource?.id, node?.uuid]));

  return addActionAttributes(graph, ({ operation, resource, node }): GraphAction['attributes'] => {
    if (operation !== 'start' || resource === undefined) return [];
    const source = sources.get(resource.id);
    if (source === undefined || source === node?.uuid) return [];

    // A switchover leaves a node that serves. A timeout after it is no sign of an overload, and must move the address back at once.
    const failed = followers
      .get(findResourcePart(cib, resource.id)?.top)
      ?.find(name => readTransientAttribute(nodeStateOf(cib, source), name) === '0');
    return failed === undefined ? [] : [[FOLLOWED_CHECK, failed]];
  });
}
