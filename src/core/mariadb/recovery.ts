import { findPrimary, type View } from '../replication/decision.ts';
import { holds, type Mark, withoutEnd } from '../replication/position.ts';

/**
 * A crashed primary can have transactions that no replica has received. If its recovery cuts them, it needs no new copy. But that also
 * cuts confirmed ones, so a successor must have them and be running (rule 4).
 */
export function mayCutLog(
  view: Pick<View, 'record' | 'peers'>,
  { domain, mark }: { readonly domain: number; readonly mark: Mark | undefined },
): boolean {
  const successor = findPrimary(view)?.position;
  // After a takeover by a person, this copy can be the only one with some commits.
  return successor?.system === String(domain) && holds(withoutEnd(successor), mark);
}
