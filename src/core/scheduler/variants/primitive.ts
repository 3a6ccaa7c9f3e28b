import { compareRoles, type Role } from '../../model/role.ts';
import { MINUS_INFINITY } from '../../model/score.ts';
import { hasShutDown } from '../../status/connection-state.ts';
import { ensureFencing } from '../actions/fencing.ts';
import { canMigrate, orderStopsOfOpenMigration, scheduleMigration } from '../actions/migration.ts';
import { createProbe } from '../actions/probes.ts';
import { createRecurringActions } from '../actions/recurring.ts';
import {
  ensureDemote,
  ensurePromote,
  ensureStart,
  ensureStop,
  type Need,
} from '../actions/resource-actions.ts';
import { orderAfterUnfencing } from '../actions/unfencing.ts';
import { assignTo } from '../assign/assign.ts';
import { addNeeds } from '../assign/capacity.ts';
import { addDependentScores } from '../assign/colocated-scores.ts';
import {
  addAllThisWith,
  addAllWithThis,
  addColocated,
  addThisWith,
  addWithThis,
  applyToNodeScores,
  applyToPriority,
  getColocationEffect,
  isMandatory,
  listThisWithColocations,
  listWithThisColocations,
} from '../assign/colocations.ts';
import {
  addNodeScore,
  findBestCandidate,
  hasEligibleNode,
  isEligible,
  setAllowed,
} from '../assign/node-scores.ts';
import { banInsufficientCapacity } from '../assign/utilization.ts';
import { applyLocation } from '../constraints/location.ts';
import { addResourceActions } from '../graph/build-graph.ts';
import { findActionsOnNode } from '../model/action-index.ts';
import { blockAction, is, requireAction, setFlag, setReason } from '../model/action-state.ts';
import type { Colocation } from '../model/constraints.ts';
import { ACTION, ORDER } from '../model/flags.ts';
import type { ColocationUse, PendingAssignment, VariantMethods } from '../model/methods.ts';
import { type Candidate, isAvailable, isOnlineAndClean, type Node } from '../model/node.ts';
import type { Demand } from '../model/origins.ts';
import { relate } from '../model/relation.ts';
import type { Resource } from '../model/resource.ts';
import { recordScores } from '../model/score-records.ts';
import { isShieldedAction } from '../model/shield.ts';
import { findCurrentNode, getActiveNodes, isUniqueClone } from '../model/tree.ts';
import { updateOrderedActions } from '../order/update-actions.ts';
import { createPrimitiveConstraints } from './primitive-constraints.ts';
import { applyShutdownLock } from './shutdown-lock.ts';

/** Assigns a primitive to a node, after the primaries of its colocations. */
function* assign(resource: Resource, prefer: Node | undefined, stopIfFail: boolean): PendingAssignment {
  const { parent } = resource;
  if (parent !== undefined && !parent.isAssigning) yield parent.methods.assign(parent, prefer, stopIfFail);
  if (resource.isAssigned) return resource.assignedNode;
  if (resource.isAssigning) return undefined;
  resource.isAssigning = true;
  const thisWith = listThisWithColocations(resource);
  const withThis = listWithThisColocations(resource);
  if (thisWith.length > 0 || withThis.length > 0) {
    for (const mandatory of [true, false]) {
      for (const colocation of thisWith)
        if (isMandatory(colocation) === mandatory) yield* applyThisWith(colocation, resource);
      for (const colocation of withThis)
        if (isMandatory(colocation) === mandatory) addDependentScores(colocation, resource);
    }
  }
  applyNextRole(resource);
  recordScores(resource, 'primitive');
  chooseNode(resource, prefer, stopIfFail);
  resource.isAssigning = false;
  if (resource.flags.remoteConnection) updateRemoteNode(resource);
  return resource.assignedNode;
}

function applyNextRole(resource: Resource): void {
  const { options, quorate } = resource.cluster.status;
  if (resource.nextRole === 'Stopped') {
    addNodeScore(resource, undefined, MINUS_INFINITY, 'target-role');
  } else if (!quorate && options.noQuorumPolicy === 'freeze') {
    if (compareRoles(resource.nextRole, resource.role) > 0) resource.nextRole = resource.role;
  }
}

/** Chooses a node. An unmanaged resource keeps its role and node. */
function chooseNode(resource: Resource, prefer: Node | undefined, stopIfFail: boolean): void {
  const { options } = resource.cluster.status;
  if (options.fencingEnabled && !options.haveFencing) resource.flags.managed = false;
  if (!resource.flags.managed) {
    resource.nextRole = resource.role;
    assignTo(resource, findCurrentNode(resource)?.defaultCandidate, { force: true, stopIfFail });
  } else if (options.stopAll) {
    assignTo(resource, undefined, { force: true, stopIfFail });
  } else {
    assignToBestNode(resource, prefer, stopIfFail);
  }
}

