/** Places in the write-ahead log (WAL) of PostgreSQL. Each promotion begins a timeline, so the logs of all copies form a tree. */

export interface Timeline {
  readonly id: number;
  /** The byte at which it leaves its parent. */
  readonly begin: number;
  /** A random text from its promotion by the agent. After a restore, two nodes can begin the same id at the same byte. */
  readonly stamp?: string;
  /** It is certain that it has no stamp. Otherwise a mark or a report of 0.5.0 may only have missed it. */
  readonly isUnstamped?: true;
}

/** The WAL of one copy. */
export interface Position {
  /** The system identifier, which `initdb` chooses. */
  readonly system: string;
  /** Oldest first. */
  readonly ancestors: readonly Timeline[];
  readonly timeline: Timeline;
  readonly lsn: number;
}

/** One place in the tree. */
export type Mark = Omit<Position, 'ancestors'>;

export const toMark = ({ system, timeline, lsn }: Mark): Mark => ({ system, timeline, lsn });

export const listTimelines = ({ ancestors, timeline }: Position): readonly Timeline[] => [
  ...ancestors,
  timeline,
];

/** For a timeline whose missing stamp is certain. It then differs from a twin that has a stamp. */
export const withFinalStamp = (timeline: Timeline): Timeline =>
  timeline.stamp === undefined && timeline.begin > 0 ? { ...timeline, isUnstamped: true } : timeline;

/** A backup tool restores no history file. */
export const lacksHistory = ({ id, begin }: Timeline): boolean => id > 1 && begin === 0;

const isStampKnown = ({ stamp, isUnstamped }: Timeline): boolean =>
  stamp !== undefined || isUnstamped === true;

function isSameTimeline(left: Timeline, right: Timeline): boolean {
  if (left.id !== right.id || left.begin !== right.begin) return false;

  // After a restore, two promotions can begin the same id at the same byte. Such twins have different WAL, and only their stamps
  // differ. A stamp that may only have been missed is no difference.
  const areStampsKnown = isStampKnown(left) && isStampKnown(right);
  return !areStampsKnown || left.stamp === right.stamp;
}

/** The byte at which the copy leaves the timeline; -1 if it has never been on it. */
function findEnd(position: Position, timeline: Timeline): number {
  const timelines = listTimelines(position);
  const i = timelines.findIndex(other => isSameTimeline(other, timeline));
  if (i < 0) return -1;

  // After a restore, the history also lists the timelines of the archive that the recovery has not reached. By the begin of the next
  // timeline alone, the copy would seem to hold commits that it has never replayed.
  const laterBegins = timelines.slice(i + 1).map(({ begin }) => begin);
  return laterBegins.length > 0 ? Math.min(...laterBegins) : position.lsn;
}

/** Whether the copy has all WAL up to the mark. */
export const holds = (position: Position, mark: Mark | undefined): boolean =>
  mark === undefined || (position.system === mark.system && findEnd(position, mark.timeline) >= mark.lsn);

/** Like `holds`, for the mark of a backup, which has only the number of its timeline. That can also be the number of a twin. */
export function holdsByNumber(position: Position, mark: Mark): boolean {
  const timeline = listTimelines(position).find(
    ({ id, begin }) => id === mark.timeline.id && begin <= mark.lsn,
  );
  return timeline !== undefined && holds(position, { ...mark, timeline });
}

/** A running primary has all WAL of its timeline, also that after its last report. */
export const withoutEnd = (position: Position): Position => ({ ...position, lsn: Number.POSITIVE_INFINITY });

/** The byte up to which two copies of one database agree. */
export const findFork = (left: Position, right: Position): number =>
  Math.max(0, ...listTimelines(left).map(line => Math.min(findEnd(left, line), findEnd(right, line))));

/** `pg_rewind` takes two timelines with the same id for one. */
export const hasAmbiguousTimeline = (left: Position, right: Position): boolean =>
  listTimelines(left).some(line =>
    listTimelines(right).some(other => line.id === other.id && !isSameTimeline(line, other)),
  );

/** `16/B374D848` as a number of bytes. */
export function parseLsn(text: string): number {
  const [high = '', low = ''] = text.split('/');
  return Number.parseInt(high, 16) * 2 ** 32 + Number.parseInt(low, 16);
}

export const formatLsn = (lsn: number): string =>
  [Math.floor(lsn / 2 ** 32), lsn % 2 ** 32].map(half => half.toString(16).toUpperCase()).join('/');

/**
 * A comment in a history file, before the line of the promotion that it stamps. PostgreSQL copies it to the standbys, to the archive,
 * and into the files of later timelines.
 */
export const NEXT_STAMP_PREFIX = '# next promotion ';
/** A stamp after that line replaces it. 0.5.0 has written only these. */
export const STAMP_PREFIX = '# promotion ';

/** Reads the history file of the timeline `id`. Each line has an ancestor, and the byte at which that has ended. */
export function parseHistory(id: number, text: string): Pick<Position, 'ancestors' | 'timeline'> {
  const ancestors: Timeline[] = [];
  let timeline: Timeline = { id, begin: 0 };
  let next: Pick<Timeline, 'stamp'> = {};

  for (const line of text.split('\n')) {
    const { parent, end } = /^\s*(?<parent>\d+)\s+(?<end>\w+\/\w+)/.exec(line)?.groups ?? {};
    if (end !== undefined) {
      // The agent has promoted a copy on a person's timeline, and another copy can be on a twin of it. Unless the missing stamp is
      // final, the primary would seem to have the WAL of that twin.
      const ancestor = { ...timeline, id: Number(parent) };
      const isEndedByAgent = next.stamp !== undefined;
      ancestors.push(isEndedByAgent ? withFinalStamp(ancestor) : ancestor);

      timeline = { id, begin: parseLsn(end), ...next };
      next = {};
    } else if (line.startsWith(NEXT_STAMP_PREFIX)) {
      next = { stamp: line.slice(NEXT_STAMP_PREFIX.length) };
    } else if (line.startsWith(STAMP_PREFIX)) {
      timeline = { ...timeline, stamp: line.slice(STAMP_PREFIX.length) };
    }
  }
  return { ancestors, timeline };
}

/** Whether a person has begun the timeline. `accepted` are the timelines that count as the agent's. */
export function isManualTimeline({ id, begin, stamp }: Timeline, accepted: readonly Timeline[]): boolean {
  if (stamp !== undefined) return false;

  // Each promotion leaves a history file, and only a timeline without one begins at 0.
  if (begin === 0) return false;

  // A person and the agent can promote two copies at the same byte. If the agent's timeline covered this one, a repair would
  // overwrite the person's work. So only an accepted timeline without a stamp counts.
  return !accepted.some(other => other.id === id && other.begin === begin && other.stamp === undefined);
}
