/** A standby or a maintenance gets one reminder. The record has its begin, that reminder and its end, so a new DC continues the count. */

import type { Instant } from '../base/time.ts';
import type { ClusterEvent } from './event.ts';

export interface RequestedState {
  /** Its kind and its place, as words. */
  readonly id: string;
  readonly text: string;
  /** The command that ends it. */
  readonly command: string;
}

interface OpenState {
  readonly since: Instant;
  readonly isReminded: boolean;
}

/** The states that have begun and not ended, by their ids. If two DCs have recorded a begin, the first one counts. */
export function indexOpenStates(events: readonly ClusterEvent[]): ReadonlyMap<string, OpenState> {
  const states = new Map<string, OpenState>();
  for (const event of events) {
    if (event.kind !== 'requested-state') continue;

    const known = states.get(event.state);
    const isReminded = known?.isReminded === true || event.step === 'reminded';
    if (event.step === 'ended') states.delete(event.state);
    else states.set(event.state, { since: known?.since ?? event.time, isReminded });
  }
  return states;
}
