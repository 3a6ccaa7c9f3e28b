/** The worker thread of `scheduler-thread.ts`. It uses no file, so that no disk can delay a transition. */

import { parentPort } from 'node:worker_threads';
import { expectDefined } from '../../core/base/assert.ts';
import { describeTransition } from '../../core/healing/compute-transition.ts';
import { heal } from '../../core/healing/heal.ts';
import { assessProblems } from '../../core/health/assessment.ts';
import { placeDevices } from '../../core/scheduler/device-placement.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { Synapse } from '../../core/transition/graph.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { estimateLength } from '../../core/xml/length.ts';
import { localTimeZone } from '../../system/clock.ts';
import { collectGarbageWhenIdle } from '../../system/idle-collection.ts';
import { InputPace } from './input-pace.ts';
import { InputFormatter, type SchedulerInput } from './input-text.ts';
import type { WorkerMessage, WorkerRequest } from './scheduler-thread.ts';
import { applyTreeChanges, type TreeChanges } from './tree-changes.ts';

const port = expectDefined(parentPort, 'port of the worker thread');
const formatter = new InputFormatter();
const pace = new InputPace(() => performance.now());
collectGarbageWhenIdle();

port.on('message', (request: WorkerRequest) => {
  if (request.kind === 'transition') computeTransition(request);
  else if (request.kind === 'assessment') computeAssessment(request);
  else {
    const { effect, changes, now, node } = request;
    post({
      kind: 'device-placement',
      effect,
      placement: placeDevices({ cib: updateCib(changes), now, timeZone: localTimeZone, node }),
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

/** Replies first, then formats the input, so that the controller does not wait for that. */
function computeTransition({
  effect,
  changes,
  now,
  transition,
}: Extract<WorkerRequest, { readonly kind: 'transition' }>): void {
  const healing = heal({
    cib: updateCib(changes),
    now,
    timeZone: localTimeZone,
    transition,
    previousHistories,
  });
  const result = describeTransition(healing);
  const [{ graph, problems }, { status }] = [result, healing.plan];
  previousHistories = status.nodeHistories;
  const parts = splitSynapses(graph.synapses);
  post({
    kind: 'transition',
    effect,
    result: parts.length === 0 ? result : { ...result, graph: { ...graph, synapses: [] } },
    parts,
  });
  const input = { cib: healing.cib, now, problems, options: status.options.values };
  pace.add(result, estimateLength(input.cib), () => sendInput(transition, input));
}

function computeAssessment({
  effect,
  changes,
  now,
  request,
}: Extract<WorkerRequest, { readonly kind: 'assessment' }>): void {
  const status = readClusterStatus({
    cib: updateCib(changes),
    now,
    timeZone: localTimeZone,
    previousHistories,
  });
  post({ kind: 'assessment', effect, assessment: assessProblems(status, request) });
}

/** The main thread reads so many in about 20 ms. */
const SYNAPSES_PER_PART = 2000;

function splitSynapses(synapses: readonly Synapse[]): readonly string[] {
  const count = synapses.length > SYNAPSES_PER_PART ? Math.ceil(synapses.length / SYNAPSES_PER_PART) : 0;
  return Array.from({ length: count }, (_, i) =>
    JSON.stringify(synapses.slice(i * SYNAPSES_PER_PART, (i + 1) * SYNAPSES_PER_PART)),
  );
}

function sendInput(transition: number, input: SchedulerInput): void {
  const text = formatter.format(input);
  if (text !== undefined)
    port.postMessage(
      { kind: 'input', transition, text } satisfies WorkerMessage,
      text.data ? [text.data.buffer] : [],
    );
}
