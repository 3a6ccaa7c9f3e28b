/**
 * The phases of a transition's actions, with the lists and counts that follow from them. A change of a phase updates these for
 * that action and its successors, so no result causes a search of the graph. `active-transition.ts` has the invariants.
 */
import { withEntry } from '../base/map-edits.ts';
import { SparseArray } from '../base/sparse-array.ts';
import type { NodeName } from '../model/names.ts';
import { isMigration } from '../operation-history/operation-record.ts';
import { canFail, countsForBatch, findBusyNodes, getActionAttribute, isProbe } from './actions.ts';
import type { GraphAction } from './graph.ts';
import type { GraphIndex, IndexedSynapse } from './graph-index.ts';

export type Phase = 'waiting' | 'running' | 'confirmed' | 'failed';

/** The running resource actions that involve a node. */
interface NodeWork {
  readonly actions: number;
  readonly migrations: number;
}

export interface Progress {
  readonly index: GraphIndex;
  /** 0 if the transition was not aborted. */
  readonly abortPriority: number;
  /** By position. An action without an entry is waiting. */
  readonly phases: SparseArray<Phase>;
  /** By place: how many inputs of the synapse have ended. */
  readonly endedInputs: SparseArray<number>;
  /** By lane and place: the synapses that fire as soon as the limits allow it. */
  readonly ready: readonly SparseArray<IndexedSynapse>[];
  /** The running actions by position. */
  readonly running: SparseArray<GraphAction>;
  readonly runningExceptMonitors: SparseArray<GraphAction>;
  readonly runningCount: number;
  /** The running actions that count for `batch-limit`. */
  readonly batchSize: number;
  readonly nodeWork: ReadonlyMap<NodeName, NodeWork>;
  /** The probes that have not ended. */
  readonly openProbes: number;
}

/** A shallow copy. The functions below replace its fields, and change no value that the original has. */
export type ProgressDraft = { -readonly [Field in keyof Progress]: Progress[Field] };

export function createProgress(index: GraphIndex): ProgressDraft {
  const { actions, synapses, laneCount } = index;
  const draft: ProgressDraft = {
    index,
    abortPriority: 0,
    phases: SparseArray.ofLength(actions.length),
    endedInputs: SparseArray.ofLength(synapses.length),
    ready: Array.from({ length: laneCount }, () => SparseArray.ofLength(synapses.length)),
    running: SparseArray.ofLength(actions.length),
    runningExceptMonitors: SparseArray.ofLength(actions.length),
    runningCount: 0,
    batchSize: 0,
    nodeWork: new Map(),
    openProbes: actions.filter(isProbe).length,
  };
  setAbortPriority(draft, 0);
  return draft;
}

export const getPhase = ({ phases }: Progress, position: number): Phase => phases.get(position) ?? 'waiting';

export const getNodeWork = ({ nodeWork }: Progress, node: NodeName): NodeWork =>
  nodeWork.get(node) ?? { actions: 0, migrations: 0 };

export const isEnded = (phase: Phase): boolean => phase === 'confirmed' || phase === 'failed';

export function setPhase(draft: ProgressDraft, position: number, phase: Phase): void {
  const { actions, owners, successors } = draft.index;
  const previous = getPhase(draft, position);
  draft.phases = draft.phases.with(position, phase);
  updateReadyList(draft, owners[position] as IndexedSynapse);
  if (previous === 'running') countRunning(draft, position, -1);
  if (phase === 'running') countRunning(draft, position, 1);
  if (!isEnded(phase) && !isEnded(previous)) return;
  const change = Number(isEnded(phase)) - Number(isEnded(previous));
  if (isProbe(actions[position] as GraphAction)) draft.openProbes -= change;
  for (const entry of successors[position] ?? []) {
    draft.endedInputs = draft.endedInputs.with(entry.place, countEndedInputs(draft, entry) + change);
    updateReadyList(draft, entry);
  }
}

export function setAbortPriority(draft: ProgressDraft, priority: number): void {
  draft.abortPriority = priority;
  for (const entry of draft.index.synapses) updateReadyList(draft, entry);
}

function countRunning(draft: ProgressDraft, position: number, change: 1 | -1): void {
  const action = draft.index.actions[position] as GraphAction;
  const entry = change > 0 ? action : undefined;
  draft.running = draft.running.with(position, entry);
  if (action.operation !== 'monitor')
    draft.runningExceptMonitors = draft.runningExceptMonitors.with(position, entry);
  draft.runningCount += change;
  if (countsForBatch(action)) draft.batchSize += change;
  if (action.kind !== 'rsc_op') return;
  for (const node of findBusyNodes(action)) {
    const { actions, migrations } = getNodeWork(draft, node);
    draft.nodeWork = withEntry(draft.nodeWork, node, {
      actions: actions + change,
      migrations: isMigration(action) ? migrations + change : migrations,
    });
  }
}

const countEndedInputs = ({ endedInputs }: Progress, { place }: IndexedSynapse): number =>
  endedInputs.get(place) ?? 0;

function updateReadyList(draft: ProgressDraft, entry: IndexedSynapse): void {
  const isReady =
    countEndedInputs(draft, entry) === entry.inputs.length &&
    entry.actions.length > 0 &&
    entry.actions.every(position => getPhase(draft, position) === 'waiting') &&
    (isRegular(draft, entry) || (draft.abortPriority > 0 && leadsToNotification(entry)));
  const list = draft.ready[entry.lane] as SparseArray<IndexedSynapse>;
  const changed = list.with(entry.place, isReady ? entry : undefined);
  if (changed !== list) draft.ready = draft.ready.with(entry.lane, changed);
}

/** Whether the inputs allow the synapse to fire as planned, and no abort forbids it. */
export const isRegular = (progress: Progress, { synapse, inputs }: IndexedSynapse): boolean =>
  synapse.priority >= progress.abortPriority && inputs.every(position => isSatisfied(progress, position));

export function isSatisfied(progress: Progress, position: number): boolean {
  const phase = getPhase(progress, position);
  return (
    phase === 'confirmed' || (phase === 'failed' && canFail(progress.index.actions[position] as GraphAction))
  );
}

/** The pseudo events at the end of the actions of a group or clone. */
const CLOSING_EVENTS: ReadonlySet<string> = new Set(['running', 'stopped', 'promoted', 'demoted']);

/** Whether a synapse is a notification after actions, or an event between the two. */
function leadsToNotification({ synapse }: IndexedSynapse): boolean {
  const [action] = synapse.actions;
  if (action === undefined) return false;
  return action.operation === 'notify'
    ? getActionAttribute(action, 'CRM_meta_notify_type') === 'post'
    : CLOSING_EVENTS.has(action.operation);
}
