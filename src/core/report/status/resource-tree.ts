import { compareNames } from '../../base/text.ts';
import { stripInstanceNumber } from '../../model/names.ts';
import { compareRoles, type Role } from '../../model/role.ts';
import type {
  ClusterStatus,
  NodeStatus,
  ReplicaStatus,
  ResourceStatus,
} from '../../status/cluster-status.ts';
import { nameList, type Outline, section } from '../outline.ts';
import { briefLines } from './brief.ts';
import { findFailedProbe } from './failed-probes.ts';
import { type LineOptions, resourceLine } from './resource-line.ts';
import {
  getActiveNodes,
  getCurrentNode,
  getStrongestRole,
  getTargetRole,
  hasPart,
  isActive,
  isDisabled,
  isImplicitConnection,
} from './resource-properties.ts';
import { getShownNodes, isPartShown, isShown, type View } from './view.ts';

/** A resource with its parts; empty if none of them is shown. */
export function resourceOutline(
  status: ClusterStatus,
  resource: ResourceStatus,
  view: View,
): readonly Outline[] {
  switch (resource.kind) {
    case 'primitive':
      return [formatLine(status, resource, view)];
    case 'group':
      return [groupOutline(status, resource, view)];
    case 'clone':
      return [cloneOutline(status, resource, view)];
    case 'bundle':
      return [bundleOutline(status, resource, view)];
  }
}

/** The top-level resources that are shown. Inactive ones that were removed from the configuration are not. */
export function shownResources(status: ClusterStatus, view: View): readonly ResourceStatus[] {
  return status.resources.filter(resource => {
    if (isImplicitConnection(resource) && !view.detail && !view.brief && !view.implicit) return false;
    if (resource.flags.removed && !isActive(resource, 'all')) return false;
    if (!isShown(status, resource, view)) return false;
    if (view.byNode && isActive(resource, 'all')) return false;
    return isActive(resource, 'any') ? isOnShownNode(status, resource, view) : view.inactive;
  });
}

function isOnShownNode(status: ClusterStatus, resource: ResourceStatus, view: View): boolean {
  if (view.onlyNode === undefined) return true;
  const nodes = getShownNodes(status, view);
  return getActiveNodes(resource).some(node => nodes.includes(node));
}

const formatLine = (
  status: ClusterStatus,
  resource: ResourceStatus,
  { pending, description, withoutNodes = false }: View,
  options: Pick<LineOptions, 'name' | 'node'> = {},
): string =>
  resourceLine(status, resource, {
    pending,
    withDescription: description,
    withoutNode: withoutNodes,
    ...options,
  });

function formatHeading(words: string, flags: readonly string[]): string {
  return flags.length === 0 ? words : `${words} (${flags.join(', ')})`;
}

function getStateFlags(resource: ResourceStatus): readonly string[] {
  const { maintenance, managed } = resource.flags;
  return [
    ...(isDisabled(resource) ? ['disabled'] : []),
    ...(maintenance ? ['maintenance'] : managed ? [] : ['unmanaged']),
  ];
}

function groupOutline(status: ClusterStatus, group: ResourceStatus, view: View): Outline {
  const active = view.inactive ? group.children : group.children.filter(member => isActive(member, 'any'));
  const hidden = group.children.length - active.length;
  const shownMembers = active.filter(member => isPartShown(status, member, view));
  const missing = hidden === 0 ? [] : [`${hidden} member${hidden === 1 ? '' : 's'} inactive`];
  return section(
    formatHeading(`Resource Group: ${group.id}`, [...missing, ...getStateFlags(group)]),
    view.brief
      ? briefLines(group.children, { ...view, byNode: false, withTotal: true })
      : shownMembers.map(member => formatLine(status, member, view)),
  );
}

function cloneOutline(status: ClusterStatus, clone: ResourceStatus, view: View): Outline {
  const { promotable, unique } = clone.flags;
  const inner = clone.children[0];
  const name = inner === undefined ? '' : stripInstanceNumber(inner.id);
  const flags = [
    ...(promotable ? ['promotable'] : []),
    ...(unique ? ['unique'] : []),
    ...getStateFlags(clone),
  ];
  const sorted = sortInstances(status, clone, view);
  const target = getConfiguredRole(clone);
  const shownNodes = new Set(getShownNodes(status, view));
  const isNodeShown = (node: NodeStatus) => shownNodes.has(node);
  return section(formatHeading(`Clone Set: ${clone.id} [${name}]`, flags), [
    ...sorted.individual.flatMap(instance => resourceOutline(status, instance, view)),
    ...nameList('Promoted', sortNames(sorted.promoted.filter(isNodeShown))),
    ...nameList(
      promotable ? (target === 'Unpromoted' ? 'Unpromoted (target-role)' : 'Unpromoted') : 'Started',
      sortNames(sorted.started.filter(isNodeShown)),
    ),
    ...(view.inactive && !view.detail ? stoppedLines(status, clone, sorted, view) : []),
  ]);
}

interface SortedInstances {
  readonly individual: readonly ResourceStatus[];
  readonly promoted: readonly NodeStatus[];
  readonly started: readonly NodeStatus[];
}

