/** Finds processes that hang, which Corosync does not notice: see rule 4 of `process-group.ts`. */

import { addDuration, earliest, type Instant, milliseconds } from '../base/time.ts';
import { updateState } from '../base/turn.ts';
import type { Greeting, ProcessKey } from './process-frames.ts';
import { type Process, type State, type Turn, transmit } from './process-group-state.ts';

/** Longest time between two signs of life of a process. */
export const ALIVE_INTERVAL = milliseconds(5000);
/** A process without a frame in this number of intervals is excluded. */
const MAX_SILENT_TICKS = 3;

export function livenessDeadline<Payload>({
  self,
  lastTickAt,
  lastAliveAt,
}: State<Payload>): Instant | undefined {
  if (self === undefined) return undefined;
  return earliest(addDuration(lastTickAt, ALIVE_INTERVAL), addDuration(lastAliveAt, ALIVE_INTERVAL));
}

export function checkLiveness<Payload>(turn: Turn<Payload>): void {
  const { self, lastAliveAt, lastTickAt } = turn.state;
  if (self === undefined) return;
  if (turn.env.now - lastAliveAt >= ALIVE_INTERVAL) sendSignOfLife(turn);
  if (turn.env.now - lastTickAt >= ALIVE_INTERVAL) countSilence(turn);
}

/**
 * Called for each sign of life that arrives. Each message keeps Corosync's token circling, so the processes send theirs
 * together: that costs no more than a single one.
 */
export function joinSignOfLife<Payload>(turn: Turn<Payload>): void {
  if (turn.env.now - turn.state.lastAliveAt >= ALIVE_INTERVAL / 2) sendSignOfLife(turn);
}

function sendSignOfLife<Payload>(turn: Turn<Payload>): void {
  updateState(turn, { lastAliveAt: turn.env.now });
  transmit(turn, { kind: 'alive' });
}

function countSilence<Payload>(turn: Turn<Payload>): void {
  updateState(turn, { lastTickAt: turn.env.now });
  // Only an interval counts in which a frame of this process has returned. Otherwise Corosync is slow or forms a ring,
  // or this process was suspended itself.
  if (turn.state.processes.get(turn.state.self ?? '')?.silentTicks !== 0) return;

  // An exclusion takes effect only when it arrives, so that all nodes drop the process at the same place in the order.
  const processes = new Map<ProcessKey, Process>();
  for (const [key, process] of turn.state.processes) {
    const silentTicks = process.silentTicks + 1;
    processes.set(key, { ...process, silentTicks });
    if (silentTicks >= MAX_SILENT_TICKS && !process.isExcluded)
      transmitExclusion(turn, key, process.greeting);
  }
  updateState(turn, { processes });
}

export function transmitExclusion<Payload>(
  turn: Turn<Payload>,
  process: ProcessKey,
  greeting: Greeting | undefined,
): void {
  transmit(turn, { kind: 'exclude', process, incarnation: greeting?.incarnation ?? '' });
}
