/** The devices that this node may use according to the CIB, and the metadata of their agents. */

import { withEntry, withoutEntry } from '../../base/map-edits.ts';
import { updateState } from '../../base/turn.ts';
import { findNodeState } from '../../cib/node-state.ts';
import { sectionOf } from '../../cib/sections.ts';
import { selectUsableDevices } from '../../operation-history/device-history.ts';
import type { XmlElement } from '../../xml/element.ts';
import { parseXml } from '../../xml/parse.ts';
import type { DevicePlacement } from '../contract.ts';
import { hostNow } from '../host-clock.ts';
import { type Device, readMetadata } from './device.ts';
import type { FencerState } from './state.ts';
import { createNumber, getDevices, log, type Turn } from './turn.ts';

/** Requests a new placement of devices if the configuration has changed. One computation runs at a time. */
export function updatePlacement(turn: Turn, cib: XmlElement): void {
  updateState(turn, { cib });
  selectDevices(turn);

  // `setPlacement` calls this again, for a change during the pending computation.
  const { placement } = turn.state;
  const configuration = sectionOf(cib, 'configuration');
  const hasChanged = configuration !== undefined && configuration !== placement.configuration;
  if (!hasChanged || placement.pendingEffect !== undefined) return;

  const effect = createNumber(turn);
  updateState(turn, { placement: { ...placement, pendingEffect: effect, configuration } });
  turn.effects.push({ kind: 'compute-device-placement', effect, cib, now: hostNow(turn.env) });
}

function selectDevices(turn: Turn): void {
  const { cib, placement } = turn.state;
  const devices = selectUsableDevices(findNodeState(cib, turn.env.node.name), placement.configured);
  updateState(turn, { placement: { ...placement, devices } });
}

/** The rules of the devices' constraints and parameters can have other results now. */
export function handleClockStep(turn: Turn): void {
  const { cib, placement } = turn.state;
  const { configuration: _, ...outdatedPlacement } = placement;
  updateState(turn, { clockSteppedAt: turn.env.now, placement: outdatedPlacement });
  if (cib !== undefined) updatePlacement(turn, cib);
}

export function setPlacement(turn: Turn, effect: number, configured: DevicePlacement): void {
  const { pendingEffect, ...placement } = turn.state.placement;
  if (pendingEffect !== effect) return;
  updateState(turn, { placement: { ...placement, configured, isComputed: true } });
  selectDevices(turn);

  // Drops the lists of devices that are deleted or changed.
  const targetLists = getDevices(turn.state).flatMap(({ id, targetList }) =>
    targetList === undefined ? [] : [[id, targetList] as const],
  );
  updateState(turn, { targetLists: new Map(targetLists) });

  requestMetadata(turn, 'all');
  if (turn.state.cib !== undefined) updatePlacement(turn, turn.state.cib);
}

/** `all`: also the metadata that this node has, because an upgrade of an agent can change them. */
export function requestMetadata(turn: Turn, selection: 'missing' | 'all'): void {
  if (!turn.state.executorConnected) return;
  for (const { agent: type, metadata } of getDevices(turn.state)) {
    if (isRequested(turn.state, type) || (selection === 'missing' && metadata !== undefined)) continue;

    const number = createNumber(turn);
    updateState(turn, { metadataRequests: withEntry(turn.state.metadataRequests, number, type) });
    const agent = { standard: 'stonith', type };
    const request = { kind: 'metadata', asker: 'fencer', request: number, agent } as const;
    turn.effects.push({ kind: 'send-to-executor', request });
  }
}

const isRequested = ({ metadataRequests }: FencerState, agent: string): boolean =>
  [...metadataRequests.values()].includes(agent);

export const isMetadataPending = (state: FencerState, { agent, metadata }: Device): boolean =>
  metadata === undefined && isRequested(state, agent);

/** After a failure the earlier metadata stay in use. */
export function recordMetadata(turn: Turn, request: number, xml: string | undefined): void {
  const type = turn.state.metadataRequests.get(request);
  if (type === undefined) return;
  updateState(turn, { metadataRequests: withoutEntry(turn.state.metadataRequests, request) });

  const parsed = parseXml(xml ?? '');
  if (parsed.ok) updateState(turn, { agents: withEntry(turn.state.agents, type, readMetadata(parsed.root)) });
  else log(turn, 'warning', `cannot read the metadata of the fence agent ${type}`);
}
