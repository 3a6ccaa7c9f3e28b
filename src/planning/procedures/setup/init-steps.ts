/** The decisions of `crm cluster init`. */

import type { Past } from '../decision.ts';
import type { Action } from './actions.ts';
import {
  type Facts,
  findErasureProblem,
  type HostState,
  listIds,
  listServices,
  selectStates,
} from './facts.ts';
import type { ClusterFiles, ClusterHost } from './operations.ts';
import { hasTried, type Next, performOnce, pursue, refuseIf, type Situation, waitOrStop } from './steps.ts';
import { awaitOnline, restoreNodes, stopUnit } from './units.ts';

const INSTALL = { kind: 'install-node' } as const;

const DISABLE_SBD = { kind: 'unit', verb: 'disable', unit: 'sbd' } as const;

const START_SECONDS = 60;

interface InitGoal {
  /** Absent if an earlier run has created this cluster. */
  readonly files: ClusterFiles | undefined;
  /** Their `sbd` must not start with the new cluster. */
  readonly unfitSbdHosts: readonly ClusterHost[];
  readonly erases: boolean;
}

export const decideInit = (now: Situation, goal: InitGoal): Next =>
  installAll(now, goal) ?? awaitOnline(now, now.hosts, START_SECONDS) ?? setDefaults(now);

export function giveInitBack(now: Situation, taken: Past<Action>, first: Facts): Next {
  if (hasTried(taken, INSTALL)) return undefined;

  // The old cluster may fence with it.
  const users = hasTried(taken, DISABLE_SBD) ? first.hosts.filter(hasEnabledSbd) : [];
  const hosts = selectStates(now, users).filter(host => !hasEnabledSbd(host));
  return pursue(now, { ...DISABLE_SBD, verb: 'enable', hosts }) ?? restoreNodes(now, first, first.hosts);
}

const hasEnabledSbd = ({ enabledUnits }: HostState): boolean => enabledUnits.includes('sbd');

/** The nodes of an old cluster all stop their services before one leaves Corosync. */
function installAll(now: Situation, { files, unfitSbdHosts, erases }: InitGoal): Next {
  if (files === undefined || hasTried(now, INSTALL)) return undefined;
  return (
    refuseIf(!erases && findErasureProblem(now.hosts)) ??
    stopUnit(now, now.hosts, 'pacemaker') ??
    pursue(now, { ...DISABLE_SBD, hosts: selectStates(now, unfitSbdHosts).filter(hasEnabledSbd) }) ??
    performOnce(now, { ...INSTALL, files, hosts: now.hosts })
  );
}

/** Without a stickiness, services move back after each standby or reboot, and are interrupted a second time. */
const RESOURCE_DEFAULTS = { 'resource-stickiness': '1', 'early-monitor': 'true', 'self-heal': 'true' };

function setDefaults(now: Situation): Next {
  if (now.status?.resourceDefaults !== undefined) return undefined;
  return performOnce(now, {
    kind: 'set-defaults',
    values: RESOURCE_DEFAULTS,
    hosts: now.hosts.slice(0, 1),
  });
}

export function decideAdminAddress(now: Situation, address: string): Next {
  // No service starts without fencing.
  const isAwaited = now.status?.options.haveFencing && !listIds(listServices(now)).includes('admin-ip');
  const problem = 'admin-ip has not started; see "crm_resource --why -r admin-ip"';
  return (
    performOnce(now, { kind: 'create-admin-address', address }) ??
    (isAwaited ? waitOrStop(now, 'admin-ip', START_SECONDS, problem) : undefined)
  );
}
