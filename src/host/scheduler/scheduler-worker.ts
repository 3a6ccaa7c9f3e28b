/** The worker thread of `scheduler-thread.ts`. */
import { parentPort, workerData } from 'node:worker_threads';
import { expectDefined } from '../../core/base/assert.ts';
import { assessWeaknesses } from '../../core/health/weaknesses.ts';
import { describeDecisions } from '../../core/report/simulation/decisions.ts';
import { placeDevices } from '../../core/scheduler/device-placement.ts';
import { type ScheduleInput, schedule } from '../../core/scheduler/schedule.ts';
import type { Synapse } from '../../core/transition/graph.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { localTimeZone } from '../../system/clock.ts';
import { InputSeries, type SchedulerInput } from './input-series.ts';
import type { WorkerData, WorkerMessage, WorkerRequest } from './scheduler-thread.ts';
import { releaseLock, runWithLock } from './termination-lock.ts';
import { applyTreeChanges, type TreeChanges } from './tree-changes.ts';

const port = expectDefined(parentPort, 'port of the worker thread');
const { inputFolder, lock } = workerData as WorkerData;
const series = new InputSeries(inputFolder, input =>
  port.postMessage({ kind: 'large-input', input }, [input.data.buffer]),
);
releaseLock(lock);

port.on('message', (request: WorkerRequest) => {
  if (request.kind === 'transition') computeTransition(request);
  else {
    const { effect, cib, now, node } = request;
    post({
      kind: 'device-placement',
      effect,
      placement: placeDevices({ cib, now, timeZone: localTimeZone, node }),
    });
  }
});

let previousCib: XmlElement | undefined;
let previousHistories: ScheduleInput['previousHistories'];

/** The scheduler's caches recognize a branch only by its identity. */
function updateCib(changes: TreeChanges): XmlElement {
  previousCib = applyTreeChanges(previousCib, changes);
  return previousCib;
}

const post = (message: WorkerMessage): void => port.postMessage(message);

/** Delay before the input of a transition without actions is saved, in milliseconds. */
const IDLE_SAVE_DELAY_MS = 1000;

let idleSave: NodeJS.Timeout | undefined;

/**
 * Replies first, then saves the input, so that the controller does not wait for the disk. Of successive transitions
 * without actions, only the last input is saved: compressing each of them would take longer than the changes of the CIB
 * that cause them.
 */
function computeTransition({
  effect,
  changes,
  now,
  transition,
}: Extract<WorkerRequest, { readonly kind: 'transition' }>): void {
  clearTimeout(idleSave);
  const cib = updateCib(changes);
  const plan = schedule({
    cib,
    now,
    timeZone: localTimeZone,
    transition,
    previousHistories,
  });
  const { graph, problems, status } = plan;
  previousHistories = status.nodeHistories;
  const parts = splitSynapses(graph.synapses);
  post({
    kind: 'transition',
    effect,
    result: {
      graph: parts.length === 0 ? graph : { ...graph, synapses: [] },
      decisions: describeDecisions(plan),
      assessment: assessWeaknesses(plan.status),
      problems,
    },
    parts,
  });
  const input = { cib, now, problems, options: status.options.values };
  const save = () => runWithLock(lock, () => saveInput(transition, input));
  if (graph.synapses.length > 0) save();
  else idleSave = setTimeout(save, IDLE_SAVE_DELAY_MS);
}

/** The main thread reads so many in about 20 ms. */
const SYNAPSES_PER_PART = 2000;

function splitSynapses(synapses: readonly Synapse[]): readonly string[] {
  const count = synapses.length > SYNAPSES_PER_PART ? Math.ceil(synapses.length / SYNAPSES_PER_PART) : 0;
  return Array.from({ length: count }, (_, i) =>
    JSON.stringify(synapses.slice(i * SYNAPSES_PER_PART, (i + 1) * SYNAPSES_PER_PART)),
  );
}

function saveInput(transition: number, input: SchedulerInput): void {
  try {
    const path = series.save(input);
    if (path !== undefined) post({ kind: 'input-saved', transition, path });
  } catch (error) {
    post({
      kind: 'input-not-saved',
      transition,
      error: error instanceof Error ? error.message : String(error),
    });
  }
}
