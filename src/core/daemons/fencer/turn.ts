/** The step in progress, and functions that all parts of the fencer use. */

import type { Duration } from '../../base/time.ts';
import { type Turn as MachineTurn, updateState } from '../../base/turn.ts';
import type { FencerMessage, FencingEntry } from '../../messages/fencer.ts';
import { WATCHDOG_AGENT } from '../../model/fence-parameters.ts';
import type { CommonEffect, DaemonEnv, EffectOf } from '../daemon-messages.ts';
import { readFencingTimeout } from '../watchdog-fencing.ts';
import { type Device, isSameDefinition } from './device.ts';
import type { FencerState } from './state.ts';

export type FencerEffect = CommonEffect | EffectOf<'send-to-executor' | 'compute-device-placement' | 'panic'>;

export type Turn = MachineTurn<FencerState, FencerEffect, DaemonEnv>;

/** A number for an executor call or an effect. It is at least the time, so that it was not used before a restart. */
export function createNumber(turn: Turn): number {
  const number = Math.max(turn.state.nextNumber, turn.env.now);
  updateState(turn, { nextNumber: number + 1 });
  return number;
}

export function multicast({ effects }: Turn, body: FencerMessage): void {
  effects.push({ kind: 'multicast', message: { to: 'fencer', body } });
}

/** Adds the target's incarnation, for peers that have joined after the first run. */
export function multicastEntry(turn: Turn, entry: FencingEntry): void {
  const { targetIncarnation } = turn.state.operations.get(entry.id) ?? {};
  multicast(turn, {
    kind: 'result',
    entry,
    ...(targetIncarnation === undefined ? {} : { targetIncarnation }),
  });
}

export function log(turn: Turn, level: 'err' | 'warning' | 'notice' | 'info', text: string): void {
  turn.effects.push({ kind: 'log', level, text });
}

/** Devices that this node may use through an agent, with the metadata and target lists that are available. */
export function getDevices({
  placement,
  registeredDevices,
  agents,
  targetLists,
}: FencerState): readonly Device[] {
  // A device that a client has registered replaces a configured one with the same id.
  const devices = new Map([
    ...placement.devices.map(device => [device.id, device] as const),
    ...registeredDevices,
  ]);
  // The device for the watchdogs runs no agent: see `self-fencing.ts`.
  return [...devices.values()]
    .filter(({ agent }) => agent !== WATCHDOG_AGENT)
    .map(device => {
      const metadata = agents.get(device.agent);
      const targetList = targetLists.get(device.id);
      return {
        ...device,
        ...(metadata === undefined ? {} : { metadata }),
        // A list from before a change of the parameters may be that of another device.
        ...(targetList !== undefined && isSameDefinition(targetList.definition, device)
          ? { targetList }
          : {}),
      };
    });
}

export const findDevice = (state: FencerState, id: string): Device | undefined =>
  getDevices(state).find(device => device.id === id);

/** `fencing-timeout`: for actions that have no timeout of their device or their request. */
export const getDefaultTimeout = ({ state, env }: Turn): Duration => readFencingTimeout(state.cib, env);
