/** The votes of a running Corosync, as `corosync-quorumtool -s` prints them. See votequorum(5). */

interface Member {
  /** With the option `-i`, its addresses. */
  readonly name: string;
  readonly votes: number;
  /** Its client of the quorum device is alive, and has the vote. */
  readonly hasDeviceVote: boolean;
}

export interface Votes {
  readonly ownId: number;
  readonly isQuorate: boolean;
  readonly quorum: number;
  /** The votes of the members and the quorum device. */
  readonly total: number;
  /** The members by their ids. */
  readonly members: ReadonlyMap<number, Member>;
  /** The votes that the quorum device gives to this node now. */
  readonly device: number;
}

/** The id, the votes, the flags of a quorum device if there is one, and the name. The row of the device has the id 0. */
const MEMBER_ROW = /^ *([1-9]\d*) +(\d+) +(?:(N?A,N?V),N?MW +|NR +)?(.*?)(?: \(local\))?$/gm;

export const sumVotes = (members: Iterable<Member>): number =>
  [...members].reduce((total, { votes }) => total + votes, 0);

/** Nothing if Corosync has not answered, or counts no votes. */
export function parseVotes(text: string): Votes | undefined {
  const read = (label: string): number => Number(new RegExp(`^${label}:\\s*(\\d+)`, 'm').exec(text)?.[1]);
  const [quorum, total] = [read('Quorum'), read('Total votes')];
  if (Number.isNaN(quorum + total)) return undefined;
  const members = new Map(
    [...text.matchAll(MEMBER_ROW)].map(([, id, votes, flags, name = '']) => [
      Number(id),
      { name, votes: Number(votes), hasDeviceVote: flags === 'A,V' },
    ]),
  );
  return {
    ownId: read('Node ID'),
    isQuorate: /^Quorate:\s*Yes/m.test(text),
    quorum,
    total,
    members,
    device: total - sumVotes(members.values()),
  };
}
