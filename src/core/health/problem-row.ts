/** The columns of `problem-table.ts`. */

import type { ClusterStatus } from '../status/cluster-status.ts';
import type { FinderContext, Finding, Problem } from './problems.ts';

/** The only reasons for which a problem gives no warning or no alert. */
export type Silence =
  /** The administrator has asked for that state. */
  | 'requested'
  /** The problem passes by itself. */
  | 'passing'
  /** The fault behind it is reported by itself. */
  | 'incident'
  /** It concerns the configuration. */
  | 'configuration'
  /** Only a rehearsal finds it, and no daemon rehearses. */
  | 'rehearsal'
  /** The alert would need the agent that has failed. */
  | 'circular';

interface NoReport {
  readonly no: Silence;
}

export interface AlertRule {
  /** The problem must last so long. */
  readonly afterSeconds: number;
  /** Other values for the findings with one of these causes. */
  readonly byCause?: Readonly<
    Record<string, Pick<AlertRule, 'afterSeconds' | 'isIntermittent' | 'listUnknown'> | NoReport>
  >;
  /** The text of the reference on the findings that alert, if `byCause` or the finder's `noAlert` silences others. */
  readonly only?: string;
  /**
   * The nodes and resources about which the finder has no answer now. Their problems are neither present nor absent. A node that is
   * offline, leaving or in maintenance need not be listed.
   */
  readonly listUnknown?: (status: ClusterStatus) => readonly string[];
  /** The report can pause while the fault lasts. So the problem must also be absent for `afterSeconds`. */
  readonly isIntermittent?: boolean;
  /** The problem is the absence of a node. The join of that node ends it at once, also in a maintenance. */
  readonly endsWithJoin?: boolean;
  /** The times at which the answer can change without a change of the CIB, in milliseconds since 1970. */
  readonly listDeadlines?: (status: ClusterStatus) => readonly number[];
}

export interface ProblemRow {
  /** Several rows can share a finder. */
  readonly finders: readonly ((status: ClusterStatus, context: FinderContext) => readonly Finding[])[];
  /** The end of a simulation lacks the facts that these finders read. */
  readonly isLiveOnly?: boolean;
  /** A procedure causes it for a while, and waits for its end. Meanwhile it is a note. */
  readonly isSideEffect?: boolean;
  /** The usual one first. The meaning names the condition for each other one. */
  readonly severities: readonly Problem['severity'][];
  /** Sentences in Markdown. Links are relative to docs/reference. */
  readonly meaning: string;
  /** The guide with the remedy, relative to docs/. */
  readonly page: string;
  /** Whether `crm_mon -s` warns of it. It always warns of the severity `failed`, and never of a `note`. */
  readonly warns: 'yes' | NoReport;
  /** Whether the agents with `incidents=true` run for it. They never run for a `note`. */
  readonly alerts: AlertRule | NoReport;
}
