/**
 * The meaning of the `node_state` of a cluster node. The DC writes it, and fencing depends on it:
 *
 * - `in_ccm`: whether the host is a member of Corosync. Missing until a DC has seen the host.
 * - `crmd`: whether its `pacemakerd` runs.
 * - `join`: how far it has joined the DC: `down`, `pending`, `member`, or `banned` if the DC has refused it.
 * - `expected`: `member` while it may run services, `down` after a clean shutdown or a fencing. Missing before its first join.
 */
import { isTrue } from '../model/boolean.ts';
import { isSameNodeName } from '../model/names.ts';
import { attribute, child, withAttribute, withChildren, type XmlElement } from '../xml/element.ts';
import { sectionOf } from './sections.ts';

export const findNodeState = (cib: XmlElement | undefined, node: string): XmlElement | undefined =>
  (cib && sectionOf(cib, 'status'))?.children.find(
    state => state.name === 'node_state' && isSameNodeName(attribute(state, 'uname'), node),
  );

/** No DC has seen the host as a member of Corosync. */
export const wasNeverSeen = (nodeState: XmlElement | undefined): boolean =>
  nodeState === undefined || attribute(nodeState, 'in_ccm') === undefined;

/** The host runs: it is in the membership of Corosync, or connected as a remote node. */
export const isMember = (nodeState: XmlElement | undefined): boolean =>
  nodeState !== undefined && isTrue(attribute(nodeState, 'in_ccm'));

/** The services of such a node are unknown, for example after a restart of `pacemakerd` on all nodes. */
export const hasNeverJoined = (nodeState: XmlElement): boolean =>
  attribute(nodeState, 'expected') === undefined;

export const isBanned = (nodeState: XmlElement): boolean => attribute(nodeState, 'join') === 'banned';

/** The node has shut down cleanly, or was fenced. `FENCING_ORIGIN` tells these apart. */
export const hasLeftCleanly = (nodeState: XmlElement): boolean =>
  attribute(nodeState, 'crmd') !== 'online' && attribute(nodeState, 'expected') === 'down';

/** A fencing deletes the operation history of the node. A clean shutdown keeps it. */
export const isDownWithoutHistory = (nodeState: XmlElement | undefined): boolean =>
  nodeState !== undefined &&
  attribute(nodeState, 'expected') === 'down' &&
  child(nodeState, 'lrm') === undefined;

/** The node was down, and its new `pacemakerd` has not joined yet. */
export const isReturning = (nodeState: XmlElement): boolean =>
  attribute(nodeState, 'crmd') === 'online' &&
  attribute(nodeState, 'join') === 'down' &&
  attribute(nodeState, 'expected') === 'down';

const LEFT_OUT = 'left_out';

/** Only in the input of the DC's scheduler: the fenced node is back, but counts as offline until its services run elsewhere. */
export const isMarkedAsLeftOut = (nodeState: XmlElement): boolean => isTrue(attribute(nodeState, LEFT_OUT));

export function markAsLeftOut(cib: XmlElement, node: string): XmlElement {
  const nodeState = findNodeState(cib, node);
  const mark = (other: XmlElement) => (other === nodeState ? withAttribute(other, LEFT_OUT, 'true') : other);
  const markIn = (section: XmlElement) =>
    section.name === 'status' ? withChildren(section, section.children.map(mark)) : section;
  return withChildren(cib, cib.children.map(markIn));
}

export const MANUAL_ORIGIN = 'manual_confirmation';
/** The history of a fenced node is deleted by a later write. Until then only this origin shows that it has not left cleanly. */
export const FENCING_ORIGIN = 'fencing';

/** Whether an administrator has confirmed that the node is off, and the node has not been seen since. */
export const isConfirmedManually = (nodeState: XmlElement | undefined): boolean =>
  nodeState !== undefined && attribute(nodeState, 'crm-debug-origin') === MANUAL_ORIGIN;

/** A field of the DC's `node_state`: the actions of its last transition, if none of them could begin. */
export const STALLED_ACTIONS = 'stalled_actions';
