/** The decisions of `crm cluster join`. */

import { expectDefined } from '../../../core/base/assert.ts';
import type { CorosyncNode } from '../../../core/corosync/configuration.ts';
import { findNodeByName } from '../../../core/model/names.ts';
import { findFenceCoverage } from '../../../core/scheduler/fence-coverage.ts';
import type { Past } from '../decision.ts';
import type { Action, Task } from './actions.ts';
import {
  type Facts,
  findErasureProblem,
  type HostState,
  isActive,
  listServices,
  selectStates,
} from './facts.ts';
import type { ClusterFiles, ClusterHost } from './operations.ts';
import { applyChange, type Change, checkChange, deleteFromCib, revertChange } from './reconfigure.ts';
import { hasTried, type Next, performOnce, pursue, refuseIf, type Situation, waitOrStop } from './steps.ts';
import { awaitOnline, awaitVotes, listUnits, stopUnit } from './units.ts';

/** A playbook may run `init` on the member at the same time. */
const MEMBER_SECONDS = 120;

const START_SECONDS = 60;

const INSTALL = { kind: 'install-node' } as const;

interface Goal {
  readonly node: CorosyncNode;
  readonly change: Change;
  readonly files: ClusterFiles;
  readonly copy: Task<'copy-to-node'>;
  /** corosync.conf had no entry for this host. */
  readonly isNew: boolean;
  readonly erases: boolean;
}

/** Another cluster can have the same ids, and a cloned host the same name. */
const isMember = ({ hosts, votes }: Facts, own: HostState): boolean =>
  votes?.members.has(own.votes?.ownId ?? 0) === true &&
  hosts.some(
    host => host !== own && host.loadedAddresses.toSorted().join() === own.loadedAddresses.toSorted().join(),
  );

export const hasJoined = (facts: Facts, own: ClusterHost): boolean =>
  selectStates(facts, [own]).some(host => isActive(host, 'pacemaker') && isMember(facts, host));

export const awaitCluster = (
  now: Situation,
  member: ClusterHost & { readonly isConfigured: boolean },
): Next =>
  now.status !== undefined && member.isConfigured
    ? undefined
    : waitOrStop(now, `the cluster on ${member.name}`, MEMBER_SECONDS, `no cluster runs on ${member.name}`);

/**
 * No service is recovered while a lost node is unclean, not even one of another node. So a standby of the new node would not help.
 * A cluster without services can get its devices later.
 */
export function findFencingGap({ status }: Facts, name: string): string | undefined {
  if (status === undefined || !status.options.fencingEnabled) return undefined;
  const isNode = findNodeByName(status.nodes, name) !== undefined;
  const hasServices = status.resources.some(({ flags }) => !flags.fenceDevice);
  if (isNode || !hasServices || !status.options.haveFencing) return undefined;

  if (findFenceCoverage(status, name).obstacle === undefined) return undefined;
  return `nothing could fence ${name}, so its loss would block the recovery of all services. First give it a fence device, or add it to the list of one: "crm resource param DEVICE set pcmk_host_list NODES". --force joins without`;
}

export const awaitJoin = (now: Situation, node: ClusterHost): Next => awaitOnline(now, [node], START_SECONDS);

export const decideJoin = (now: Situation, goal: Goal): Next =>
  hasTried(now, INSTALL) ? (awaitJoin(now, goal.node) ?? awaitVotes(now, [goal.node])) : install(now, goal);

function install(now: Situation, { node, change, files, copy, erases }: Goal): Next {
  const own = expectDefined(findNodeByName(now.hosts, node.name), 'this host');
  // A node that only joins again keeps its choice for the boot.
  const enabledUnits =
    own.configuration === files.configuration && own.hasResources ? own.enabledUnits : listUnits(files);
  const hasTwin = now.attempts.length === 0 && now.votes?.members.has(node.id ?? 0) && !isMember(now, own);
  return (
    refuseIf(hasTwin && `another host is a member with the name ${node.name}`) ??
    refuseIf(!erases && findErasureProblem([own])) ??
    checkChange(now, change) ??
    performOnce(now, copy) ??
    stopUnit(now, [own], 'pacemaker') ??
    applyChange(now, change) ??
    performOnce(now, { ...INSTALL, files, enabledUnits, hosts: [own] })
  );
}

/** An entry without its host counts against the quorum, and the cluster would fence it. A member may have services already. */
export function giveJoinBack(
  now: Situation,
  taken: Past<Action>,
  { node, change, files, isNew }: Goal,
): Next {
  if (!isNew || now.votes?.members.has(node.id ?? 0) || listServices(now, [node]).length > 0)
    return undefined;
  const hosts = selectStates(now, [node]).filter(
    host => hasTried(taken, INSTALL) && host.configuration === files.configuration,
  );
  return (
    pursue(now, { kind: 'uninstall-node', hosts }) ?? revertChange(now, change) ?? deleteFromCib(now, node)
  );
}
