/**
 * The scores and the states of the copies of PostgreSQL and MariaDB. They are a released format: the nodes of other releases read the
 * conditions and the phrases that this file declares. All other words in the details are free. Only `readCopyState` looks for a phrase,
 * and each decision reads its fields. A second attribute cannot carry these: the two would change at different times.
 */
import { joinState, parseState } from '../cib/copy-attributes.ts';

/** Scores only guide the scheduler. The action `promote` decides again. */
export const SCORES = {
  primary: '1000',
  /** So a restart leaves the primary on its node. */
  stoppedPrimary: '200',
  recorded: '100',
  /** Its standby is ready sooner, and may lack the cause of the crash. */
  crashedPrimary: '50',
  /** Before a switchover, the primary makes this standby the synchronous one. */
  streaming: '10',
  /** A constraint would outweigh any other negative score. */
  never: '-INFINITY',
} as const;

type Condition =
  | 'primary'
  | 'synchronous standby'
  | 'standby'
  | 'starting'
  | 'stopped'
  /** There is no primary, and this copy cannot become it. */
  | 'waiting'
  | 'repairing'
  /** The agent cannot do its work. It tries again. */
  | 'hindered'
  /** The data conflict with those of the primary, or are a person's work. */
  | 'conflict';

/** The details of a strict primary without a standby. */
export const COMMITS_WAIT = 'commits wait for a standby';

/** The details of a primary, or of a `hindered` standby, whose WAL stands still. */
export const WAL_STALLED = 'the disk of its WAL does not answer';

/** The begin of the details of a standby that gets no WAL from its primary. */
export const NOT_CONNECTED = 'not connected to';

/** The end of the details of a `waiting` copy that answers no query. */
export const NO_SERVER = '; its server accepts no connections';

/** In the details of a copy whose host has lost the folder beside the data. */
export const NO_PASSWORD = 'this host lacks the password for the replication';

/** The end of the details of a copy that has not streamed since a repair has failed. */
export const AFTER_FAILED_REPAIR = 'an earlier repair has failed';

/** In the details of a copy that a person has restored or promoted, and of each copy that waits for the decision about it. */
export const BY_HAND = 'by hand';

/** In the details of a `waiting` copy, before the name of the node that has these commits. */
export const LACKS_COMMITS = 'lacks commits that were confirmed on';

export const formatState: (condition: Condition, details?: string) => string = joinState;

export interface CopyState {
  /** A later release can add conditions. */
  readonly condition: string;
  /** For people only. */
  readonly details: string;
  readonly isStandby: boolean;
  /** It is a standby, and connected to its primary. */
  readonly isStreaming: boolean;
  readonly hasWaitingCommits: boolean;
  readonly isWalStalled: boolean;
  readonly lacksServer: boolean;
  readonly lacksPassword: boolean;
  readonly hasFailedRepair: boolean;
  /** The copy is a person's work, or waits for the decision about such a copy. */
  readonly isManualConflict: boolean;
  /** The node that has confirmed commits which this copy lacks. */
  readonly newerCopy: string | undefined;
}

export function readCopyState(state: string): CopyState {
  const { condition, details } = parseState(state);
  const isStandby = condition.endsWith('standby');
  const isWaiting = condition === 'waiting';

  // The details of other conditions can quote the error of a program, which may have any words.
  const isUndecided = isWaiting || condition === 'conflict';
  return {
    condition,
    details,
    isStandby,
    isStreaming: isStandby && !details.startsWith(NOT_CONNECTED),
    hasWaitingCommits: details === COMMITS_WAIT,
    isWalStalled: details === WAL_STALLED,
    lacksServer: isWaiting && details.endsWith(NO_SERVER),
    lacksPassword: details.includes(NO_PASSWORD),
    hasFailedRepair: details.endsWith(AFTER_FAILED_REPAIR),
    isManualConflict: isUndecided && details.includes(` ${BY_HAND}`),
    newerCopy: isWaiting ? details.split(` ${LACKS_COMMITS} `)[1]?.replace(NO_SERVER, '') : undefined,
  };
}

/** A further attempt is no end of the trouble: only a copy that streams is. */
export function addFailedRepair(state: string): string {
  const { condition, details } = parseState(state);
  const hasOwnReason = ['hindered', 'waiting', 'conflict'].includes(condition);
  return hasOwnReason ? state : `${state}${details === '' ? ':' : ';'} ${AFTER_FAILED_REPAIR}`;
}
