/**
 * Limits on the start of actions, in addition to the orderings in the transition graph. Invariants:
 *
 * 1. No action starts while the CIB lacks the present state of the cluster. Resource actions start on joined nodes only.
 * 2. A node shuts down only when its probes have ended and no resource is migrating to it: what they find or bring has
 *    to be stopped first. An instance is promoted only when all probes of its clone have ended: they may find another
 *    promoted instance. The graph has no ordering for either.
 * 3. No resource starts that may be active on a node which can neither be asked nor fenced (`active-elsewhere.ts`).
 * 4. Without quorum, no resource starts on a node that joined after the quorum was lost: a quorate partition may treat
 *    that node as stopped, and recover its resources without fencing it.
 * 5. A node gets no more parallel actions than its load allows, and at least one besides its carried ones.
 * 6. No resource changes during a stop that it depends on and that the transition lacks (`unplanned-stops.ts`).
 */
import { readRemoteStates } from '../../../cib/remote-states.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { getActionLimit, getBatchLimit, type LoadReport } from '../../../cluster/load.ts';
import type { ControllerMessage } from '../../../messages/controller.ts';
import { type NodeName, nodeName, stripInstanceNumber } from '../../../model/names.ts';
import {
  type ActiveTransition,
  getActionAttribute,
  getActionPhase,
  isProbe,
  type Limits,
} from '../../../transition/active-transition.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import { findMigrationsTo } from '../migration/protocol.ts';
import type { ControllerState } from '../state.ts';
import { type Turn, updateDcState } from '../turn.ts';
import { mayBeActiveElsewhere } from './active-elsewhere.ts';
import { leaveRoom, listCarriedAgents } from './carried-actions.ts';

/** `ready`: the CIB has the present state of the cluster. */
export function limitsFor(
  state: ControllerState,
  activeTransition: ActiveTransition,
  ready: boolean,
): Limits {
  const { settings } = activeTransition.graph;
  const migrationLimit = Number(settings['migration-limit'] ?? -1);
  const loads = state.dcState?.loads ?? new Map<NodeName, LoadReport>();
  const carried = listCarriedAgents(state.dcState, activeTransition);
  const batchLimit = Number(settings['batch-limit'] ?? 0);
  const hasCapacity: Limits['hasRoom'] = (action, running) =>
    findBusyNodes(action).every(busyNode => {
      const runningOnNode = running.filter(
        other => other.kind === 'rsc_op' && findBusyNodes(other).includes(busyNode),
      );
      const load = loads.get(busyNode) ?? UNKNOWN_LOAD;
      const carriedOnNode = carried.filter(other => findBusyNodes(other).includes(busyNode));
      if (runningOnNode.length >= leaveRoom(getActionLimit(load), carriedOnNode, load.actionLimit))
        return false;
      if (migrationLimit <= 0 || !isMigration(action)) return true;
      return runningOnNode.filter(isMigration).length < migrationLimit;
    });
  const levels = [...loads].flatMap(([node, { level }]) => (state.view.peers.has(node) ? level : []));
  return {
    batch: leaveRoom(getBatchLimit(batchLimit, levels, state.view.peers.size), carried, batchLimit),
    hasRoom: (action, running) => {
      if (!ready) return false;
      const node = nodeOf(action);
      if (action.operation === 'do_shutdown') {
        return !hasOpenActions(activeTransition, node) && !hasIncomingMigration(state, node);
      }
      if (action.kind !== 'rsc_op') return true;
      if (node === undefined || !hasJoined(state, node)) return false;
      // Most actions of a large transition wait for capacity, which is the cheaper condition.
      return hasCapacity(action, running) && !isUnsafe(state, activeTransition, action);
    },
  };
}

