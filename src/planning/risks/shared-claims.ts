/** A *claim* is a thing of the hosts, such as a unit or an address, that only one resource may start and stop. */

import { findBarredPrimitives } from '../../core/health/barred-primitives.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import type { Comparison } from './comparison.ts';

interface NewClaim {
  readonly object: string;
  readonly claim: string;
  /** Another resource with the same claim. */
  readonly rival: string | undefined;
}

/** Exclusive locations keep two resources apart, as at two sites. A file without nodes can be meant for any. */
function mayShareNode(status: ClusterStatus, ids: readonly string[]): boolean {
  const barred = findBarredPrimitives(status);
  return status.nodes.length === 0 || status.nodes.some(node => ids.every(id => !barred.get(node)?.has(id)));
}

/** `read` returns the claim of each resource, by its id. */
export function listNewClaims(
  { before, after }: Comparison,
  read: (status: ClusterStatus) => ReadonlyMap<string, string>,
): readonly NewClaim[] {
  const [earlier, later] = [read(before), read(after)];
  const claimants = Map.groupBy(later.keys(), id => later.get(id));

  return [...later]
    .filter(([object, claim]) => earlier.get(object) !== claim)
    .map(([object, claim]) => ({
      object,
      claim,
      rival: claimants.get(claim)?.find(id => id !== object && mayShareNode(after, [id, object])),
    }));
}
