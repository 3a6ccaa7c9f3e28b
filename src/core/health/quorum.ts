/** Predicts the decision of Corosync after a loss of nodes. `wait_for_all` has no part in it: it only delays the first quorum. */

import { MISSING_VOTE } from '../model/quorum-device-attribute.ts';
import { createUsualRules, parseQuorumRules, QUORUM_RULES, type QuorumRules } from '../model/quorum-rules.ts';
import type { ClusterStatus, NodeStatus } from '../status/cluster-status.ts';
import { attribute } from '../xml/element.ts';

interface Ballot {
  readonly votes: number;
  readonly neededVotes: number;
  readonly isQuorate: boolean;
}

/** Corosync also votes on a host whose `pacemakerd` is stopped. */
const isVoting = ({ online, unclean, nodeState }: NodeStatus): boolean =>
  online || (!unclean && /^(?:true|[1-9])/.test((nodeState && attribute(nodeState, 'in_ccm')) ?? ''));

const lacksDeviceVote = ({ attributes }: NodeStatus): boolean => attributes.has(MISSING_VOTE);

/** A node with 0.4.0 reports a missing vote of the device, but no rules. */
function readRules(nodes: readonly NodeStatus[]): QuorumRules {
  const online = nodes.filter(node => node.online);
  const [rules] = online.flatMap(
    ({ attributes }) => parseQuorumRules(attributes.get(QUORUM_RULES) ?? '') ?? [],
  );
  return (
    rules ??
    createUsualRules(
      nodes.map(({ id }) => id),
      Number(online.some(lacksDeviceVote)),
    )
  );
}

export function countVotesWithout(status: ClusterStatus, lostNodes: readonly string[]): Ballot {
  const nodes = status.nodes.filter(({ kind }) => kind === 'cluster');
  const rules = readRules(nodes);
  const members = nodes.filter(isVoting);
  const survivors = members.filter(({ name }) => !lostNodes.includes(name));
  const count = (group: readonly NodeStatus[]): number =>
    group.reduce((sum, { id }) => sum + (rules.votes.get(id) ?? 0), 0) +
    (group.length === 0 || group.some(lacksDeviceVote) ? 0 : rules.deviceVotes);
  const expected = rules.isLastManStanding ? count(members) : Math.max(rules.expectedVotes, count(members));
  const [votes, half] = [count(survivors), Math.floor(expected / 2)];
  const neededVotes = rules.isTwoNode && members.length <= 2 ? 1 : half + 1;
  const tieBreaker = rules.tieBreakers.find(id => members.some(member => member.id === id));
  const winsTie = votes === half && survivors.some(({ id }) => id === tieBreaker);
  return { votes, neededVotes, isQuorate: votes >= neededVotes || winsTie };
}
