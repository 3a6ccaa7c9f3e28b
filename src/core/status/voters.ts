/** The nodes that vote in Corosync, and its rules, as far as the CIB has them. */

import { MISSING_VOTE } from '../model/quorum-device-attribute.ts';
import { createUsualRules, parseQuorumRules, QUORUM_RULES, type QuorumRules } from '../model/quorum-rules.ts';
import { attribute } from '../xml/element.ts';
import type { ClusterStatus, NodeStatus } from './cluster-status.ts';

/** Corosync also votes on a host whose `pacemakerd` is stopped. */
export const isVoting = ({ online, unclean, nodeState }: NodeStatus): boolean =>
  online || (!unclean && /^(?:true|[1-9])/.test((nodeState && attribute(nodeState, 'in_ccm')) ?? ''));

export const lacksDeviceVote = ({ attributes }: NodeStatus): boolean => attributes.has(MISSING_VOTE);

/** The attribute is absent for the usual rules, and in a file of Pacemaker. */
export function readQuorumRules(nodes: readonly NodeStatus[]): QuorumRules {
  const online = nodes.filter(node => node.online);
  const [rules] = online.flatMap(
    ({ attributes }) => parseQuorumRules(attributes.get(QUORUM_RULES) ?? '') ?? [],
  );
  return rules ?? createUsualRules(nodes.map(({ id }) => id));
}

/** Whether at most one side of a broken network has quorum. A single node gets `two_node` with the next one that joins. */
export function hasOneQuorum({ nodes }: ClusterStatus): boolean {
  const voters = nodes.filter(({ kind }) => kind === 'cluster');
  return voters.length > 1 && !readQuorumRules(voters).isTwoNode;
}

/** The absent nodes of a partition that has enough votes and still no quorum. Only `wait_for_all` has that effect. */
export function listAwaitedVoters(status: ClusterStatus): readonly string[] {
  if (status.quorate || status.options.values.get('cluster-infrastructure') === 'local-bus') return [];
  const nodes = status.nodes.filter(({ kind }) => kind === 'cluster');
  const rules = readQuorumRules(nodes);
  // The vote of a device does not count: its loss is reported some seconds late.
  const votes = nodes.filter(isVoting).reduce((sum, { id }) => sum + (rules.votes.get(id) ?? 0), 0);
  const hasEnoughVotes = rules.isTwoNode ? votes > 0 : votes > rules.expectedVotes / 2;
  return hasEnoughVotes ? nodes.filter(node => !isVoting(node)).map(({ name }) => name) : [];
}
