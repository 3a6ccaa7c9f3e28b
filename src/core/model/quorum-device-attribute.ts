/** A transient attribute of each node that does not have the vote of the configured quorum device. */
export const MISSING_VOTE = '#quorum-device-vote-missing';
