/** The changes that may be a remedy, in the sequence in which they are rehearsed. */

import { readHealingNotes } from '../cib/healing-notes.ts';
import { formatPreferId, isCommandId } from '../model/command-ids.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { OCF } from '../model/operation-status.ts';
import { parseMissingSecret } from '../model/secrets.ts';
import type { Edit } from '../scheduler/explain/edit.ts';
import { collectChanges, type Explanation } from '../scheduler/explain/explain.ts';
import { findResource, getPrimitives, isWithin } from '../scheduler/explain/plan-queries.ts';
import { type CommonFields, flattenReasons, type Reason } from '../scheduler/explain/reason.ts';
import type { Cluster } from '../scheduler/model/cluster.ts';
import type { Resource } from '../scheduler/model/resource.ts';
import { getRootResource, getTopResource } from '../scheduler/model/tree.ts';
import { readPromotionScore } from '../scheduler/variants/promotable.ts';
import { listAvoidedNodes } from '../status/avoided-nodes.ts';
import { listAwaitedVoters } from '../status/voters.ts';
import { isAdvisable } from './advisable-edits.ts';

export type Candidate = readonly Edit[];

/** Effort for the administrator: the lowest is tried first. Up to `move`, all constraints and options stay. */
const EFFORTS: Readonly<Record<Edit['kind'], number>> = {
  'clear-failures': 0,
  'correct-parameters': 0,
  'install-software': 0,
  'start-remote': 0,
  'restore-connection': 1,
  'end-standby': 1,
  'end-maintenance': 1,
  'cancel-shutdown': 2,
  'set-meta': 3,
  'prefer-node': 4,
  move: 5,
  'delete-constraint': 6,
  'disable-operation': 7,
  'clear-history': 8,
  'stop-by-hand': 8,
  'reset-health': 9,
  'node-online': 10,
  'gain-quorum': 11,
  'add-fence-device': 12,
  'set-option': 13,
  'grant-ticket': 14,
  'confirm-fencing': 15,
  'end-quorum-wait': 15,
};

/** The constraint of a move or ban is meant to be deleted. */
const getEffort = (edit: Edit): number =>
  edit.kind === 'delete-constraint' && isCommandId(edit.constraint) ? 1 : EFFORTS[edit.kind];

const keepsConstraints = (edit: Edit): boolean => getEffort(edit) <= EFFORTS.move;

/**
 * The changes that the reasons name: each alone, all for one node, and all together. First those that keep the constraints,
 * and these also with a move. None removes a protection of data.
 */
export function listCandidates(
  cluster: Cluster,
  explanation: Explanation,
  isAllowed: (edit: Edit) => boolean,
): readonly Candidate[] {
  const { reasons } = explanation;
  const listEdits = (selected: readonly Reason[]): Candidate =>
    distinct(
      collectChanges(selected).flatMap(edit =>
        addReturns(cluster, nameOnce(cluster, addRepair(cluster, edit))),
      ),
    )
      .filter(edit => isAllowed(edit) && isAdvisable(cluster, explanation, edit))
      .sort((left, right) => getEffort(left) - getEffort(right));
  const listEditsFor = (name: string): Candidate =>
    listEdits(reasons.filter(({ node = name }: CommonFields) => node === name));
  const edits = listEdits(reasons);
  const nodes = new Set(reasons.flatMap(({ node }: CommonFields) => node ?? []));
  const combine = (isSelected: (edit: Edit) => boolean): readonly Candidate[] =>
    [...edits.map(edit => addReturns(cluster, edit)), ...[...nodes].map(listEditsFor), edits].map(list =>
      list.filter(isSelected),
    );
  const moves = listMoves(cluster, explanation).filter(isAllowed);
  // The move comes first: after the other changes alone, the service could settle on another node.
  const addMoves = (isSelected: (edit: Edit) => boolean): readonly Candidate[] =>
    moves.map(move => [
      move,
      ...listEditsFor(move.node).filter(edit => isSelected(edit) && !endsMove(edit, move)),
    ]);
  return distinct([
    ...combine(keepsConstraints),
    ...moves.map(move => [move]),
    ...addMoves(edit => getEffort(edit) <= EFFORTS['end-standby']),
    ...addMoves(keepsConstraints),
    ...combine(() => true),
    ...addMoves(() => true),
  ])
    .filter(({ length }) => length > 0)
    .map(putStartLast);
}

const permitsStart = (edit: Edit): boolean =>
  edit.kind === 'set-meta' && ['target-role', 'is-managed', 'maintenance'].includes(edit.name);

/** The rehearsal makes all changes at once, and an administrator one by one. A service that starts before the others can settle on another node. */
const putStartLast = (edits: Candidate): Candidate =>
  edits.toSorted((left, right) => Number(permitsStart(left)) - Number(permitsStart(right)));

const distinct = <Value>(values: readonly Value[]): Value[] => [
  ...new Map(values.map(value => [JSON.stringify(value), value])).values(),
];

/** The instances of an anonymous clone share their failures. */
function nameOnce({ status }: Cluster, edit: Edit): Edit {
  if (edit.kind !== 'clear-failures' && edit.kind !== 'install-software') return edit;
  if (status.resourceById.get(edit.resource)?.flags.unique) return edit;
  return { ...edit, resource: stripInstanceNumber(edit.resource) };
}