/**
 * Assigns the primary of a colocation, then adjusts the node scores of the dependent. A colocation of the promoted
 * role, and an optional anti-colocation, is ignored if it leaves no node.
 */
function* applyThisWith(
  colocation: Colocation,
  resource: Resource,
): Generator<PendingAssignment, void, Node | undefined> {
  const { primary, score } = colocation;
  const isRevocable =
    compareRoles(colocation.dependentRole, 'Promoted') >= 0 || (score < 0 && score > MINUS_INFINITY);
  const saved = isRevocable ? resource.allowedNodes.copy() : undefined;
  if (!primary.isAssigned) yield primary.methods.assign(primary, undefined, true);
  resource.methods.applyColocation({ dependent: resource, primary, colocation, forDependent: true });
  if (saved !== undefined && !hasEligibleNode(resource.allowedNodes)) setAllowed(resource, saved);
}

function assignToBestNode(resource: Resource, requested: Node | undefined, stopIfFail: boolean): void {
  const largest = banInsufficientCapacity(resource);
  const preferred = requested ?? largest;
  if (resource.isAssigned) return;
  const best = findBestCandidate(resource, findCurrentNode(resource));
  let chosen =
    preferred === undefined || best === undefined ? undefined : resource.allowedNodes.get(preferred);
  if (chosen !== undefined && best !== undefined) {
    if (chosen.score < best.score || !isEligible(chosen)) chosen = undefined;
  }
  if (chosen === undefined && best !== undefined) chosen = preferCurrentNode(resource, best);
  assignTo(resource, chosen, { force: false, stopIfFail });
}

/** The current node instead of the best one, if its score is the same. */
function preferCurrentNode(resource: Resource, best: Candidate): Candidate {
  if (isUniqueClone(resource.parent) || best.score <= 0 || !isAvailable(best)) return best;
  const current = findCurrentNode(resource);
  if (current === undefined || !isEligible(current.defaultCandidate)) return best;
  const candidate = resource.allowedNodes.get(current);
  return candidate?.score === best.score ? candidate : best;
}

/** A remote node counts as online if its connection is assigned, else as shutting down. */
function updateRemoteNode(connection: Resource): void {
  const node = connection.cluster.nodeByName.get(connection.id);
  if (node === undefined) return;
  if (connection.assignedNode !== undefined && connection.nextRole !== 'Stopped') {
    node.online = !hasShutDown(node.status);
    if (!node.seen) node.unclean = false;
  } else {
    node.shutdown = true;
  }
}

/** The next role on the way from one role (outer key) to another (inner key). */
const NEXT_ROLE: Readonly<Record<Role, Readonly<Record<Role, Role>>>> = {
  Unknown: nextRoles('Unknown', 'Stopped', 'Stopped', 'Stopped', 'Stopped'),
  Stopped: nextRoles('Stopped', 'Stopped', 'Started', 'Unpromoted', 'Unpromoted'),
  Started: nextRoles('Stopped', 'Stopped', 'Started', 'Unpromoted', 'Promoted'),
  Unpromoted: nextRoles('Stopped', 'Stopped', 'Stopped', 'Unpromoted', 'Promoted'),
  Promoted: nextRoles('Stopped', 'Unpromoted', 'Unpromoted', 'Unpromoted', 'Promoted'),
};

function nextRoles(Unknown: Role, Stopped: Role, Started: Role, Unpromoted: Role, Promoted: Role) {
  return { Unknown, Stopped, Started, Unpromoted, Promoted };
}

type ActionScheduler = (resource: Resource, node: Node | undefined, need: Need) => void;

/** The function that schedules the actions between two adjacent roles; `undefined` if there are none. */
function findScheduler(from: Role, to: Role): ActionScheduler | undefined {
  switch (from) {
    case 'Stopped':
      return to === 'Started' || to === 'Unpromoted' ? scheduleStart : undefined;
    case 'Started':
      return to === 'Stopped' ? scheduleStop : to === 'Promoted' ? schedulePromote : undefined;
    case 'Unpromoted':
      return to === 'Stopped' || to === 'Started'
        ? scheduleStop
        : to === 'Promoted'
          ? schedulePromote
          : undefined;
    case 'Promoted':
      return to === 'Promoted' || to === 'Unknown' ? undefined : scheduleDemote;
    case 'Unknown':
      return to === 'Stopped' ? scheduleStop : undefined;
  }
}

/** Whether a multiply active resource goes on running on this node, while its other copies stop. */
const isExpectedNode = (resource: Resource, node: Node | undefined): boolean =>
  resource.stopsUnexpected &&
  resource.isRestarting &&
  compareRoles(resource.nextRole, 'Stopped') > 0 &&
  resource.assignedNode === node;