/** Separates the instances that need their own line from those that only appear in a list of nodes. */
function sortInstances(status: ClusterStatus, clone: ResourceStatus, view: View): SortedInstances {
  const individual: ResourceStatus[] = [];
  const promoted: NodeStatus[] = [];
  const started: NodeStatus[] = [];
  for (const instance of clone.children.filter(child => isPartShown(status, child, view))) {
    switch (getAppearance(instance, clone.flags.unique, view)) {
      case 'individual':
        if (view.inactive || isActive(instance, 'any') || instance.kind === 'primitive')
          individual.push(instance);
        break;
      case 'promoted':
        promoted.push(...getActiveNodes(instance));
        break;
      case 'started':
        started.push(...getActiveNodes(instance));
        break;
      case 'stopped':
        break;
    }
  }
  return { individual, promoted, started };
}

type Appearance = 'individual' | 'promoted' | 'started' | 'stopped';

function getAppearance(instance: ResourceStatus, unique: boolean, { detail, pending }: View): Appearance {
  const active = isActive(instance, 'any');
  if (detail) return 'individual';
  if (unique) return 'individual';
  if (pending && instance.pendingAction !== undefined) return 'individual';
  if (!active) return 'stopped';
  const hasProblem = hasPart(instance, ({ flags }) => flags.removed || !flags.managed || flags.failed);
  if (hasProblem || !isActive(instance, 'all')) return 'individual';
  const [node, ...others] = getActiveNodes(instance);
  if (node === undefined || others.length > 0 || (!node.online && node.unclean)) return 'individual';
  return compareRoles(getStrongestRole(instance), 'Unpromoted') > 0 ? 'promoted' : 'started';
}

const sortNames = (nodes: readonly NodeStatus[]): readonly string[] =>
  nodes.map(({ name }) => name).sort(compareNames);

/** Lists the nodes without an instance, by state. Empty if the other lists name as many nodes as clone-max. */
function stoppedLines(
  status: ClusterStatus,
  clone: ResourceStatus,
  { promoted, started }: SortedInstances,
  view: View,
): readonly string[] {
  if (clone.flags.unique || (clone.clone?.max ?? 0) <= promoted.length + started.length) return [];
  // The guest nodes of a bundle are not possible for clones that stand before the bundle in the configuration. With
  // symmetric-cluster=false, the possible nodes are unknown here, and the probed nodes are listed.
  const isPlace = (node: NodeStatus) =>
    clone.allowedNodes.size > 0 ? clone.allowedNodes.has(node.id) : clone.knownOn.has(node);
  const occupiedNodes = new Set(clone.children.flatMap(getActiveNodes));
  const defaultState = getConfiguredRole(clone) === 'Stopped' ? 'Stopped (disabled)' : 'Stopped';
  const groups = new Map<string, string[]>();
  const nodes = getShownNodes(status, view).filter(node => isPlace(node) && !occupiedNodes.has(node));
  for (const node of nodes) {
    const reason = findFailedProbe(status, clone, node.name);
    const state = reason === undefined ? defaultState : `Stopped (${reason})`;
    groups.getOrInsert(state, []).push(node.name);
  }
  return [...groups.keys()]
    .sort()
    .flatMap(state => nameList(state, [...(groups.get(state) ?? [])].sort(compareNames)));
}

function bundleOutline(status: ClusterStatus, bundle: ResourceStatus, view: View): Outline {
  const { replicas = [], image = '' } = bundle.bundle ?? {};
  const words = `Container bundle${replicas.length > 1 ? ' set' : ''}: ${bundle.id} [${image}]`;
  const flags = [
    ...(bundle.flags.unique ? ['unique'] : []),
    ...getStateFlags(bundle).filter(flag => flag !== 'disabled'),
  ];
  return section(
    [words, ...flags.map(flag => `(${flag})`)].join(' '),
    replicas.flatMap(replica => replicaOutline(status, replica, { ...view, single: replicas.length === 1 })),
  );
}

function replicaOutline(
  status: ClusterStatus,
  replica: ReplicaStatus,
  { single, ...view }: View & { readonly single: boolean },
): readonly Outline[] {
  const { container, child, ip, remote, address } = replica;
  const parts = [ip, child, container, remote].filter(part => part !== undefined);
  const shownParts = parts.filter(part => isPartShown(status, part, view));
  if (shownParts.length === 0) return [];
  if (view.detail || shownParts.length < parts.length) {
    const lines = shownParts.map(part => formatLine(status, part, view));
    return single ? lines : [{ heading: `Replica[${replica.offset}]`, items: lines, withoutColon: true }];
  }
  const name = (remote ?? container).id;
  return [
    formatLine(status, child ?? container, view, {
      name: address === undefined ? name : `${name} (${address})`,
      node: getCurrentNode(container),
    }),
  ];
}

/** The target-role of a clone, or of the resource in it. */
const getConfiguredRole = (clone: ResourceStatus): Role | undefined =>
  getTargetRole(clone) ?? (clone.children[0] === undefined ? undefined : getTargetRole(clone.children[0]));
