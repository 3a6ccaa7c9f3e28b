/**
 * Chooses the replica that may confirm commits. A primary cannot connect to a replica. So it *invites* one, whose next action connects with
 * the account of the standby. Commits wait for it only when that link exists.
 */
import type { Report } from './report.ts';

/** A standby with a full or stalled disk keeps its link, and the server would wait for ever. */
const MAX_WAIT_SECONDS = 15;
/** Several monitors of a replica. */
const INVITATION_SECONDS = 10;

export interface Situation {
  readonly primary: string;
  readonly peers: readonly Report[];
  /** The nodes whose stop the cluster has announced. */
  readonly leaving: readonly string[];
  /** The position of the primary some seconds ago. Commits would wait for a replica that has not reached it. */
  readonly recentLsn: number;
  readonly invitation?: Invitation | undefined;
  /** The replicas that have failed as the standby, the latest one last. */
  readonly setbacks: readonly string[];
}

export interface Invitation {
  readonly node: string;
  readonly hasLink: boolean;
  /** The record names it, or commits that would pass without it wait for it. */
  readonly isRelied: boolean;
  /** For how long it has had no link. */
  readonly unlinkedSeconds: number;
  /** For how long commits have waited without a confirmation. */
  readonly waitedSeconds: number;
}

export interface Ranking {
  /** The replicas for which commits can wait now, the best one first. */
  readonly ready: readonly string[];
  /** The replica to invite if none is ready, so that it connects with the right account at once. */
  readonly prospect: string | undefined;
  readonly setbacks: readonly string[];
  /** Why the invited replica loses its place. */
  readonly fault: string | undefined;
}

const follows = ({ state, source, hasRoom }: Report, primary: string): boolean =>
  state === 'standby' && source === primary && hasRoom === true;

function findFault({ primary, peers }: Situation, invitation: Invitation): string | undefined {
  const { node, hasLink, isRelied, unlinkedSeconds, waitedSeconds } = invitation;
  if (!isRelied) return unlinkedSeconds > INVITATION_SECONDS ? `${node} does not connect` : undefined;

  if (!hasLink) return `${node} has lost its connection`;
  if (waitedSeconds >= MAX_WAIT_SECONDS) return `${node} has confirmed no commit for ${MAX_WAIT_SECONDS} s`;

  // A replica that cannot apply still receives and confirms. In the record, it would be the only successor, and could not take over.
  const isApplying = peers.some(peer => peer.node === node && follows(peer, primary));
  return isApplying ? undefined : `${node} does not apply the transactions`;
}

export function rankReplicas(situation: Situation): Ranking {
  const { primary, peers, leaving, recentLsn, invitation } = situation;
  const invited = invitation?.node;

  const fault = invitation && findFault(situation, invitation);
  const setbacks =
    invited === undefined || fault === undefined
      ? situation.setbacks
      : [...situation.setbacks.filter(node => node !== invited), invited];

  // The waiting commits are released only if another choice comes first. After that, the replica can be invited again.
  const mustLeave = (node: string): boolean =>
    leaving.includes(node) || (node === invited && fault !== undefined && invitation?.isRelied === true);
  const candidates = peers
    .filter(({ node, manualWork }) => !mustLeave(node) && manualWork === undefined)
    .toSorted((left, right) => (right.position?.lsn ?? 0) - (left.position?.lsn ?? 0));

  // The confirmations of the standby prove more than its last report.
  const isClose = ({ node, position }: Report): boolean =>
    (node === invited && invitation?.isRelied === true) || (position?.lsn ?? 0) >= recentLsn;
  const rank = (node: string): number =>
    node === invited && fault === undefined ? -2 : setbacks.indexOf(node);
  const ready = candidates
    .filter(peer => follows(peer, primary) && isClose(peer))
    .map(({ node }) => node)
    .toSorted((left, right) => rank(left) - rank(right));

  const running = candidates.filter(({ state }) => state === 'standby');
  const prospects = (running.length > 0 ? running : candidates).map(({ node }) => node);
  const prospect = prospects.find(node => node === invited) ?? prospects[0];
  return { ready, prospect, setbacks, fault };
}
