/** Only the Corosync of each host has the states of its links. A node attribute brings them to the health. */

import { updateState } from '../../../base/turn.ts';
import { DOWN_LINKS, formatDownLinks, isSameLink, parseDownLinks } from '../../../model/down-links.ts';
import type { EventOf } from '../../daemon-messages.ts';
import { deleteMatchingAttributes, type Turn, writeNodeAttribute } from '../turn.ts';
import { nodeStateOf, readTransientAttribute } from './history.ts';

const readRecord = ({ state, env }: Turn): string | undefined =>
  readTransientAttribute(nodeStateOf(state.cib, env.node.id), DOWN_LINKS);

export function recordDownLinks(turn: Turn, { links }: EventOf<'down-links'>): void {
  // The last write may not be in the CIB yet.
  const hadLinks = turn.state.downLinks.length > 0;
  updateState(turn, { downLinks: links });
  if (turn.state.dc === undefined) return;

  if (hadLinks && links.length === 0)
    deleteMatchingAttributes(turn, turn.env.node.name, { name: DOWN_LINKS });
  else publishDownLinks(turn);
}

/**
 * Also runs at each join:
 * the others delete the attributes of a node that has left, and an earlier `pacemakerd` can have left its own.
 */
export function publishDownLinks(turn: Turn): void {
  const { name } = turn.env.node;
  const record = readRecord(turn);

  // A reload of `pacemakerd` must not take the warning back until it has watched the link for long enough.
  const lasting = parseDownLinks(record).filter(({ isLasting }) => isLasting);
  const links = turn.state.downLinks.map(link => lasting.find(other => isSameLink(other, link)) ?? link);

  if (links.length > 0) writeNodeAttribute(turn, name, DOWN_LINKS, formatDownLinks(links));
  else if (record !== undefined) deleteMatchingAttributes(turn, name, { name: DOWN_LINKS });
}
