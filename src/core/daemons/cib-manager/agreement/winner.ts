import { compareText } from '../../../base/text.ts';
import { compareMarks, lastChangeOf, latestMark, rankOf } from '../../../cib/lineage.ts';
import { compareVersions } from '../../../cib/version.ts';
import type { Position } from '../../../messages/cib.ts';
import type { NodeName } from '../../../model/names.ts';

export type Positions = ReadonlyMap<NodeName, Position>;

/**
 * Sorts the peers by their CIBs, the best first; peers with the same CIB by name. The criteria, in this order:
 * 1. a CIB that has been configured, because nodes with empty disks can be the majority;
 * 2. the higher `admin_epoch`, because an administrator sets it;
 * 3. a CIB with the last confirmed change, because a restored or empty disk can give an outdated CIB a majority;
 * 4. the higher term, then more writes in it, because a minority can have any `epoch`;
 * 5. the higher version, because writes without an own term raise no rank, and a CIB from Pacemaker has none;
 * 6. the CIB that more peers have, because a corrupted one is alone;
 * 7. the fingerprint, as an arbitrary choice that does not depend on the names of the peers.
 */
export function rankPeers(positions: Positions): readonly NodeName[] {
  const all = [...positions.values()];
  const countHolders = ({ fingerprint }: Position): number =>
    all.filter(position => position.fingerprint === fingerprint).length;
  // Criterion 3. Any peer can have recorded a confirmation. That of a CIB with another `admin_epoch` does not count: it could make all CIBs
  // with the highest one incomplete alike.
  const isComplete = ({ lineage, version }: Position): boolean => {
    const witnesses = all.filter(witness => witness.version.adminEpoch === version.adminEpoch);
    const confirmed = latestMark(witnesses.map(witness => witness.lineage.confirmed));
    return compareMarks(lastChangeOf(lineage), confirmed) >= 0;
  };

  const compare = (left: Position, right: Position): number =>
    Number(left.isConfigured) - Number(right.isConfigured) ||
    left.version.adminEpoch - right.version.adminEpoch ||
    Number(isComplete(left)) - Number(isComplete(right)) ||
    compareMarks(rankOf(left.lineage), rankOf(right.lineage)) ||
    compareVersions(left.version, right.version) ||
    countHolders(left) - countHolders(right) ||
    compareText(left.fingerprint, right.fingerprint);
  return [...positions]
    .sort(([leftName, left], [rightName, right]) => compare(right, left) || compareText(leftName, rightName))
    .map(([name]) => name);
}
