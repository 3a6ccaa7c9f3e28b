/** Finds the changes of the CIB that matter to the DC. Compares by reference, so unchanged parts cost nothing. */

import { FENCED_FAILURES, RETRIES, readHealingNotes } from '../../../cib/healing-notes.ts';
import { getHoldKind } from '../../../cib/retry-note.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { findHistoryElement } from '../../../operation-history/node-history.ts';
import { isLastFailure, OperationRecord } from '../../../operation-history/operation-record.ts';
import { attribute, child, idOf, type XmlElement } from '../../../xml/element.ts';

/** `node` is a node's name. */
export type CibChange =
  | { readonly kind: 'configuration' }
  | { readonly kind: 'tickets' }
  /** `requested` has the resources with a new request of `crm resource retry`. */
  | { readonly kind: 'healing'; readonly hasReleasedBrake: boolean; readonly requested: readonly string[] }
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
  if (before === undefined || sectionOf(before, 'configuration') !== sectionOf(after, 'configuration'))
    changes.push({ kind: 'configuration' });

  const oldStatus = childOf(before, 'status');
  const newStatus = child(after, 'status');
  if (newStatus === undefined) return changes;

  if (childOf(oldStatus, 'tickets') !== child(newStatus, 'tickets')) changes.push({ kind: 'tickets' });

  // The notes of `self-heal` list the failures that have had a node fenced. These are the brake: they keep the resource off
  // that node. With fewer of them, the resource may have a node again.
  if (concernsHealing(oldStatus, newStatus, after)) {
    changes.push({
      kind: 'healing',
      hasReleasedBrake: readHealingNotes(after).fenced.length < readHealingNotes(before).fenced.length,
      requested: listRequests(after).filter(id => !listRequests(before).includes(id)),
    });
  }

  for (const [oldState, newState] of changedChildren(oldStatus, newStatus, 'node_state')) {
    // A deleted `node_state` has no new version. Its attributes and histories count as deleted.
    const nodeState = newState ?? oldState;
    const node = nodeState && attribute(nodeState, 'uname');
    if (node === undefined) continue;
    for (const change of findNodeChanges(node, oldState, newState)) changes.push(change);
  }
  return changes;
}

/** Whether the notes of `self-heal` have changed, or a procedure has ended while a retry waits for one. */
function concernsHealing(oldStatus: MaybeElement, newStatus: XmlElement, cib: XmlElement): boolean {
  if ([RETRIES, FENCED_FAILURES].some(name => childOf(oldStatus, name) !== child(newStatus, name)))
    return true;
  if (!hasProcedureEnded(oldStatus, newStatus)) return false;
  return readHealingNotes(cib).retries.some(retry => getHoldKind(retry) === 'procedure');
}

type MaybeElement = XmlElement | undefined;

/** `crm resource retry` marks its request by the time 0 in `due`. */
const listRequests = (cib: MaybeElement): readonly string[] =>
  readHealingNotes(cib).retries.flatMap(retry =>
    (retry.state === 'waiting' || retry.state === 'held') && retry.due === 0 ? retry.id : [],
  );

type Pair = readonly [old: MaybeElement, new: MaybeElement];

/** Pairs of children with the same name and id that differ between two versions of an element. */
function* changedChildren(before: MaybeElement, after: MaybeElement, name: string): Generator<Pair> {
  if (before === after) return;

  // After a result, nearly all children are the same at the same position.
  const listMoved = (parent: MaybeElement, other: MaybeElement) =>
    parent?.children.filter((xml, i) => xml !== other?.children[i] && xml.name === name) ?? [];

  const oldChildren = new Map(listMoved(before, after).map(xml => [idOf(xml), xml]));
  for (const newChild of listMoved(after, before)) {
    const oldChild = oldChildren.get(idOf(newChild));
    oldChildren.delete(idOf(newChild));
    if (oldChild !== newChild) yield [oldChild, newChild];
  }
  for (const deletedChild of oldChildren.values()) yield [deletedChild, undefined];
}

const childOf = (parent: MaybeElement, name: string): MaybeElement => parent && child(parent, name);

const hasProcedureEnded = (before: MaybeElement, after: XmlElement): boolean =>
  [...changedChildren(before, after, 'procedure')].some(([, mark]) => mark === undefined);

function* findNodeChanges(node: string, before: MaybeElement, after: MaybeElement): Generator<CibChange> {
  if (childOf(before, 'transient_attributes') !== childOf(after, 'transient_attributes'))
    yield { kind: 'attributes', node };

  const resources = changedChildren(findHistoryElement(before), findHistoryElement(after), 'lrm_resource');
  for (const [old, present] of resources) {
    if (present !== undefined) yield* findResults(node, old, present);
    else if (old !== undefined) yield { kind: 'history-deleted', node, resource: idOf(old) ?? '' };
  }
}

/** Yields each new result once, although a failed operation has two entries (`_last_0` and `_last_failure_0`). */
function* findResults(node: string, before: MaybeElement, after: XmlElement): Generator<CibChange> {
  const identities = new Set<string>();
  for (const pair of changedChildren(before, after, 'lrm_rsc_op')) {
    const [old, record] = pair.map(xml => xml && new OperationRecord(xml));
    if (record === undefined) {
      if (old && isLastFailure(old)) yield { kind: 'failure-deleted', node, resource: idOf(after) ?? '' };
      continue;
    }

    // A node writes the whole history of a resource, also its unchanged results.
    const identity = resultIdentity(record);
    if (identities.has(identity) || (old && resultIdentity(old) === identity)) continue;
    identities.add(identity);
    yield { kind: 'result', node, record };
  }
}

/** Identifies the result of an operation: the same in both entries of a failure. */
export const resultIdentity = ({ transitionMagic, call, lastChange }: OperationRecord): string =>
  [transitionMagic, call, lastChange].join(' ');
