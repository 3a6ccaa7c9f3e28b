/** The votes of a running Corosync, and whether a change would cost the quorum. See votequorum(5). */
import { findSections, findValue, type Section } from '../../core/corosync/document.ts';
import { hasQuorumDevice } from '../../core/corosync/quorum-device.ts';

export interface Votes {
  readonly ownId: number;
  readonly isQuorate: boolean;
  readonly quorum: number;
  /** The votes of each member, by its id. */
  readonly members: ReadonlyMap<number, number>;
  /** The votes that the quorum device gives to this node now. */
  readonly device: number;
}

const sum = (numbers: Iterable<number>): number => [...numbers].reduce((total, number) => total + number, 0);

/** Reads the output of `corosync-quorumtool -s`, in which the device has the id 0. */
export function parseVotes(text: string): Votes | undefined {
  const read = (label: string) => Number(new RegExp(`^${label}:\\s*(\\d+)`, 'm').exec(text)?.[1]);
  if (Number.isNaN(read('Quorum'))) return undefined;
  const members = new Map(
    [...text.matchAll(/^ *([1-9]\d*) +(\d+) /gm)].map(([, id, votes]) => [Number(id), Number(votes)]),
  );
  return {
    ownId: read('Node ID'),
    isQuorate: /^Quorate:\s*Yes/m.test(text),
    quorum: read('Quorum'),
    members,
    device: read('Total votes') - sum(members.values()),
  };
}

/** Describes the loss of the quorum that the stop of Corosync on these hosts would cause. */
export function findLossByStop(hosts: readonly { readonly votes: Votes | undefined }[]): string | undefined {
  const votes = hosts.find(host => host.votes?.isQuorate)?.votes;
  if (votes === undefined) return undefined;
  const staying = [...votes.members].filter(([id]) => !hosts.some(host => host.votes?.ownId === id));
  const left = sum(staying.map(([, count]) => count)) + votes.device;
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
  const present = sum(votes.members.values()) + (votes.device > 0 ? device : 0);
  return present < quorum
    ? `the running nodes would have ${present} votes and need ${quorum}: all services would stop`
    : undefined;
}
