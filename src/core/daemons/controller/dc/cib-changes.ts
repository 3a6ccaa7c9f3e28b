/** Finds the changes of the CIB that matter to the DC. Compares by reference, so unchanged parts cost nothing. */

import { sectionOf } from '../../../cib/sections.ts';
import { findHistoryElement } from '../../../operation-history/node-history.ts';
import { isLastFailure, OperationRecord } from '../../../operation-history/operation-record.ts';
import { attribute, child, type XmlElement } from '../../../xml/element.ts';

/** `node` is a node's name. */
export type CibChange =
  | { readonly kind: 'configuration' }
  | { readonly kind: 'tickets' }
  | { readonly kind: 'attributes'; readonly node: string }
  /** A new or changed `lrm_rsc_op`. */
  | { readonly kind: 'result'; readonly node: string; readonly record: OperationRecord }
  | {
      readonly kind: 'history-deleted' | 'failure-deleted';
      readonly node: string;
      readonly resource: string;
    };

export function findCibChanges(before: XmlElement | undefined, after: XmlElement): readonly CibChange[] {
  const changes: CibChange[] = [];
  const configuration = sectionOf(after, 'configuration');
  if (before === undefined || sectionOf(before, 'configuration') !== configuration) {
    changes.push({ kind: 'configuration' });
  }
  const oldStatus = before === undefined ? undefined : sectionOf(before, 'status');
  const newStatus = sectionOf(after, 'status');
  if (newStatus === undefined) return changes;
  if (childOf(oldStatus, 'tickets') !== child(newStatus, 'tickets')) changes.push({ kind: 'tickets' });
  for (const [oldState, newState] of changedChildren(oldStatus, newStatus, 'node_state')) {
    const state = newState ?? oldState;
    const node = state === undefined ? undefined : attribute(state, 'uname');
    if (node !== undefined) addNodeChanges(changes, node, oldState, newState);
  }
  return changes;
}

type MaybeElement = XmlElement | undefined;

/** Pairs of children with the same name and id that differ between two versions of an element. */
function* changedChildren(
  before: MaybeElement,
  after: MaybeElement,
  name: string,
): Generator<readonly [old: MaybeElement, new: MaybeElement]> {
  if (before === after) return;
  const [oldRest, newRest] = omitSharedChildren(before?.children ?? [], after?.children ?? []);
  const oldChildren = new Map(childrenWithIds(oldRest, name));
  for (const [id, newChild] of childrenWithIds(newRest, name)) {
    const oldChild = oldChildren.get(id);
    oldChildren.delete(id);
    if (oldChild !== newChild) yield [oldChild, newChild];
  }
  for (const deletedChild of oldChildren.values()) yield [deletedChild, undefined];
}

type Children = readonly XmlElement[];

/** Leaves out the children that are the same at the same position: after a result these are nearly all. */
const omitSharedChildren = (before: Children, after: Children): readonly [Children, Children] => [
  before.filter((child, i) => child !== after[i]),
  after.filter((child, i) => child !== before[i]),
];

function* childrenWithIds(children: Children, name: string): Generator<readonly [string, XmlElement]> {
  for (const child of children) {
    if (child.name === name) yield [attribute(child, 'id') ?? '', child];
  }
}

const childOf = (parent: MaybeElement, name: string): MaybeElement =>
  parent === undefined ? undefined : child(parent, name);

function addNodeChanges(
  changes: CibChange[],
  node: string,
  oldState: MaybeElement,
  newState: MaybeElement,
): void {
  if (childOf(oldState, 'transient_attributes') !== childOf(newState, 'transient_attributes')) {
    changes.push({ kind: 'attributes', node });
  }
  const [oldHistory, newHistory] = [findHistoryElement(oldState), findHistoryElement(newState)];
  const resources = changedChildren(oldHistory, newHistory, 'lrm_resource');
  for (const [oldResource, newResource] of resources) {
    if (newResource !== undefined) {
      addResultChanges(changes, node, oldResource, newResource);
    } else if (oldResource !== undefined) {
      changes.push({ kind: 'history-deleted', node, resource: attribute(oldResource, 'id') ?? '' });
    }
  }
}

/** Adds each new result once, although a failed operation has two entries (`_last_0` and `_last_failure_0`). */
function addResultChanges(
  changes: CibChange[],
  node: string,
  oldResource: MaybeElement,
  newResource: XmlElement,
): void {
  const identities = new Set<string>();
  for (const [oldElement, newElement] of changedChildren(oldResource, newResource, 'lrm_rsc_op')) {
    if (newElement === undefined) {
      if (oldElement !== undefined && isLastFailure(new OperationRecord(oldElement)))
        changes.push({ kind: 'failure-deleted', node, resource: attribute(newResource, 'id') ?? '' });
      continue;
    }
    const record = new OperationRecord(newElement);
    const identity = resultIdentity(record);
    if (identities.has(identity)) continue;
    if (oldElement !== undefined && resultIdentity(new OperationRecord(oldElement)) === identity) continue;
    identities.add(identity);
    changes.push({ kind: 'result', node, record });
  }
}

/** Identifies the result of an operation: the same in both entries of a failure. */
export const resultIdentity = ({ transitionMagic, call, lastChange }: OperationRecord): string =>
  [transitionMagic, call, lastChange].join(' ');
