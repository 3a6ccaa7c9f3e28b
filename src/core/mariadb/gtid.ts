/**
 * The GTIDs of MariaDB as places in the tree of `core/replication/position.ts`.
 *
 * The domain names the database. Each promotion takes a new `server_id`, so each id is a timeline. A server keeps the last GTID of each id
 * as its *state*, so that state is its whole history. A position counts transactions: it is the number of the next one.
 */
import { listTimelines, type Position, type Timeline } from '../replication/position.ts';

export interface Gtid {
  readonly domain: number;
  readonly serverId: number;
  readonly sequence: number;
}

export const parseGtids = (text: string): readonly Gtid[] =>
  [...text.matchAll(/(\d+)-(\d+)-(\d+)/g)].map(([, domain, serverId, sequence]) => ({
    domain: Number(domain),
    serverId: Number(serverId),
    sequence: Number(sequence),
  }));

export const formatGtids = (gtids: readonly Gtid[]): string =>
  gtids.map(({ domain, serverId, sequence }) => `${domain}-${serverId}-${sequence}`).join();

const isSameWriter = (left: Gtid, right: Gtid): boolean =>
  left.domain === right.domain && left.serverId === right.serverId;

/** The number alone would not do: a stray write on a replica takes the number of the primary's next transaction. */
export const hasTransaction = (state: readonly Gtid[], gtid: Gtid): boolean =>
  state.some(last => isSameWriter(last, gtid) && last.sequence >= gtid.sequence);

const sortBySequence = (gtids: readonly Gtid[]): readonly Gtid[] =>
  gtids.toSorted((left, right) => left.sequence - right.sequence);

/** After `RESET MASTER`, a server has no GTID. Its position is then in the history of no other copy. */
const NO_TIMELINE: Timeline = { id: 0, begin: 0 };

export function toPosition(domain: number, state: readonly Gtid[]): Position {
  const lastGtids = sortBySequence(state.filter(gtid => gtid.domain === domain));
  const timelines = lastGtids.map(({ serverId }, i) => ({
    id: serverId,
    begin: (lastGtids[i - 1]?.sequence ?? 0) + 1,
  }));

  return {
    system: String(domain),
    ancestors: timelines.slice(0, -1),
    timeline: timelines.at(-1) ?? NO_TIMELINE,
    lsn: (lastGtids.at(-1)?.sequence ?? 0) + 1,
  };
}

/** The reverse of `toPosition`. */
export function toState(position: Position): readonly Gtid[] {
  const timelines = listTimelines(position);
  return timelines.map(({ id }, i) => ({
    domain: Number(position.system),
    serverId: id,
    sequence: (timelines[i + 1]?.begin ?? position.lsn) - 1,
  }));
}

/**
 * Adds the transactions that a replica has in its relay log. `received` has only the last GTID, which does not show where a later timeline
 * begins. So only those of the present timeline count.
 */
export function addReceived(position: Position, received: readonly Gtid[]): Position {
  const last = received.find(
    ({ domain, serverId }) => String(domain) === position.system && serverId === position.timeline.id,
  );
  return last === undefined ? position : { ...position, lsn: Math.max(position.lsn, last.sequence + 1) };
}

/** The state of a backup that ends with `reached`, from an earlier or later state of its source. The last GTID of each domain comes last. */
export function findStateOfBackup(sourceState: readonly Gtid[], reached: readonly Gtid[]): readonly Gtid[] {
  const isEarlier = (gtid: Gtid): boolean =>
    reached.some(
      end => end.domain === gtid.domain && !isSameWriter(end, gtid) && gtid.sequence < end.sequence,
    );

  // A backup also names the domains of former databases. No binary log has them, so another replica could not follow this copy.
  const isLogged = ({ domain }: Gtid): boolean => sourceState.some(gtid => gtid.domain === domain);
  return [...sortBySequence(sourceState.filter(isEarlier)), ...reached.filter(isLogged)];
}