function scheduleStop(resource: Resource, _node: Node | undefined, requested: Need): void {
  let need = requested;
  for (const current of resource.activeOn) {
    if (isExpectedNode(resource, current)) continue;
    if (resource.partialMigration !== undefined) {
      if (current === resource.partialMigration.target && current === resource.assignedNode) continue;
      if (need === 'optional') need = 'move';
    }
    const action = ensureStop(resource, current, need);
    if (resource.assignedNode === undefined) setReason(action, 'node availability', true);
    else if (resource.isRestarting && resource.stopsUnexpected)
      setReason(action, 'being multiply active', true);
    if (!resource.flags.managed && !isShieldedAction(action)) blockAction(action, 'unmanaged');
    if (resource.flags.needsUnfencing) {
      const unfencing = ensureFencing(resource.cluster, current, { action: 'on', optional: true });
      relate(action, unfencing, ORDER.thenImpliesFirst, 'unfencing-first');
    }
  }
}

function scheduleStart(resource: Resource, node: Node | undefined, need: Need): void {
  const action = ensureStart(resource, node, 'optional');
  if (node !== undefined) orderAfterUnfencing(resource, node, action, ORDER.firstImpliesThen);
  if (is(action, ACTION.runnable) && need !== 'optional') requireAction(action, need);
  if (isExpectedNode(resource, node)) setFlag(action, ACTION.pseudo);
}

function schedulePromote(resource: Resource, node: Node | undefined, need: Need): void {
  const starts = findActionsOnNode(resource, 'start', node);
  if (starts.every(action => is(action, ACTION.runnable))) {
    const action = ensurePromote(resource, node, need);
    if (isExpectedNode(resource, node)) setFlag(action, ACTION.pseudo);
    return;
  }
  for (const action of findActionsOnNode(resource, 'promote', node)) blockAction(action, 'start-impossible');
}

function scheduleDemote(resource: Resource, _node: Node | undefined, need: Need): void {
  for (const current of resource.activeOn) {
    if (!isExpectedNode(resource, current)) ensureDemote(resource, current, need);
  }
}

/** Schedules the actions that take a primitive from its current node and role to the assigned node and next role. */
function createActions(resource: Resource): void {
  if (resource.nextRole === 'Unknown')
    resource.nextRole = resource.assignedNode === undefined ? 'Stopped' : 'Started';
  const nodes = getActiveNodes(resource);
  const current = findCurrentNode(resource);
  for (const node of resource.danglingMigrations) {
    setFlag(ensureStop(resource, node, 'migration-leftover'), ACTION.migrationAbort);
  }
  const isMoving =
    current !== undefined &&
    resource.assignedNode !== undefined &&
    current !== resource.assignedNode &&
    compareRoles(resource.nextRole, 'Started') >= 0;
  let mayMigrate = isMoving && canMigrate(resource, current);
  let needStop: Demand | undefined = isMoving ? 'move' : undefined;
  let isMultiplyActive = false;
  const { partialMigration } = resource;
  const migrationContinues =
    partialMigration !== undefined &&
    mayMigrate &&
    nodes.length === 2 &&
    current === partialMigration.source &&
    resource.assignedNode === partialMigration.target;
  if (partialMigration !== undefined && !migrationContinues) {
    needStop = 'migration-failed';
    resource.partialMigration = undefined;
    mayMigrate = false;
  } else if (partialMigration === undefined) {
    isMultiplyActive = (resource.flags.needsFencing ? nodes : nodes.filter(isOnlineAndClean)).length > 1;
  }
  if (handleMultiplyActive(resource, isMultiplyActive)) needStop = 'multiply-active';
  if (resource.flags.startPending)
    setFlag(ensureStart(resource, resource.assignedNode, 'optional'), ACTION.alwaysInGraph);
  const restart = getRestartNeeds(resource, { isMoving, current });
  scheduleRestart(resource, current, { stop: needStop ?? restart.stop, promote: restart.promote });
  scheduleRoleChanges(resource);
  orderStopsOfOpenMigration(resource);
  createRecurringActions(resource);
  if (mayMigrate && current !== undefined) scheduleMigration(resource, current);
}

function handleMultiplyActive(resource: Resource, isMultiplyActive: boolean): boolean {
  if (!isMultiplyActive) {
    resource.stopsUnexpected = false;
    return false;
  }
  const policy = resource.status.multipleActive;
  if (policy === 'stop_unexpected') resource.stopsUnexpected = true;
  return policy === 'stop_unexpected' || policy === 'stop_start';
}

interface RestartNeeds {
  /** Why the resource must stop; `undefined` if it need not. */
  readonly stop: Demand | undefined;
  readonly promote: boolean;
}

