/** The findings of a procedure's moves. They are those of any other change with the same actions, and have the same sentences. */

import { type Finding, selectRefusals } from '../risks/finding.ts';
import { type Decision, type Past, stop, waitAtMost } from './decision.ts';
import type { Consent } from './stage.ts';

const SLOT_WAIT_MS = 60_000;

/** PostgreSQL can still synchronize this slot, so a procedure waits before it refuses. */
export const isAwaitedSlot = ({ cause }: Finding): boolean => cause === 'uncopied-slot';

/** Scripts add `--force` to a procedure to skip its questions. That must not give up a slot, for which they have `--may-lose`. */
export function selectObstacles(findings: readonly Finding[], { isForced }: Consent): readonly Finding[] {
  const isOfSlot = (finding: Finding): boolean => finding.cause === 'left-slot' || isAwaitedSlot(finding);
  return selectRefusals(findings).filter(finding => !isForced || isOfSlot(finding));
}

/** Nothing if the move may begin. */
export function requireAdmission(
  findings: readonly Finding[],
  consent: Consent,
  past: Past<unknown>,
): Decision<never> | undefined {
  const obstacles = selectObstacles(findings, consent);
  if (obstacles.length === 0) return undefined;

  // One text for all slots, so that the wait has one limit.
  const wait = obstacles.every(isAwaitedSlot)
    ? waitAtMost(past, 'the copies of the logical slots', SLOT_WAIT_MS)
    : undefined;
  return wait ?? stop(...obstacles.map(({ message }) => message));
}

/** The interruptions are the purpose of a move, the constraints are the procedure's own, and its steps name each fencing. */
export function selectLosses(findings: readonly Finding[]): readonly Finding[] {
  const isLoss = (finding: Finding): boolean =>
    finding.verdict === 'asked' && finding.kind === 'protection' && finding.cause !== 'fenced-node';
  return findings.filter(finding => isLoss(finding) || finding.cause === 'accepted-slot');
}
