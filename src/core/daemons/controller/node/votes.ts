/** Only the Corosync of each host has the votes of the nodes and of the quorum device. Node attributes bring them to the health. */

import { updateState } from '../../../base/turn.ts';
import { MISSING_VOTE } from '../../../model/quorum-device-attribute.ts';
import { QUORUM_RULES } from '../../../model/quorum-rules.ts';
import type { EventOf } from '../../daemon-messages.ts';
import { deleteMatchingAttributes, type Turn, writeNodeAttribute } from '../turn.ts';
import { nodeStateOf, readTransientAttribute } from './history.ts';

export function recordDeviceVote(turn: Turn, { isMissing }: EventOf<'device-vote'>): void {
  const { cib, dc } = turn.state;
  const { id, name } = turn.env.node;
  const isRecorded = readTransientAttribute(nodeStateOf(cib, id), MISSING_VOTE) !== undefined;

  if (dc === undefined || isMissing === isRecorded) return;
  if (isMissing) writeNodeAttribute(turn, name, MISSING_VOTE, 'true');
  else deleteMatchingAttributes(turn, name, { name: MISSING_VOTE });
}

export function recordQuorumRules(turn: Turn, { text }: EventOf<'quorum-rules'>): void {
  if (text === turn.state.quorumRules) return;
  updateState(turn, { quorumRules: text });
  if (turn.state.dc === undefined) return;
  if (text === undefined) deleteMatchingAttributes(turn, turn.env.node.name, { name: QUORUM_RULES });
  else publishQuorumRules(turn);
}

/**
 * Runs at each join:
 * the others delete the attributes of a node that has left, and an earlier `pacemakerd` can have left old rules.
 */
export function publishQuorumRules(turn: Turn): void {
  const { cib, quorumRules } = turn.state;
  const { id, name } = turn.env.node;
  if (quorumRules !== undefined) writeNodeAttribute(turn, name, QUORUM_RULES, quorumRules);
  else if (readTransientAttribute(nodeStateOf(cib, id), QUORUM_RULES) !== undefined)
    deleteMatchingAttributes(turn, name, { name: QUORUM_RULES });
}
