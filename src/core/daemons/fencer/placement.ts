/** The devices that this node may use according to the CIB, and the metadata of their agents. */

import { sectionOf } from '../../cib/sections.ts';
import type { XmlElement } from '../../xml/element.ts';
import { parseXml } from '../../xml/parse.ts';
import type { DevicePlacement } from '../contract.ts';
import { hostNow } from '../host-clock.ts';
import { readMetadata } from './device.ts';
import { createNumber, getDevices, type Turn, updateState } from './turn.ts';

/** Requests a new placement of devices if the configuration has changed. One computation runs at a time. */
export function updatePlacement(turn: Turn, cib: XmlElement): void {
  updateState(turn, { cib });
  const { placement } = turn.state;
  const configuration = sectionOf(cib, 'configuration');
  if (
    placement.pendingEffect !== undefined ||
    configuration === undefined ||
    configuration === placement.configuration
  )
    return;
  const effect = createNumber(turn);
  updateState(turn, { placement: { ...placement, pendingEffect: effect, configuration } });
  turn.effects.push({ kind: 'compute-device-placement', effect, cib, now: hostNow(turn.env) });
}

/** The rules of the devices' constraints and parameters can have other results now. */
export function handleClockStep(turn: Turn): void {
  const { cib, placement } = turn.state;
  const { configuration: _, ...outdatedPlacement } = placement;
  updateState(turn, { clockSteppedAt: turn.env.now, placement: outdatedPlacement });
  if (cib !== undefined) updatePlacement(turn, cib);
}

export function setPlacement(turn: Turn, effect: number, devices: DevicePlacement): void {
  const { pendingEffect, ...placement } = turn.state.placement;
  if (pendingEffect !== effect) return;
  updateState(turn, { placement: { ...placement, devices, isComputed: true } });
  // The target lists are obsolete: a changed device may fence other nodes.
  updateState(turn, { targetLists: new Map() });
  requestMetadata(turn);
  if (turn.state.cib !== undefined) updatePlacement(turn, turn.state.cib);
}

/** Requests the metadata of all agents for which there is none. */
export function requestMetadata(turn: Turn): void {
  if (!turn.state.executorConnected) return;
  for (const { agent: type } of getDevices(turn.state)) {
    if (turn.state.agents.has(type)) continue;
    updateState(turn, { agents: new Map(turn.state.agents).set(type, 'requested') });
    const agent = { standard: 'stonith', type };
    const request = {
      kind: 'metadata',
      asker: 'fencer',
      request: getAgentNumber(turn, type),
      agent,
    } as const;
    turn.effects.push({ kind: 'send-to-executor', request });
  }
}

/** Request number of an agent: its index in `agents`. */
const getAgentNumber = ({ state }: Turn, type: string): number => [...state.agents.keys()].indexOf(type);

export function recordMetadata(turn: Turn, request: number, xml: string | undefined): void {
  const type = [...turn.state.agents.keys()][request];
  if (type === undefined) return;
  const parsed = xml === undefined ? undefined : parseXml(xml);
  const metadata = parsed?.ok === true ? readMetadata(parsed.root) : 'unavailable';
  updateState(turn, { agents: new Map(turn.state.agents).set(type, metadata) });
}

/** Deletes requests that a lost executor will not answer. They are repeated at the next connection. */
export function clearMetadataRequests(turn: Turn): void {
  const agents = new Map([...turn.state.agents].filter(([, metadata]) => typeof metadata === 'object'));
  updateState(turn, { agents });
}
