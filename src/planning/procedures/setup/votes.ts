/** Whether a change would cost the quorum. See votequorum(5). */

import { findSections, findValue, type Section } from '../../../core/corosync/document.ts';
import { hasQuorumDevice } from '../../../core/corosync/quorum-device.ts';
import { sumVotes, type Votes } from '../../../core/corosync/votes.ts';

const sum = (numbers: Iterable<number>): number => [...numbers].reduce((total, number) => total + number, 0);

/** Describes the loss of the quorum that the stop of Corosync on these hosts would cause. */
export function findLossByStop(hosts: readonly { readonly votes: Votes | undefined }[]): string | undefined {
  const votes = hosts.find(host => host.votes?.isQuorate)?.votes;
  if (votes === undefined) return undefined;
  const staying = [...votes.members].filter(([id]) => !hosts.some(host => host.votes?.ownId === id));
  const left = sumVotes(staying.map(([, member]) => member)) + votes.device;
  return left < votes.quorum
    ? `the remaining nodes would have ${left} votes and need ${votes.quorum}: all services would stop`
    : undefined;
}

/** Describes the loss of the quorum that this corosync.conf would cause. */
export function findLossByChange(votes: Votes, document: Section): string | undefined {
  if (!votes.isQuorate || findValue(document, 'quorum.two_node') === '1') return undefined;
  const nodes = findSections(document, 'nodelist.node').map(node =>
    Number(findValue(node, 'quorum_votes') ?? 1),
  );
  const device = hasQuorumDevice(document)
    ? Number(findValue(document, 'quorum.device.votes') ?? nodes.length - 1)
    : 0;
  const quorum = Math.floor((sum(nodes) + device) / 2) + 1;
  const present = sumVotes(votes.members.values()) + (votes.device > 0 ? device : 0);
  return present < quorum
    ? `the running nodes would have ${present} votes and need ${quorum}: all services would stop`
    : undefined;
}
