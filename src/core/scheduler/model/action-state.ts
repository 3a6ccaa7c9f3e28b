import type { Action } from './action.ts';
import { replaceFlags } from './action-counts.ts';
import { ACTION, has } from './flags.ts';
import type { Demand, Obstacle } from './origins.ts';
import { isShieldedAction } from './shield.ts';

export const is = (action: Action, flag: number): boolean => has(action.flags, flag);

export const setFlag = (action: Action, flag: number): void => {
  replaceFlags(action, action.flags | flag);
};

export const clearFlag = (action: Action, flag: number): void => {
  replaceFlags(action, action.flags & ~flag);
};

/** Makes an optional action required, and records why. */
export function requireAction(action: Action, demand: Demand): void {
  if (isShieldedAction(action)) return;
  if (!is(action, ACTION.optional)) return;
  clearFlag(action, ACTION.optional);
  action.demand = demand;
}

/** Makes a runnable action unrunnable, and records why. A later obstacle replaces `no-node`. */
export function blockAction(action: Action, obstacle: Obstacle): void {
  if (!is(action, ACTION.runnable) && action.obstacle !== 'no-node') return;
  clearFlag(action, ACTION.runnable);
  action.obstacle = obstacle;
}

/** Sets the reason shown to the administrator. Keeps an existing one unless `overwrite` is set. */
export function setReason(action: Action, reason: string | undefined, overwrite = false): void {
  if (action.reason === undefined || overwrite) action.reason = reason;
}

/** Sets the exit status that the agent is expected to return. Any other status is a failure. */
export const setExpectedStatus = (action: Action, status: number): void => {
  action.meta.set('op_target_rc', String(status));
};

export const isRecurring = (action: Action): boolean => action.interval > 0;
