/**
 * The DC makes the CIB's nodes follow the cluster layer (`core/cluster/node-identity.ts`). Invariants:
 *
 * 1. Each peer has an entry with its id and name. No other entry or `node_state` has the id or the name of a member.
 * 2. A new DC adds the nodes of the node list that were never seen, so that they get start-up fencing. A node that is added
 *    to the list later is not fenced while the administrator sets it up.
 * 3. A node that is not a member does not replace one that may still run resources.
 */

import { listClusterNodes, listNodeStates, type NodeEntry } from '../../../cib/cluster-nodes.ts';
import { isNamed } from '../../../cluster/node-identity.ts';
import { findNodeByName, isSameNodeName } from '../../../model/names.ts';
import { element, type XmlElement } from '../../../xml/element.ts';
import { quoteXPath } from '../../../xml/xpath/quote.ts';
import { readNodeField, xpathOfNodeState } from '../node/history.ts';
import { deleteClusterState, log, type Turn, updateDcState, writeClusterState } from '../turn.ts';

type Entries = readonly NodeEntry[];

const overlaps = (left: NodeEntry, right: NodeEntry): boolean =>
  left.id === right.id || isSameNodeName(left.name, right.name);
const isEqual = (left: NodeEntry, right: NodeEntry): boolean =>
  left.id === right.id && left.name === right.name;

/** Adds, renames and deletes the entries of nodes. Returns whether anything had to be written. */
export function writeNodeEntries(turn: Turn, cib: XmlElement): boolean {
  const { view, dcState } = turn.state;
  const entries = listClusterNodes(cib);
  const members = [...view.members].map(([name, id]) => ({ id, name }));
  const listedNodes = dcState?.hasAddedListedNodes ? [] : selectListedNodes(turn, cib, members);
  const nodes = [...members, ...listedNodes];

  // A member without `pacemakerd` may be a host that is being set up. It gets an entry only in the place of one with its id or
  // its name (invariants 1 and 2).
  const needsEntry = (node: NodeEntry): boolean =>
    view.peers.has(node.name) || listedNodes.includes(node) || entries.some(entry => overlaps(entry, node));
  const missing = nodes.filter(node => !entries.some(entry => isEqual(entry, node)) && needsEntry(node));

  // An outdated element has the id or the name of a node, but not both: the node was renamed, or has a new id (invariant 1).
  const isOutdated = (entry: NodeEntry): boolean =>
    nodes.some(node => overlaps(entry, node)) && !nodes.some(node => isEqual(entry, node));
  const outdatedEntries = entries.filter(isOutdated);
  const outdatedStates = listNodeStates(cib).filter(isOutdated);

  if (missing.length + outdatedEntries.length + outdatedStates.length === 0) {
    // The CIB has the listed nodes now, so this DC does not read the node list again (invariant 2).
    if (dcState?.hasAddedListedNodes === false) updateDcState(turn, { hasAddedListedNodes: true });
    return false;
  }

  const findName = (id: string) => nodes.find(node => node.id === id)?.name;
  for (const entry of outdatedEntries) correctEntry(turn, entry, findName(entry.id));
  for (const { id } of outdatedStates) correctNodeState(turn, id, findName(id));

  // The merge by the id also renames an entry.
  if (missing.length > 0) {
    const added = missing.map(({ id, name }) => element('node', { id, uname: name }));
    const input = element('nodes', {}, added);
    writeClusterState(turn, { operation: 'modify', section: 'nodes', input, allowCreate: true });
  }
  return true;
}

/** Without a new name, no node has this id any more. */
function correctNodeState(turn: Turn, id: string, newName: string | undefined): void {
  if (newName === undefined) {
    deleteClusterState(turn, xpathOfNodeState(id));
    return;
  }

  const input = element('node_state', { id, uname: newName });
  writeClusterState(turn, { operation: 'modify', section: 'status', input });
}

/** The nodes of the node list that have no entry, without those that would replace a node with resources (invariant 3). */
function selectListedNodes({ state }: Turn, cib: XmlElement, members: Entries): Entries {
  const expectedNodes = listNodeStates(cib).filter(
    ({ id }) => readNodeField(cib, id, 'expected') === 'member',
  );
  const otherNodes = [...members, ...expectedNodes];
  const entries = listClusterNodes(cib);

  return state.configuredNodes
    .filter(isNamed)
    .flatMap(({ id, name }) => (id === undefined ? [] : [{ id, name }]))
    .filter(({ name }) => findNodeByName(entries, name) === undefined)
    .filter(node => !otherNodes.some(other => overlaps(other, node) && !isEqual(other, node)));
}

/** As in Pacemaker, attributes belong to the id: a new name keeps them, a new id does not. */
function correctEntry(turn: Turn, { id, name }: NodeEntry, newName: string | undefined): void {
  if (newName === undefined) {
    log(turn, 'warning', `${name} has a new id: deleting the entry with the id ${id}, and its attributes`);
    deleteClusterState(turn, `/cib/configuration/nodes/node[@id=${quoteXPath(id)}]`);
  } else {
    log(turn, 'notice', `the node with the id ${id} is now named ${newName}, and no longer ${name}`);
  }
}
