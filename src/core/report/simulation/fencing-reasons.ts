/** The scheduler has Pacemaker's words for the reason of a fencing. */

const PLAIN_REASONS: ReadonlyMap<string | undefined, string> = new Map([
  [undefined, 'its state is unknown'],
  ['node is unclean', 'it has not been seen since the cluster started, and may run resources'],
  ['peer is no longer part of the cluster', 'it was lost without a shutdown, and may still run resources'],
  ['peer process is no longer available', 'its pacemakerd does not answer, and it may still run resources'],
]);

export const describeFencingReason = (reason: string | undefined): string =>
  PLAIN_REASONS.get(reason) ?? reason ?? '';
