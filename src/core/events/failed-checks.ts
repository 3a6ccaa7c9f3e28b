/** The times in which a service ran, and was known as not serving by its `check-url`. */

import type { Precision } from './absences.ts';
import type { ClusterEvent } from './event.ts';
import { listUnansweredPeriods } from './unanswered.ts';
import { identifyNotServing, listWeaknessPeriods } from './weaknesses.ts';

export const NO_END = Number.POSITIVE_INFINITY;
/** A busy DC reports the problem of a failed check some seconds after its note. */
const REPORT_DELAY_MS = 10_000;

interface Period {
  readonly from: number;
  readonly to: number;
}

export interface Outage extends Period {
  readonly precision: Precision | undefined;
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

interface FailedCheck extends Outage {
  readonly resource: string;
  readonly nodes: readonly string[];
}

function listFailures(events: readonly ClusterEvent[], parts: readonly string[]): readonly FailedCheck[] {
  const problems = listWeaknessPeriods(events).flatMap(({ begin, end }) => {
    const resource = parts.find(id => begin.weakness === identifyNotServing(id));
    return resource === undefined ? [] : { resource, begin, from: begin.time, to: end?.time ?? NO_END };
  });

  // The record can miss the good answer, but the DC ends each problem. So a failure lasts only as long as its problem does.
  const isLasting = (id: string) => problems.some(({ resource, to }) => resource === id && to === NO_END);
  const measured = listUnansweredPeriods(events)
    .filter(({ resource, hasFailed }) => hasFailed && parts.includes(resource))
    .map(
      ({ resource, node, from, to, end, isOpen, isWarmUp }): FailedCheck => ({
        resource,
        from,
        to: isOpen && isLasting(resource) ? NO_END : to,
        precision: judgePrecision({ isWarmUp, hasEnd: end !== undefined }),
        nodes: [node],
      }),
    );

  // An older record has only the problem, with both ends late: the begin after several requests, and the end when the cluster is at rest.
  const unmeasured = problems.filter(
    ({ resource, from, to }) =>
      !measured.some(
        other => other.resource === resource && other.from <= to && other.to + REPORT_DELAY_MS >= from,
      ),
  );
  return [
    ...measured,
    ...unmeasured.map(
      ({ begin, ...period }): FailedCheck => ({
        ...period,
        precision: 'estimate',
        nodes: begin.nodes ?? [],
      }),
    ),
  ];
}

/** A failure begins at some time after the last good answer, and a warm-up exactly at its start. */
function judgePrecision({ isWarmUp, hasEnd }: Readonly<Record<'isWarmUp' | 'hasEnd', boolean>>): Precision {
  if (!hasEnd) return 'estimate';
  return isWarmUp ? 'exact' : 'upper-limit';
}

export function listFailedChecks(
  events: readonly ClusterEvent[],
  parts: readonly string[],
  { cloned, addresses }: Routing,
): readonly Outage[] {
  const stays = addresses.flatMap(address => listStays(events, address));

  return listFailures(events, parts)
    .flatMap(({ resource, nodes, ...outage }): readonly Outage[] => {
      if (!cloned.includes(resource)) return [outage];
      return stays
        .filter(({ node }) => nodes.includes(node))
        .map(stay => ({
          ...outage,
          from: Math.max(stay.from, outage.from),
          to: Math.min(stay.to, outage.to),
        }));
    })
    .filter(({ from, to }) => from < to);
}
