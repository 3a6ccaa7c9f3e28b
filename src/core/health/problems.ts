/**
 * The one judgement of the cluster's problems, for the tools, the page, the addresses of load balancers, the metrics and the alerts.
 * `problem-table.ts` has a row for each kind.
 */

import type { HoldKind } from '../cib/retry-note.ts';
import type { Weakness } from '../events/weaknesses.ts';
import type { FencingEvent } from '../report/status/fencing-history.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { applyAcceptance } from './acceptance.ts';
import type { Correction } from './corrections.ts';
import type { ProblemRow, Silence } from './problem-row.ts';
import { PROBLEM_TABLE, type ProblemKind } from './problem-table.ts';
import type { ResourceRow, Viewpoint } from './rows.ts';

/** Something that an administrator should look at. `text`, `details` and `command` are for people: no decision reads them. */
export interface Problem {
  readonly kind: ProblemKind;
  /** `failed`: a service or the protection of data is missing. `note`: a setting that can be forgotten. */
  readonly severity: 'failed' | 'attention' | 'note';
  /** Id of the resource or name of the node; empty for the cluster. */
  readonly subject: string;
  /** The resources and the nodes that it concerns. */
  readonly resources: readonly string[];
  readonly nodes: readonly string[];
  /** A code that tells the causes of one kind apart, or empty. */
  readonly cause: string;
  /** `crm_mon -s` warns of it. */
  readonly warns: boolean;
  /** Its page in the manual, relative to docs/. */
  readonly page: string;
  /** The problem as a sentence without its full stop. */
  readonly text: string;
  /** Further sentences, or empty. */
  readonly details: string;
  /** The one command that ends it once its cause is gone, or empty. A step that needs a verification by a person is in `details`. */
  readonly command: string;
  /** `command` as data, if it is a step or an update of the configuration. */
  readonly correction?: Correction | undefined;
  /** When it began (ISO 8601), if that is known. */
  readonly since: string | null;
  /** The failure behind `failed-operation` or `lost-redundancy`: its node, and whether the resource may no longer run there. */
  readonly failure?: { readonly node: string; readonly isBarring: boolean } | undefined;
  /** The state of `retry` and `no-retry`: the attempts so far, the time of the next one until it is due, or why there is none. */
  readonly retry?:
    | { readonly attempts: number; readonly next: string | null; readonly hold: HoldKind | null }
    | undefined;
}

/** A problem as its finder reports it. Without `resources` and `nodes`, it concerns its subject. */
export interface Finding extends Partial<Omit<Problem, 'warns'>> {
  readonly kind: Problem['kind'];
  readonly severity: Problem['severity'];
  readonly text: string;
  /** Why this finding gives no warning, although its kind does. */
  readonly noWarning?: Silence | undefined;
  /** Likewise for the alert. A `passing` finding does not end an open alert either. */
  readonly noAlert?: Silence | undefined;
  /** Replaces `details` in an alert, if these have the output of an agent. That can contain a secret, and an alert leaves the cluster. */
  readonly alertDetails?: string | undefined;
  /** Its entry in the event history, where that differs from the fields above. Findings with one id share the entry. */
  readonly weakness?: Partial<Weakness> | undefined;
}

export interface FinderContext extends Viewpoint {
  readonly rows: readonly ResourceRow[];
  readonly fencing: readonly FencingEvent[];
  /** The findings of the rehearsed losses of nodes. */
  readonly failovers?: readonly Finding[] | undefined;
  /** The nodes whose loss the event history has. */
  readonly lostNodes?: readonly string[] | undefined;
  /** The nodes whose return an incident waits for. Only the assessment for the alerts has this list. */
  readonly awaitedNodes?: readonly string[] | undefined;
}

type JudgedFinding = Problem & Pick<Finding, 'noAlert' | 'alertDetails' | 'weakness'>;

const SEVERITIES: readonly Problem['severity'][] = ['failed', 'attention', 'note'];

/** The most urgent problems first. */
export function findProblems(status: ClusterStatus, context: FinderContext): readonly Problem[] {
  const problems = runFinders(status, context, Object.values(PROBLEM_TABLE)).map(
    ({ noAlert: _noAlert, alertDetails: _alertDetails, weakness: _weakness, ...problem }) => problem,
  );
  return SEVERITIES.flatMap(severity => problems.filter(problem => problem.severity === severity));
}

/** Runs each finder of these rows once, in the order of the table. */
export function runFinders(
  status: ClusterStatus,
  context: FinderContext,
  rows: readonly ProblemRow[],
): readonly JudgedFinding[] {
  const finders = new Set(rows.flatMap(row => (row.isLiveOnly && context.isSimulated ? [] : row.finders)));
  const findings = [...finders].flatMap(find => find(status, context));

  const isInProcedure = findings.some(({ kind }) => kind === 'running-procedure');
  return findings
    .map(finding => (isInProcedure ? tolerateSideEffect(finding) : finding))
    .map(finding => completeFinding(status, applyAcceptance(status, finding)));
}

const tolerateSideEffect = (finding: Finding): Finding =>
  PROBLEM_TABLE[finding.kind].isSideEffect ? { ...finding, severity: 'note', noAlert: 'passing' } : finding;

function completeFinding(status: ClusterStatus, { noWarning, ...finding }: Finding): JudgedFinding {
  const { kind, severity, subject = '' } = finding;
  const row = PROBLEM_TABLE[kind];
  const warnsOfAttention = row.warns === 'yes' && noWarning === undefined;

  const own = subject === '' || finding.resources || finding.nodes ? [] : [subject];
  const isNode = status.nodeByName.has(subject);
  return {
    subject,
    resources: isNode ? [] : own,
    nodes: isNode ? own : [],
    cause: '',
    details: '',
    command: '',
    since: null,
    ...finding,
    warns: severity === 'failed' || (severity === 'attention' && warnsOfAttention),
    page: finding.page ?? row.page,
  };
}

/** The cluster is well if there is none. */
export const selectFailures = (problems: readonly Problem[]): readonly Problem[] =>
  problems.filter(({ severity }) => severity === 'failed');

/** The problems that give `CLUSTER WARN`. */
export const selectWarnings = (problems: readonly Problem[]): readonly Problem[] =>
  problems.filter(({ warns }) => warns);

/**
 * For the end of a simulation: ids of the resources that should run and do not. The members of an inactive group are
 * not listed again.
 */
export function listInactive(rows: readonly ResourceRow[]): readonly string[] {
  const isInactive = ({ state, cells }: ResourceRow): boolean =>
    (state === 'failed' || state === 'unknown') && Object.keys(cells).length === 0;
  const inactive = new Set(rows.filter(isInactive).map(({ id }) => id));
  return rows
    .filter(({ id, parent }) => inactive.has(id) && (parent === null || !inactive.has(parent)))
    .map(({ id }) => id);
}
