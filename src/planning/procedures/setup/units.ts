/** The steps that start and stop the units of nodes. */

import { parseDocument } from '../../../core/corosync/document.ts';
import { hasQuorumDevice } from '../../../core/corosync/quorum-device.ts';
import { stop, waitAtMost } from '../decision.ts';
import {
  type Facts,
  type HostState,
  hasQuorum,
  isActive,
  isOnline,
  isStopped,
  listNames,
  selectStates,
} from './facts.ts';
import type { ClusterHost, Unit } from './operations.ts';
import { hasTried, type Next, pursue, type Situation } from './steps.ts';

export const START = { kind: 'start-cluster' } as const;

/** Pacemaker waits 20 s for a DC at its first start, and sbd for its disks. */
const START_SECONDS = 180;
const VOTE_MS = 30_000;

const usesDevice = ({ configuration }: Pick<HostState, 'configuration'>): boolean =>
  hasQuorumDevice(parseDocument(configuration).document);

/** The units that a node needs. `sbd` follows Corosync. */
export const listUnits = (host: Pick<HostState, 'configuration'>): readonly Unit[] => [
  'corosync',
  'pacemaker',
  ...(usesDevice(host) ? ['corosync-qdevice' as const] : []),
];

export function startNodes(now: Situation, places: readonly ClusterHost[]): Next {
  const isStarted = (host: HostState) =>
    hasTried(now, START) ? isActive(host, 'pacemaker') : listUnits(host).every(unit => isActive(host, unit));
  return pursue(now, {
    ...START,
    hosts: selectStates(now, places).filter(host => !isStarted(host)),
  });
}

export function stopUnit(now: Situation, places: readonly ClusterHost[], unit: Unit): Next {
  const hosts = selectStates(now, places).filter(host => !isStopped(host, unit));
  return pursue(now, { kind: 'unit', verb: 'stop', unit, hosts });
}

/** Waits until the nodes are online in a cluster with quorum. */
export function awaitOnline(now: Situation, hosts: readonly ClusterHost[], seconds = START_SECONDS): Next {
  const missing = hosts.filter(host => !isOnline(now, host) || !now.status?.quorate);
  if (missing.length === 0) return undefined;
  const causes = now.causes.map(({ text }) => text);
  const hopeless = missing.filter(({ name }) => now.causes.some(({ hopelessHost }) => hopelessHost === name));
  if (hopeless.length > 0) return stop(`not online: ${listNames(hopeless)}`, ...causes);
  const advice = causes.length > 0 ? '' : '. See "journalctl -u corosync -u sbd -u pacemaker" on these nodes';
  return (
    waitAtMost(now, AWAIT_ONLINE, seconds * 1000) ??
    stop(`not online after ${seconds} s: ${listNames(missing)}${advice}`, ...causes)
  );
}

/** The running nodes for which their quorum device does not vote. */
export const listUnvoted = (hosts: readonly HostState[]): readonly HostState[] =>
  hosts.filter(host => !isStopped(host, 'corosync') && !host.votes?.device && usesDevice(host));

/** The wait ends without a failure: a cluster must be able to start while its quorum device is off. */
export const awaitVotes = (now: Situation, places: readonly ClusterHost[]): Next =>
  listUnvoted(selectStates(now, places)).length === 0
    ? undefined
    : waitAtMost(now, 'the vote of the quorum device', VOTE_MS);

export const describeUnvoted = (hosts: readonly HostState[]): string =>
  `the quorum device does not vote for ${listNames(hosts)}; see "journalctl -u corosync-qdevice" there`;

/** After a failure, starts the nodes again that ran at the begin. */
export function restoreNodes(now: Situation, first: Facts, places: readonly ClusterHost[]): Next {
  const hosts = selectStates(
    now,
    selectStates(first, places).filter(host => isActive(host, 'pacemaker')),
  );
  return startNodes(now, hosts) ?? (hasQuorum(first) ? awaitOnline(now, hosts) : undefined);
}

export const AWAIT_ONLINE = 'the nodes to be online';