const NO_RESTART: RestartNeeds = { stop: undefined, promote: false };

function getRestartNeeds(
  resource: Resource,
  { isMoving, current }: { readonly isMoving: boolean; readonly current: Node | undefined },
): RestartNeeds {
  if (isMoving) return NO_RESTART;
  if (resource.flags.failed) {
    const stops = resource.flags.stopIfFailed;
    return { stop: stops ? 'recovery' : undefined, promote: !stops && resource.nextRole === 'Promoted' };
  }
  if (resource.flags.blocked) return { stop: 'blocked', promote: false };
  if (
    compareRoles(resource.role, 'Started') > 0 &&
    current !== undefined &&
    resource.assignedNode !== undefined
  ) {
    const action = ensureStart(resource, resource.assignedNode, 'optional');
    if (is(action, ACTION.optional)) return NO_RESTART;
    return { stop: { action, origin: 'stop-before-start' }, promote: false };
  }
  return NO_RESTART;
}

/** Schedules a stop and a start. They are optional unless a stop is needed: an ordering may still require them. */
function scheduleRestart(resource: Resource, current: Node | undefined, needs: RestartNeeds): void {
  resource.isRestarting = true;
  let role = resource.role;
  while (role !== 'Stopped') {
    const next = NEXT_ROLE[role].Stopped;
    const schedule = findScheduler(role, next);
    if (schedule === undefined) break;
    schedule(resource, current, needs.stop ?? 'optional');
    role = next;
  }
  while (
    compareRoles(resource.role, resource.nextRole) <= 0 &&
    role !== resource.role &&
    !resource.flags.blocked
  ) {
    const next = NEXT_ROLE[role][resource.role];
    const schedule = findScheduler(role, next);
    if (schedule === undefined) break;
    const promoteNeed = next === 'Promoted' && needs.promote ? 'recovery' : 'optional';
    schedule(resource, resource.assignedNode, needs.stop ?? promoteNeed);
    role = next;
  }
  resource.isRestarting = false;
}

function scheduleRoleChanges(resource: Resource): void {
  let role = resource.role;
  while (role !== resource.nextRole) {
    const next = NEXT_ROLE[role][resource.nextRole];
    const schedule = findScheduler(role, next);
    if (schedule === undefined) break;
    schedule(resource, resource.assignedNode, 'role');
    role = next;
  }
}

function applyColocation(use: ColocationUse): number {
  if (use.forDependent) return use.primary.methods.applyColocation({ ...use, forDependent: false });
  switch (getColocationEffect(use)) {
    case 'role':
      return applyToPriority(use);
    case 'location':
      applyToNodeScores(use);
      return 0;
    case 'nothing':
      return 0;
  }
}

export const primitiveMethods: VariantMethods = {
  assign,
  createActions,
  createProbe,
  createInternalConstraints: createPrimitiveConstraints,
  applyColocation,
  addColocated,
  addWithThisColocations: (resource, origin, list) => {
    if (resource === origin) {
      addAllWithThis(list, resource.withThisColocations);
      resource.parent?.methods.addWithThisColocations(resource.parent, origin, list);
    } else {
      for (const colocation of resource.withThisColocations)
        if (colocation.explicit) addWithThis(list, colocation);
    }
  },
  addThisWithColocations: (resource, origin, list) => {
    if (resource === origin) {
      addAllThisWith(list, resource.thisWithColocations);
      resource.parent?.methods.addThisWithColocations(resource.parent, origin, list);
    } else {
      for (const colocation of resource.thisWithColocations)
        if (colocation.explicit) addThisWith(list, colocation);
    }
  },
  applyLocation,
  getActionFlags: action => action.flags,
  updateOrderedActions: updateOrderedActions,
  addToGraph: addResourceActions,
  addGraphMeta: (resource, set) => {
    const instance = resource.meta.get('clone');
    if (instance !== undefined) set('CRM_meta_clone', instance);
    const guest = resource.meta.get('remote-node');
    if (guest !== undefined) set('CRM_meta_remote_node', guest);
    for (let ancestor: Resource | undefined = resource; ancestor !== undefined; ancestor = ancestor.parent) {
      if (ancestor.launcher !== undefined) set('CRM_meta_container', ancestor.launcher.id);
    }
    const address = resource.meta.get('external-ip');
    if (address !== undefined) set('pcmk_external_ip', address);
  },
  addUtilization: (resource, _together, needs) => {
    if (!resource.isAssigned) addNeeds(needs, resource, 1);
  },
  applyShutdownLock: applyShutdownLock,
  isActive: resource =>
    resource.activeOn.some(node => node.unclean || node.online || !resource.flags.managed),
};
