/** The step in progress, and functions that all parts of the fencer use. */
import { type Duration, milliseconds, seconds } from '../../base/time.ts';
import type { FencerMessage } from '../../messages/fencer.ts';
import type { CommonEffect, DaemonEnv, EffectOf } from '../daemon-messages.ts';
import { type Device, getTimeout, WATCHDOG_AGENT } from './device.ts';
import type { FencerState } from './state.ts';

export type FencerEffect = CommonEffect | EffectOf<'send-to-executor' | 'compute-device-placement' | 'panic'>;

/** The state and the effects of the current step. */
export interface Turn {
  state: FencerState;
  readonly effects: FencerEffect[];
  readonly env: DaemonEnv;
}

export function updateState(turn: Turn, changes: Partial<FencerState>): void {
  turn.state = { ...turn.state, ...changes };
}

/** A number for an executor call or an effect. It is at least the time, so that it was not used before a restart. */
export function createNumber(turn: Turn): number {
  const number = Math.max(turn.state.nextNumber, turn.env.now);
  updateState(turn, { nextNumber: number + 1 });
  return number;
}

export function multicast({ effects }: Turn, body: FencerMessage): void {
  effects.push({ kind: 'multicast', message: { to: 'fencer', body } });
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
  const devices = new Map(
    placement.devices.filter(({ agent }) => agent !== WATCHDOG_AGENT).map(device => [device.id, device]),
  );
  for (const [id, device] of registeredDevices) devices.set(id, device);
  return [...devices.values()].map(device => {
    const metadata = agents.get(device.agent);
    const targetList = targetLists.get(device.id);
    return {
      ...device,
      ...(typeof metadata === 'object' ? { metadata } : {}),
      ...(targetList === undefined ? {} : { targetList }),
    };
  });
}

export const withoutKey = <K, V>(map: ReadonlyMap<K, V>, key: K): ReadonlyMap<K, V> => {
  const copy = new Map(map);
  copy.delete(key);
  return copy;
};

interface AgentRun {
  /** Identifies the executor's result. */
  readonly call: number;
  readonly operation: string;
  readonly timeout: Duration;
  readonly parameters: Readonly<Record<string, string>>;
}

/** Requests one run of a device's agent from the executor. */
export function runAgent({ effects }: Turn, device: Device, run: AgentRun): void {
  const agent = { standard: 'stonith', type: device.agent };
  effects.push({
    kind: 'send-to-executor',
    request: {
      kind: 'execute',
      action: { ...run, asker: 'fencer', resource: device.id, agent, interval: milliseconds(0) },
    },
  });
}

const MONITOR_TIMEOUT = seconds(60);

/** Requests a run of the agent that concerns no target. */
export function queryDevice(turn: Turn, device: Device, action: 'monitor' | 'list'): AgentRun {
  const run = {
    call: createNumber(turn),
    operation: device.parameters[`pcmk_${action}_action`] ?? action,
    timeout: getTimeout(device, action) ?? MONITOR_TIMEOUT,
    parameters: device.parameters,
  };
  runAgent(turn, device, run);
  return run;
}
