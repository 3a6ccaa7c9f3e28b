/** Finds the change for "To change this". Each candidate is rehearsed until the cluster has nothing more to do. */
import { findDataRisk } from '../scheduler/explain/data-risks.ts';
import { applyEdit, type Edit } from '../scheduler/explain/edit.ts';
import { collectChanges, type Explanation, type Question } from '../scheduler/explain/explain.ts';
import {
  findResource,
  getPlacements,
  getPlannedActions,
  getPrimitives,
  type Placement,
} from '../scheduler/explain/plan-queries.ts';
import type { CommonFields } from '../scheduler/explain/reason.ts';
import type { Outcome, Remedy } from '../scheduler/explain/remedy.ts';
import { isFencing, listAwaited } from '../scheduler/explain/waits.ts';
import type { Cluster } from '../scheduler/model/cluster.ts';
import { getXmlId } from '../scheduler/model/tree.ts';
import { type Schedule, type ScheduleInput, schedule } from '../scheduler/schedule.ts';
import type { XmlElement } from '../xml/element.ts';
import { rehearse } from './settle.ts';

const MAX_ATTEMPTS = 60;

/**
 * Finds the smallest change of the CIB that achieves the goal of an explanation. Candidates are the changes that
 * the reasons name: each alone, then all for one node, then all together. Changes that endanger data come last.
 * Each attempt computes at least one schedule.
 */
export function findRemedy(
  input: ScheduleInput,
  { question, explanation }: { readonly question: Question; readonly explanation: Explanation },
): Remedy | undefined {
  const present = schedule(input);
  const { cluster } = present;
  const before = readOutcome(input, present, { question, explanation });
  const listRisks = (changes: readonly Edit[]) =>
    changes.flatMap(change => findDataRisk(cluster, change) ?? []);
  const attempts = [
    ...listAttempts(explanation, change => listRisks([change]).length === 0),
    ...listAttempts(explanation, () => true).filter(changes => listRisks(changes).length > 0),
  ];
  for (const changes of attempts.slice(0, MAX_ATTEMPTS)) {
    const cib = applyEdits(input.cib, changes);
    if (cib === input.cib) continue;
    const outcome = readOutcome(input, schedule({ ...input, cib }), { question, explanation });
    if (achievesGoal(explanation, before, outcome)) return { changes, outcome, risks: listRisks(changes) };
  }
  return undefined;
}

/** Effort for the administrator: the lowest is tried first. */
const EFFORT: Readonly<Record<Edit['kind'], number>> = {
  'clear-failures': 0,
  'restore-connection': 1,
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

function readOutcome(
  input: ScheduleInput,
  first: Schedule,
  {
    question,
    explanation: { subject, node },
  }: { readonly question: Question; readonly explanation: Explanation },
): Outcome {
  const { cluster } = first;
  if (question.about === 'resource') {
    const last = rehearse(input, [first]).end.cluster;
    return {
      kind: 'placements',
      resource: subject,
      placements: getPlacements(last, subject).filter(placement => isReached(last, placement)),
      isBlocked: findResource(last, subject)?.flags.blocked === true,
      fencedNodes: listFencedNodes(cluster, subject),
    };
  }
  const isPlanned = getPlannedActions(cluster).some(
    action => action.key === subject && (node === undefined || action.node?.name === node),
  );
  return { kind: 'action', action: subject, isPlanned };
}

/** A start that is still planned at the end of the rehearsal never begins, for example after a fencing without a device. */
const isReached = ({ resources }: Cluster, { resource, node }: Placement): boolean =>
  resources
    .flatMap(getPrimitives)
    .some(part => getXmlId(part) === resource && part.activeOn.some(({ name }) => name === node));

function listFencedNodes(cluster: Cluster, id: string): readonly string[] {
  const resource = findResource(cluster, id);
  return resource === undefined
    ? []
    : listAwaited(resource)
        .filter(isFencing)
        .flatMap(({ node }) => node?.name ?? []);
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
