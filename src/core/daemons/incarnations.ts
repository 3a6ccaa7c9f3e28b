/**
 * An incarnation is one run of `pacemakerd` in one boot of its host, written `BOOT/PROCESS`. The `node_state` of a node has
 * the last incarnation that has joined a DC: no later one can have started a service. A fencing result names the
 * incarnation that was recorded before the first fence agent ran, and proves nothing about any other.
 */
import { sectionOf } from '../cib/sections.ts';
import { isSameNodeName } from '../model/names.ts';
import { attribute, type XmlElement } from '../xml/element.ts';

/** For a node that has not joined since the status was created. */
const NO_INCARNATION = 'none';

export const formatIncarnation = (boot: string, process: number): string => `${boot}/${process.toString(16)}`;

export const isSameBoot = (left: string, right: string): boolean =>
  left.split('/')[0] === right.split('/')[0];

export const findNodeState = (cib: XmlElement | undefined, node: string): XmlElement | undefined =>
  (cib && sectionOf(cib, 'status'))?.children.find(
    state => state.name === 'node_state' && isSameNodeName(attribute(state, 'uname'), node),
  );

export function readIncarnation(cib: XmlElement | undefined, node: string): string {
  const nodeState = findNodeState(cib, node);
  return (nodeState && attribute(nodeState, 'incarnation')) ?? NO_INCARNATION;
}

/** The node was down, and its new `pacemakerd` has not joined yet. */
export const isReturning = (nodeState: XmlElement): boolean =>
  attribute(nodeState, 'crmd') === 'online' &&
  attribute(nodeState, 'join') === 'down' &&
  attribute(nodeState, 'expected') === 'down';

export const hasIncarnation = (cib: XmlElement | undefined, node: string): boolean =>
  readIncarnation(cib, node) !== NO_INCARNATION;

export const MANUAL_ORIGIN = 'manual_confirmation';

/** Whether an administrator has confirmed that the node is off, and the node has not been seen since. */
export const isConfirmedManually = (nodeState: XmlElement | undefined): boolean =>
  nodeState !== undefined && attribute(nodeState, 'crm-debug-origin') === MANUAL_ORIGIN;
