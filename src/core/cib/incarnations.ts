/**
 * An incarnation is one run of `pacemakerd` in one boot of its host, written `BOOT/PROCESS/PROTOCOL`. The `node_state` of a node has
 * the last incarnation that has joined a DC: no later one can have started a service. A fencing result names the
 * incarnation that was recorded before the first fence agent ran, and proves nothing about any other.
 */

import { PROTOCOL_VERSION } from '../model/version.ts';
import { attribute, type XmlElement } from '../xml/element.ts';
import { findNodeState } from './node-state.ts';

/** The incarnation of a node that has not joined since the status was created. */
const NO_INCARNATION = 'none';

/** Each DC records this text unread, so the CIB has the protocol of a node also under a DC of the release before. */
export const formatIncarnation = (boot: string, process: number): string =>
  `${boot}/${process.toString(16)}/${PROTOCOL_VERSION}`;

export function parseProtocol(incarnation: string): number | undefined {
  const [, , protocol] = incarnation.split('/');
  return protocol === undefined ? undefined : Number(protocol);
}

export const getBoot = (incarnation: string): string | undefined => incarnation.split('/')[0];

export const isSameBoot = (left: string, right: string): boolean => getBoot(left) === getBoot(right);

/** Equals no recorded incarnation, but still shows a running target that its boot was fenced. */
export const markAsReplaced = (incarnation: string): string => `${getBoot(incarnation)}/replaced`;

export const isMarkedAsReplaced = (incarnation: string | undefined): boolean =>
  incarnation?.endsWith('/replaced') === true;

export function readIncarnation(cib: XmlElement | undefined, node: string): string {
  const nodeState = findNodeState(cib, node);
  return (nodeState && attribute(nodeState, 'incarnation')) ?? NO_INCARNATION;
}

export const hasIncarnation = (cib: XmlElement | undefined, node: string): boolean =>
  readIncarnation(cib, node) !== NO_INCARNATION;
