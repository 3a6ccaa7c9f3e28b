/** A vote of 0.8.0 has no field `declines`. A node that declines to be the DC names a feature set that loses against all others. */

const DECLINING_FEATURE_SET = '999.0.0';

interface Vote {
  readonly featureSet: string;
  readonly declines?: boolean;
}

/** For a vote to be sent. */
export const addDecliningFeatureSet = <Sent extends Vote>(vote: Sent): Sent =>
  vote.declines ? { ...vote, featureSet: DECLINING_FEATURE_SET } : vote;

/** For a received vote. */
export const addDeclinesFlag = <Received extends Vote>(vote: Received): Received =>
  vote.featureSet === DECLINING_FEATURE_SET ? { ...vote, declines: true } : vote;