/** See invariants 2 to 4 and 6. */
function isUnsafe(state: ControllerState, activeTransition: ActiveTransition, action: GraphAction): boolean {
  if (action.operation === 'promote' && hasOpenProbe(state, activeTransition, action)) return true;
  if (state.dcState?.delayedActions.has(action.id) === true) return true;
  return mayBeActiveElsewhere(state, action) || isOnUnknownNode(state, action);
}

/** Nodes report their load before they join. */
const UNKNOWN_LOAD: LoadReport = { level: 'normal', actionLimit: 1 };

/** The nodes that have work with the action: for a migration both. */
function findBusyNodes(action: GraphAction): readonly NodeName[] {
  if (isMigration(action) && action.routerNode === undefined) {
    const partners = ['CRM_meta_migrate_source', 'CRM_meta_migrate_target'].flatMap(
      name => getActionAttribute(action, name) ?? [],
    );
    if (partners.length > 0) return partners.map(nodeName);
  }
  const node = nodeOf(action);
  return node === undefined ? [] : [node];
}

type ThrottleMessage = Extract<ControllerMessage, { readonly kind: 'throttle' }>;

export function handleLoadReport(turn: Turn, from: NodeName, { level, actionLimit }: ThrottleMessage): void {
  const { dcState } = turn.state;
  if (dcState === undefined) return;
  updateDcState(turn, { loads: new Map(dcState.loads).set(from, { level, actionLimit }) });
}

const hasJoined = ({ view, dcState }: ControllerState, node: NodeName): boolean =>
  view.peers.has(node) && dcState?.joins.get(node)?.phase === 'confirmed';

/** Whether the action starts a resource on a node that joined after this partition lost its quorum. */
function isOnUnknownNode({ view, options, quorumMembers }: ControllerState, action: GraphAction): boolean {
  if (view.quorate || options.ignoresQuorum || !options.fencingEnabled) return false;
  if (action.resource?.class === 'stonith') return false;
  if (!['start', 'promote', 'migrate_to'].includes(action.operation)) return false;
  const target = getActionAttribute(action, 'CRM_meta_migrate_target');
  const node = action.operation === 'migrate_to' && target !== undefined ? nodeName(target) : nodeOf(action);
  return node !== undefined && !quorumMembers.has(node);
}

const hasOpenActions = (activeTransition: ActiveTransition, node: NodeName | undefined): boolean =>
  activeTransition.index.actions.some(
    action => action.kind === 'rsc_op' && nodeOf(action) === node && isOpen(activeTransition, action),
  );

const hasIncomingMigration = ({ cib }: ControllerState, node: NodeName | undefined): boolean =>
  cib !== undefined &&
  node !== undefined &&
  [...findMigrationsTo(node, sectionOf(cib, 'status')).values()].some(({ hasEnded }) => !hasEnded);

/**
 * Whether a probe of the clone is outstanding. Probes on remote nodes that are down are left out: their connection may
 * depend on the promotion.
 */
function hasOpenProbe(
  { cib }: ControllerState,
  activeTransition: ActiveTransition,
  { resource }: GraphAction,
): boolean {
  const id = stripInstanceNumber(resource?.id ?? '');
  return activeTransition.index.actions.some(
    action =>
      isProbe(action) &&
      (action.routerNode === undefined ||
        readRemoteStates(cib).get(action.node?.name ?? '')?.isExpectedUp === true) &&
      stripInstanceNumber(action.resource?.id ?? '') === id &&
      isOpen(activeTransition, action),
  );
}

const isOpen = (activeTransition: ActiveTransition, { id }: GraphAction): boolean =>
  ['waiting', 'running'].includes(getActionPhase(activeTransition, id));

const isMigration = ({ operation }: GraphAction): boolean =>
  operation === 'migrate_to' || operation === 'migrate_from';

/** The node that executes the action: for a resource on a remote node, the node with its connection. */
const nodeOf = ({ node, routerNode }: GraphAction): NodeName | undefined => {
  const name = routerNode ?? node?.name;
  return name === undefined ? undefined : nodeName(name);
};
