import type { XmlElement } from '../../xml/element.ts';
import type { Cluster } from '../model/cluster.ts';
import { type ScheduleInput, schedule } from '../schedule.ts';
import { type DataRisk, findDataRisk } from './data-risks.ts';
import { applyEdit, type Edit } from './edit.ts';
import { collectChanges, type Explanation, type Question } from './explain.ts';
import { findResource, getPlacements, getPlannedActions, type Placement } from './plan-queries.ts';
import type { CommonFields } from './reason.ts';

/** The smallest change found that alters an answer, and the plan that results. */
export interface Remedy {
  readonly changes: readonly Edit[];
  readonly outcome: Outcome;
  /** Empty unless a change removes a protection of data. */
  readonly risks: readonly DataRisk[];
}

/** The part of a plan that a question is about. */
export type Outcome =
  | { readonly kind: 'action'; readonly action: string; readonly isPlanned: boolean }
  | {
      readonly kind: 'placements';
      readonly resource: string;
      readonly placements: readonly Placement[];
      readonly isBlocked: boolean;
    };

const MAX_ATTEMPTS = 60;

/**
 * Finds the smallest change of the CIB that achieves the goal of an explanation. Candidates are the changes that
 * the reasons name: each alone, then all for one node, then all together. Changes that endanger data come last.
 * Each attempt computes a plan.
 */
export function findRemedy(
  input: ScheduleInput,
  { question, explanation }: { readonly question: Question; readonly explanation: Explanation },
): Remedy | undefined {
  const { cluster } = schedule(input);
  const before = readOutcome(cluster, question, explanation);
  const listRisks = (changes: readonly Edit[]) =>
    changes.flatMap(change => findDataRisk(cluster, change) ?? []);
  const attempts = [
    ...listAttempts(explanation, change => listRisks([change]).length === 0),
    ...listAttempts(explanation, () => true).filter(changes => listRisks(changes).length > 0),
  ];
  for (const changes of attempts.slice(0, MAX_ATTEMPTS)) {
    const cib = applyEdits(input.cib, changes);
    if (cib === input.cib) continue;
    const outcome = readOutcome(schedule({ ...input, cib }).cluster, question, explanation);
    if (achievesGoal(explanation, before, outcome)) return { changes, outcome, risks: listRisks(changes) };
  }
  return undefined;
}

/** Effort for the administrator: the lowest is tried first. */
const EFFORT: Readonly<Record<Edit['kind'], number>> = {
  'clear-failures': 0,
  'end-standby': 1,
  'end-maintenance': 1,
  'cancel-shutdown': 2,
  'set-meta': 3,
  'grant-ticket': 4,
  'delete-constraint': 5,
  'prefer-node': 6,
  'disable-operation': 6,
  'clear-history': 7,
  'reset-health': 8,
  'node-online': 9,
  'gain-quorum': 10,
  'add-fence-device': 11,
  'set-option': 12,
};

function listAttempts(
  { reasons }: Explanation,
  isAllowed: (change: Edit) => boolean,
): readonly (readonly Edit[])[] {
  const changes = collectChanges(reasons)
    .filter(isAllowed)
    .sort((left, right) => EFFORT[left.kind] - EFFORT[right.kind]);
  const nodes = new Set(reasons.flatMap(({ node }: CommonFields) => node ?? []));
  const byNode = [...nodes].map(name =>
    collectChanges(reasons.filter(({ node }: CommonFields) => node === name || node === undefined)).filter(
      isAllowed,
    ),
  );
  return [...changes.map(change => [change]), ...[...byNode, changes].filter(({ length }) => length > 1)];
}

const applyEdits = (cib: XmlElement, edits: readonly Edit[]): XmlElement =>
  edits.reduce((changed, edit) => applyEdit(changed, edit) ?? changed, cib);

function readOutcome(cluster: Cluster, question: Question, { subject, node }: Explanation): Outcome {
  if (question.about === 'resource') {
    const isBlocked = findResource(cluster, subject)?.flags.blocked === true;
    return { kind: 'placements', resource: subject, placements: getPlacements(cluster, subject), isBlocked };
  }
  const isPlanned = getPlannedActions(cluster).some(
    action => action.key === subject && (node === undefined || action.node?.name === node),
  );
  return { kind: 'action', action: subject, isPlanned };
}

function achievesGoal({ goal, node }: Explanation, before: Outcome, after: Outcome): boolean {
  if (before.kind === 'action') return after.kind === 'action' && before.isPlanned !== after.isPlanned;
  if (after.kind === 'action') return false;
  switch (goal) {
    case 'runs':
      return after.placements.length > before.placements.length;
    case 'runs-on-node':
      return countOn(after.placements, node) > countOn(before.placements, node);
    case 'unblocked':
      return !after.isBlocked;
    case 'different-plan':
      return JSON.stringify(after.placements) !== JSON.stringify(before.placements);
  }
}

const countOn = (placements: readonly Placement[], node: string | undefined): number =>
  placements.filter(placement => placement.node === node).length;
