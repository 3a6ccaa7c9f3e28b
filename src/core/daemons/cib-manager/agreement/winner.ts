import { compareText } from '../../../base/text.ts';
import { compareMarks, type Lineage, lastChangeOf, latestMark, rankOf } from '../../../cib/lineage.ts';
import type { Position } from '../../../messages/cib.ts';
import type { NodeName } from '../../../model/names.ts';

export type Positions = ReadonlyMap<NodeName, Position>;

/**
 * Sorts the peers by their CIBs, the best first; peers with the same CIB by name. The criteria, in this order:
 * 1. a CIB that has been configured, because nodes with empty disks can be the majority;
 * 2. the higher `admin_epoch`, because an administrator sets it;
 * 3. a CIB with the last confirmed change, because a restored or empty disk can give an outdated CIB a majority;
 * 4. the higher term, then more writes in it, because a minority can have any `epoch`;
 * 5. the higher version, as in Pacemaker;
 * 6. the CIB that more peers have, because a corrupted one is alone;
 * 7. the fingerprint, so that every node selects the same CIB.
 */
export function rankPeers(positions: Positions): readonly NodeName[] {
  const all = [...positions.values()];
  const countHolders = ({ fingerprint }: Position): number =>
    all.filter(position => position.fingerprint === fingerprint).length;
  const isComplete = ({ lineage, version }: Position): boolean =>
    hasConfirmedChanges(
      lineage,
      all.filter(witness => witness.version.adminEpoch === version.adminEpoch),
    );
  const compare = (left: Position, right: Position): number => {
    const [leftRank, rightRank] = [rankOf(left.lineage), rankOf(right.lineage)];
    return (
      Number(left.isConfigured) - Number(right.isConfigured) ||
      left.version.adminEpoch - right.version.adminEpoch ||
      Number(isComplete(left)) - Number(isComplete(right)) ||
      leftRank.term - rightRank.term ||
      leftRank.writes - rightRank.writes ||
      left.version.epoch - right.version.epoch ||
      left.version.numUpdates - right.version.numUpdates ||
      countHolders(left) - countHolders(right) ||
      compareText(left.fingerprint, right.fingerprint)
    );
  };
  return [...positions]
    .sort(([leftName, left], [rightName, right]) => compare(right, left) || compareText(leftName, rightName))
    .map(([name]) => name);
}

/** False if the last change of this CIB is older than a change that another node has recorded as confirmed. */
function hasConfirmedChanges(lineage: Lineage, witnesses: readonly Position[]): boolean {
  const confirmed = latestMark(witnesses.map(witness => witness.lineage.confirmed));
  return compareMarks(lastChangeOf(lineage), confirmed) >= 0;
}
