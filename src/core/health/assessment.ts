/** The problems that alert, for the recorder. The DC computes them in the scheduler's thread, and rehearses nothing. */

import { lookUp } from '../base/table.ts';
import { instant } from '../base/time.ts';
import type { Assessment, AssessmentRequest, Weakness } from '../events/weaknesses.ts';
import { POWER_ON_CLIENT } from '../model/fence-parameters.ts';
import type { FencingEvent } from '../report/status/fencing-history.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import type { AlertRule } from './problem-row.ts';
import { PROBLEM_TABLE, type ProblemKind } from './problem-table.ts';
import { type Finding, type Problem, runFinders } from './problems.ts';
import { formatAlertAdvice, isLeftToFault, listRemedies } from './remedies.ts';
import { listRequestedStates } from './requested-states.ts';
import { listRows } from './rows.ts';
import { addServiceStates } from './service-rows.ts';
import { judgeServices } from './service-states.ts';
import { isPresent, listAbsentNodes } from './unknown-subjects.ts';

/** The id of a weakness begins with its kind and its cause. These words are from earlier releases, whose events stay in the history. */
const RELEASED_KINDS: Readonly<Record<string, ProblemKind>> = {
  replica: 'replica-not-ready',
  vote: 'missing-vote',
  carrier: 'lost-carrier',
  procedure: 'unfinished-procedure',
  quorum: 'no-quorum',
  roll: 'unfinished-procedure',
  commits: 'database-copy',
  unwatched: 'not-running',
  held: 'blocked',
  serving: 'not-serving',
};

/** Undefined for a kind or a cause that sends no alert, and for a kind from a later release. */
function findRule(kind: string, cause: string): AlertRule | undefined {
  const alerts = lookUp(PROBLEM_TABLE, lookUp(RELEASED_KINDS, kind) ?? kind)?.alerts;
  if (alerts === undefined || 'no' in alerts) return undefined;
  const ofCause = lookUp(alerts.byCause ?? {}, cause);
  return ofCause !== undefined && 'no' in ofCause ? undefined : { ...alerts, ...ofCause };
}

function toWeakness(finding: Problem & Finding): Weakness {
  const { kind, cause, resources, nodes, text, weakness } = finding;
  const subjects = [...resources, ...nodes];
  const advice = formatAlertAdvice(finding);
  return { id: [kind, cause, ...subjects].filter(Boolean).join(' '), text, subjects, advice, ...weakness };
}

function mergeWeaknesses<Entry extends Weakness>(weaknesses: readonly Entry[]): readonly Entry[] {
  return [...Map.groupBy(weaknesses, ({ id }) => id).values()].flatMap(same => {
    const text = [...new Set(same.map(weakness => weakness.text))].join('; ');
    const nodes = [...new Set(same.flatMap(weakness => weakness.nodes ?? []))];
    return same.slice(0, 1).map(first => ({ ...first, text, ...(first.nodes && { nodes }) }));
  });
}

const toFailedFencing = (target: string): FencingEvent => ({
  target,
  action: 'off',
  state: 'failed',
  client: '',
  origin: '',
});

const toFailedPowerOn = (target: string): FencingEvent => ({
  ...toFailedFencing(target),
  action: 'on',
  client: POWER_ON_CLIENT,
});

export function assessProblems(
  status: ClusterStatus,
  {
    open = [],
    lostNodes,
    awaitedNodes = [],
    unfencedNodes = [],
    unpoweredNodes = [],
  }: Partial<AssessmentRequest> = {},
): Assessment {
  const rows = Object.values(PROBLEM_TABLE).filter(row => !('no' in row.alerts) || isLeftToFault(row));
  const fencing = [...unfencedNodes.map(toFailedFencing), ...unpoweredNodes.map(toFailedPowerOn)];
  const resources = addServiceStates(listRows(status), judgeServices(status));
  const findings = runFinders(status, { rows: resources, fencing, lostNodes, awaitedNodes }, rows);

  const present = findings.flatMap(finding => {
    const rule = findRule(finding.kind, finding.cause);
    if (rule === undefined || finding.severity === 'note' || finding.noAlert !== undefined) return [];
    return { ...toWeakness(finding), delayMs: rule.afterSeconds * 1000 };
  });

  const passing = findings.filter(({ noAlert }) => noAlert === 'passing').map(toWeakness);
  const found = new Set([...present, ...passing].map(({ id }) => id));
  const absent = open.filter(({ id }) => !found.has(id)).flatMap(weakness => proveAbsence(status, weakness));

  const deadlines = rows
    .flatMap(({ alerts }) => ('no' in alerts ? [] : (alerts.listDeadlines?.(status) ?? [])))
    .filter(time => time >= status.now);
  return {
    present: mergeWeaknesses(present),
    absent,
    remedies: listRemedies(status, findings),
    requestedStates: listRequestedStates(status),
    validUntil: deadlines.length === 0 ? undefined : instant(Math.min(...deadlines)),
  };
}

/** A broken spare that is switched off has no finding either. */
function proveAbsence(
  status: ClusterStatus,
  { id, subjects }: AssessmentRequest['open'][number],
): Assessment['absent'] {
  const [kind = '', cause = ''] = id.split(' ');
  const rule = findRule(kind, cause);
  if (rule === undefined) return [];

  if (rule.endsWithJoin) {
    // A node that was removed from the cluster is not missed either.
    const isAway = status.nodes.some(node => subjects.includes(node.name) && !isPresent(node));
    return isAway ? [] : [{ id, delayMs: 0, isIntermittent: false }];
  }

  const unknown = new Set([...listAbsentNodes(status), ...(rule.listUnknown?.(status) ?? [])]);
  if (subjects.some(subject => unknown.has(subject))) return [];
  return [{ id, delayMs: rule.afterSeconds * 1000, isIntermittent: rule.isIntermittent === true }];
}
