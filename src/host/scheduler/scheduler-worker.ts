/** The worker thread of `scheduler-thread.ts`. */
import { parentPort, workerData } from 'node:worker_threads';
import { expectDefined } from '../../core/base/assert.ts';
import { restrictRemoteNodes } from '../../core/cib/remote-support.ts';
import { describeDecisions } from '../../core/report/decisions.ts';
import { placeDevices } from '../../core/scheduler/device-placement.ts';
import { type ScheduleInput, schedule } from '../../core/scheduler/schedule.ts';
import { reuseEqualBranches } from '../../core/xml/edit.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { localTimeZone } from '../../system/clock.ts';
import { InputSeries, type SchedulerInput } from './input-series.ts';
import type { InputReport, SchedulerReply, SchedulerRequest, WorkerData } from './scheduler-thread.ts';
import { releaseLock, runWithLock } from './termination-lock.ts';

const port = expectDefined(parentPort, 'port of the worker thread');
const { inputFolder, lock } = workerData as WorkerData;
const series = new InputSeries(inputFolder);
releaseLock(lock);

port.on('message', (request: SchedulerRequest) => {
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

/**
 * Replaces unchanged branches of the CIB by those of the previous one. The thread receives each CIB as a copy, but the
 * scheduler's caches recognize a branch only by its identity.
 */
function shareWithPrevious(cib: XmlElement): XmlElement {
  previousCib = previousCib === undefined ? cib : reuseEqualBranches(previousCib, cib);
  return previousCib;
}

const post = (message: SchedulerReply | InputReport): void => port.postMessage(message);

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
  cib,
  now,
  transition,
}: Extract<SchedulerRequest, { readonly kind: 'transition' }>): void {
  clearTimeout(idleSave);
  const supported = restrictRemoteNodes(shareWithPrevious(cib));
  const plan = schedule({
    cib: supported.cib,
    now,
    timeZone: localTimeZone,
    transition,
    previousHistories,
  });
  const { graph, problems, status } = plan;
  previousHistories = status.nodeHistories;
  post({
    kind: 'transition',
    effect,
    result: { graph, decisions: describeDecisions(plan), problems: [...supported.problems, ...problems] },
  });
  const input = { cib: supported.cib, now, problems, options: status.options.values };
  const save = () => runWithLock(lock, () => saveInput(transition, input));
  if (graph.synapses.length > 0) save();
  else idleSave = setTimeout(save, IDLE_SAVE_DELAY_MS);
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
