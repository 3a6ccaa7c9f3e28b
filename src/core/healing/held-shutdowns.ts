/**
 * Suppose node2 of two shuts down, and needs the failed stop of an attempt on node1. After its fencing, node1 would boot alone, and get
 * no quorum. So node2 keeps the services until node1 has rejoined.
 */

import { readHealingNotes } from '../cib/healing-notes.ts';
import { editNodeElements } from '../scheduler/explain/edit-parts.ts';
import type { ClusterStatus, NodeStatus } from '../status/cluster-status.ts';
import type { XmlElement } from '../xml/element.ts';

/** The limit of that wait: the fenced host may not start its cluster at the boot. */
const REBOOT_MS = 300_000;

/** Whether all other members are shutting down, and a fencing would reboot this one. */
export function isLastToStay({ nodes, options }: ClusterStatus, node: NodeStatus): boolean {
  if (node.kind !== 'cluster' || node.shutdown || options.fencingAction !== 'reboot') return false;
  const others = nodes.filter(other => other !== node && other.kind === 'cluster' && other.online);
  return others.length > 0 && others.every(({ shutdown }) => shutdown);
}

/** Until when the shutdowns wait at most, if they do. */
export function findShutdownHold({ cib, nodeByName, now }: ClusterStatus): number | undefined {
  const awaited = readHealingNotes(cib).fenced.find(({ node, time, isAwaited }) => {
    const { online, unclean, pending } = nodeByName.get(node) ?? {};
    return isAwaited && Math.abs(now - time) < REBOOT_MS && (!online || unclean || pending);
  });
  return awaited && awaited.time + REBOOT_MS;
}

/** The scheduler's input without the shutdown requests of the members. */
export const hideShutdowns = (cib: XmlElement, { nodes }: ClusterStatus): XmlElement =>
  nodes
    .filter(({ kind, online, shutdown }) => kind === 'cluster' && online && shutdown)
    .reduce(
      (edited, { name }) => editNodeElements(edited, name, { keepsAttribute: key => key !== 'shutdown' }),
      cib,
    );