/** In these cases the next probe or start has the same result again: a cleanup alone is no remedy. */
function addRepair({ status }: Cluster, edit: Edit): Edit {
  if (edit.kind !== 'clear-failures' && edit.kind !== 'clear-history') return edit;
  const { activeOn = [] } = status.resourceById.get(edit.resource) ?? {};
  if (edit.kind !== 'clear-failures') return activeOn.length > 1 ? { ...edit, kind: 'stop-by-hand' } : edit;
  const remote = status.nodeByName.get(edit.resource);
  if (remote?.kind === 'remote' && !remote.online) return { ...edit, kind: 'start-remote' };
  const resource = stripInstanceNumber(edit.resource);
  const {
    operation = '',
    interval,
    exitStatus,
    exitReason,
  } = status.failures.findLast(
    failure => failure.node.name === edit.node && stripInstanceNumber(failure.resource) === resource,
  )?.record ?? {};
  const parameter = parseMissingSecret(exitReason);
  if (parameter !== undefined) return { ...edit, repair: { kind: 'secret', parameter } };
  if (exitStatus === OCF.notInstalled) return { ...edit, kind: 'install-software' };
  const isRejected = exitStatus === OCF.notConfigured || exitStatus === OCF.invalidParameter;
  // The cluster clears the failure of these operations when the parameters change.
  if (isRejected && /^(?:start|monitor)$/.test(operation)) return { kind: 'correct-parameters', resource };
  // The fencing has deleted the record of this failure, and the same failure would get the node fenced again.
  const fenced = readHealingNotes(status.cib).fenced.find(
    failure => failure.node === edit.node && stripInstanceNumber(failure.resource) === resource,
  );
  if (operation === '' && fenced !== undefined)
    return { ...edit, repair: { kind: 'operation', operation: fenced.operation } };
  const facts = status.resourceById.get(edit.resource);
  // A crash loop has good starts, too.
  if (interval !== 0 && facts !== undefined && listAvoidedNodes(status, facts).includes(edit.node))
    return { ...edit, repair: { kind: 'operation', operation: 'monitor' } };
  // A service whose recurring monitor has failed was able to start there.
  if (interval !== 0) return edit;
  return { ...edit, repair: { kind: 'operation', operation: operation === 'monitor' ? 'probe' : operation } };
}

/** Quorum returns with nodes, and these can get the service. */
function addReturns({ status }: Cluster, edit: Edit): Candidate {
  if (edit.kind !== 'gain-quorum') return [edit];
  const absent = status.nodes.filter(({ kind, online }) => kind === 'cluster' && !online);
  return [...absent.map(({ name }): Edit => ({ kind: 'node-online', node: name })), edit];
}

type Move = Extract<Edit, { readonly kind: 'move' }>;

const endsMove = (edit: Edit, { resource }: Move): boolean =>
  edit.kind === 'delete-constraint' && edit.constraint === formatPreferId(resource);

/** The moves of the resources that the subject must run with, and of the subject itself to the node of the question. */
function listMoves(cluster: Cluster, { subject, node, goal, reasons }: Explanation): readonly Move[] {
  if (goal !== 'runs' && goal !== 'runs-on-node') return [];
  const createMove = (id: string, node: string, role: Move['role']): readonly Move[] => {
    const part = findResource(cluster, id);
    const root = part && getRootResource(part);
    const hasInstances = root?.kind === 'clone' || root?.kind === 'bundle';
    if (root === undefined || hasInstances !== (role === 'Promoted')) return [];
    return hasInstances && !mayPromote(root, node) ? [] : [{ kind: 'move', resource: root.id, node, role }];
  };
  const ofPartners = flattenReasons(reasons).flatMap(reason =>
    reason.kind === 'colocation' && reason.partner === reason.primary && reason.colocationScore > 0
      ? createMove(reason.partner, reason.node, reason.needsPromotion ? 'Promoted' : 'Started')
      : [],
  );
  const ofSubject = goal === 'runs-on-node' && node !== undefined ? createMove(subject, node, 'Started') : [];
  return distinct([...ofPartners, ...ofSubject]);
}

/** The constraint of a move would also promote a replica that its agent has not accepted as a primary. */
const mayPromote = (root: Resource, name: string): boolean =>
  getPrimitives(root).some(primitive => {
    const node = primitive.activeOn.find(other => other.name === name);
    const instance = getTopResource(primitive).children.find(child => isWithin(primitive, child));
    return node !== undefined && instance !== undefined && (readPromotionScore(instance, node) ?? -1) >= 0;
  });

/** Proposes to confirm that the lost nodes among the reasons are off. An unclean node that is still a member is certainly not off. */
export function listConfirmations(cluster: Cluster, { reasons }: Explanation): Candidate {
  const nodes = listAwaitedVoters(cluster.status);
  const needsQuorum = flattenReasons(reasons).some(({ kind }) => kind === 'no-quorum');
  if (needsQuorum && nodes.length > 0) return [{ kind: 'end-quorum-wait', nodes }];
  return distinct(
    flattenReasons(reasons).flatMap((reason): Candidate => {
      const node = reason.kind === 'node-unclean' ? cluster.nodeByName.get(reason.node) : undefined;
      const isLost = node?.status.kind === 'cluster' && !node.status.online;
      return isLost ? [{ kind: 'confirm-fencing', node: node.name }] : [];
    }),
  );
}
