import type { Lineage } from '../../cib/version.ts';
import type { Position } from '../../messages/cib.ts';
import type { NodeName } from '../../model/names.ts';

/** A tentative term counts as a part of the previous one, see `term.ts`. */
export const rankOf = ({ term, writes, previous }: Lineage): Lineage =>
  previous === undefined ? { term, writes } : { term: previous.term, writes: previous.writes + writes };

/**
 * Compares the CIBs of two peers; positive: `left` wins. The criteria, in this order:
 * 1. a CIB that has been configured, because nodes with empty disks can be the majority;
 * 2. the higher `admin_epoch`, because an administrator sets it;
 * 3. the CIB last written by a partition with quorum, because a minority can have any `epoch`;
 * 4. the higher version, as in Pacemaker;
 * 5. the CIB that more peers have, because a corrupted one is alone;
 * 6. the fingerprint, so that every node selects the same CIB.
 */
function comparePositions(
  left: Position,
  right: Position,
  countHolders: (position: Position) => number,
): number {
  const [leftRank, rightRank] = [rankOf(left.lineage), rankOf(right.lineage)];
  return (
    Number(left.isConfigured) - Number(right.isConfigured) ||
    left.version.adminEpoch - right.version.adminEpoch ||
    leftRank.term - rightRank.term ||
    Number(left.wasQuorate) - Number(right.wasQuorate) ||
    leftRank.writes - rightRank.writes ||
    left.version.epoch - right.version.epoch ||
    left.version.numUpdates - right.version.numUpdates ||
    countHolders(left) - countHolders(right) ||
    (left.fingerprint < right.fingerprint ? -1 : left.fingerprint > right.fingerprint ? 1 : 0)
  );
}

/** The peer whose CIB the cluster continues with; of several peers with the same CIB, the first by name. */
export function selectWinner(positions: ReadonlyMap<NodeName, Position>): NodeName | undefined {
  const all = [...positions.values()];
  const countHolders = ({ fingerprint }: Position): number =>
    all.filter(position => position.fingerprint === fingerprint).length;
  let winner: NodeName | undefined;
  for (const name of [...positions.keys()].sort()) {
    const [position, other] = [positions.get(name), winner && positions.get(winner)];
    if (
      position !== undefined &&
      (other === undefined || comparePositions(position, other, countHolders) > 0)
    )
      winner = name;
  }
  return winner;
}
