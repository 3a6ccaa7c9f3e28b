/** The times in which a service ran, and was known as not serving by its `check-url`. */

import type { ClusterEvent, EventOfKind } from './event.ts';
import { identifyNotServing, listWeaknessPeriods } from './weaknesses.ts';

export const NO_END = Number.POSITIVE_INFINITY;

export interface Period {
  readonly from: number;
  readonly to: number;
}

/** The clients of a clone reach only the instance on the node of its address. */
export interface Routing {
  /** The ids of the primitives that run on several nodes. */
  readonly cloned: readonly string[];
  /** The addresses that run on one node, each with its present node. */
  readonly addresses: readonly { readonly resource: string; readonly node: string | undefined }[];
}

/** The nodes of an address, each until the start on the next one. */
function listStays(
  events: readonly ClusterEvent[],
  { resource, node: presentNode }: Routing['addresses'][number],
): readonly (Period & { readonly node: string })[] {
  const results = events.flatMap(event =>
    event.kind === 'result' && event.resource === resource ? event : [],
  );
  const arrivals = results.filter(({ isAvailable }) => isAvailable);

  // The record may have dropped the first start.
  const first = results.find(({ isAvailable, awaySince }) => isAvailable || awaySince !== undefined);
  const firstNode = first?.node ?? presentNode;
  const earlier = firstNode === undefined || first?.isAvailable ? [] : [{ node: firstNode, time: 0 }];

  return [...earlier, ...arrivals].map(({ node, time }, i, all) => ({
    node,
    from: time,
    to: all[i + 1]?.time ?? NO_END,
  }));
}

/** The stored event has its nodes only in the sentences of `formatNotServing`. */
const isAboutNode = ({ text }: EventOfKind<'weakness'>, resource: string, node: string): boolean =>
  text.includes(`${resource} is not serving on ${node}: `);

/** Each period begins with the report of the problem, after several failed requests. */
export function listFailedChecks(
  events: readonly ClusterEvent[],
  parts: readonly string[],
  { cloned, addresses }: Routing,
): readonly Period[] {
  const stays = addresses.flatMap(address => listStays(events, address));

  return listWeaknessPeriods(events).flatMap(({ begin, end }): readonly Period[] => {
    const resource = parts.find(id => begin.weakness === identifyNotServing(id));
    if (resource === undefined) return [];

    const period = { from: begin.time, to: end?.time ?? NO_END };
    if (!cloned.includes(resource)) return period.from < period.to ? [period] : [];
    return stays
      .filter(({ node }) => isAboutNode(begin, resource, node))
      .map(stay => ({ from: Math.max(stay.from, period.from), to: Math.min(stay.to, period.to) }))
      .filter(({ from, to }) => from < to);
  });
}
