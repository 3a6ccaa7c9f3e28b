/** Which files a former primary owes to the WAL archive (rule 8). */
import { holds, type Mark, type Position, withFinalStamp, withoutEnd } from '../replication/position.ts';

export interface UnarchivedFile {
  readonly name: string;
  /** The end of a segment, or the beginning of the timeline of a history file. */
  readonly end: Mark;
}

/**
 * A restore follows the history of the primary, and needs each file of it. The segment with the fork is not among them: the next
 * timeline has its own file for that place. The other files have WAL that has diverged, perhaps under a name that the primary uses.
 */
export const belongsInArchive = ({ end }: UnarchivedFile, primary: Position): boolean =>
  holds(withoutEnd(primary), { ...end, timeline: withFinalStamp(end.timeline) });
