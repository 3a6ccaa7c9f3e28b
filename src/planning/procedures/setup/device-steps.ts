/** The decisions that add a quorum device, and that remove it. */

import type { QuorumServer } from './actions.ts';
import { type Facts, type HostState, isActive, isStopped, selectStates } from './facts.ts';
import { MEMBER_UNITS } from './operations.ts';
import { applyChange, type Change, checkChange, revertChange } from './reconfigure.ts';
import { type Next, performOnce, pursue, refuseIf, type Situation } from './steps.ts';
import { awaitVotes, describeUnvoted, listUnvoted } from './units.ts';

const UNIT = 'corosync-qdevice';

interface Addition {
  readonly change: Change;
  readonly server: QuorumServer;
  /** The cluster has had no quorum device. */
  readonly isNew: boolean;
  /** The nodes that lack the vote of this server. */
  readonly clients: readonly HostState[];
}

export function decideDevice(now: Situation, { change, server, isNew, clients }: Addition): Next {
  const isNeeded = change.restartsDevice || clients.some(state => !isStopped(state, 'corosync'));
  const prepare = { kind: 'prepare-device', server, isNew, nodes: change.hosts, clients } as const;
  return (
    checkChange(now, change) ??
    (isNeeded ? performOnce(now, prepare) : undefined) ??
    applyChange(now, change) ??
    startClients(now, selectStates(now, clients))
  );
}

/** A device that does not vote is worse than none: neither of two nodes would survive the other. */
export const giveDeviceBack = (now: Situation, { change, isNew }: Addition): Next =>
  isNew ? (revertChange(now, change) ?? stopClients(now)) : undefined;

export const decideDeviceRemoval = (now: Situation, change: Change): Next =>
  applyChange(now, change) ?? stopClients(now);

/** The unit also starts Corosync. So it is started, and enabled, only where Corosync is. */
function startClients(now: Situation, clients: readonly HostState[]): Next {
  const startsAtBoot = ({ enabledUnits }: HostState) =>
    MEMBER_UNITS.some(unit => enabledUnits.includes(unit));
  const disabled = clients.filter(host => startsAtBoot(host) && !host.enabledUnits.includes(UNIT));
  const hosts = clients.filter(host => isActive(host, 'corosync'));
  const unvoted = listUnvoted(now.hosts);
  return (
    pursue(now, { kind: 'unit', verb: 'enable', unit: UNIT, hosts: disabled }) ??
    performOnce(now, { kind: 'unit', verb: 'restart', unit: UNIT, hosts }) ??
    awaitVotes(now, now.hosts) ??
    refuseIf(unvoted.length > 0 && describeUnvoted(unvoted))
  );
}

export const listClients = ({ hosts }: Facts): readonly HostState[] =>
  hosts.filter(host => !isStopped(host, UNIT) || host.enabledUnits.includes(UNIT));

const stopClients = (now: Situation): Next =>
  pursue(now, { kind: 'remove-device-client', hosts: listClients(now) });
