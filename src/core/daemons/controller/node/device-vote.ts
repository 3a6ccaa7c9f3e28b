/** Only the Corosync of each host has the vote of the quorum device. A node attribute brings its loss to the health. */
import { MISSING_VOTE } from '../../../model/quorum-device-attribute.ts';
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
