/** The preferences among the standbys that can become the synchronous one (rule 13 of docs/internals/postgresql.md). */

export interface Candidate {
  readonly node: string;
  readonly isDelayed: boolean;
  /** The logical slots of the primary that its promotion would lose. */
  readonly missingSlots: number;
  /** Commits wait for it now. */
  readonly isAwaited: boolean;
  readonly isAtOtherSite: boolean;
  /** It has been away, and has not streamed for long since. */
  readonly hasJustReturned: boolean;
}

/** Each change of the standby stalls the commits, so a site with an unstable link must not cause one at each return. */
const isSafeSite = ({ isAtOtherSite, hasJustReturned, isAwaited }: Candidate): boolean =>
  isAtOtherSite && (isAwaited || !hasJustReturned);

/** The best one first. Equal ones keep their places. */
export const rankStandbys = (candidates: readonly Candidate[]): readonly Candidate[] =>
  candidates.toSorted(
    (left, right) =>
      // The promotion of a delayed standby is slow, and ends its protection against mistakes.
      Number(left.isDelayed) - Number(right.isDelayed) ||
      // A standby that has returned gets no copy of a slot while its consumer is away, which can last for days.
      left.missingSlots - right.missingSlots ||
      Number(isSafeSite(right)) - Number(isSafeSite(left)) ||
      // During a change of the standby, no node can take over.
      Number(right.isAwaited) - Number(left.isAwaited) ||
      // The standby changes anyway.
      Number(right.isAtOtherSite) - Number(left.isAtOtherSite),
  );
