/** The history of this node's resources, and its form in the CIB: `node_state/lrm`. */

import { withEntry, withoutEntry } from '../../../base/map-edits.ts';
import { formatCheckNote } from '../../../cib/check-notes.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { OCF } from '../../../model/operation-status.ts';
import { lastFailureId, lastRecordId } from '../../../operation-history/format-record.ts';
import { findHistoryElement } from '../../../operation-history/node-history.ts';
import {
  isDiscovery,
  isFailure,
  isLastFailure,
  isPending,
  isProbe,
  OperationRecord,
  readOperationRecords,
} from '../../../operation-history/operation-record.ts';
import { attribute, child, element, walk, withAttribute, type XmlElement } from '../../../xml/element.ts';
import { quoteXPath } from '../../../xml/xpath/quote.ts';
import type { ControllerState, History, ResourceHistory } from '../state.ts';
import { type Turn, updateLocal } from '../turn.ts';

export const listRecords = ({ local }: ControllerState, resource: string): readonly OperationRecord[] => [
  ...(local.history?.get(resource)?.records.values() ?? []),
];

/** Changes the history of this node; `history-writes.ts` passes that on to the CIB. `undefined` deletes the resource. */
export function setResourceHistory(turn: Turn, resource: string, value: ResourceHistory | undefined): void {
  const { history } = turn.state.local;
  if (history === undefined) return;
  updateLocal(turn, {
    history: value ? withEntry(history, resource, value) : withoutEntry(history, resource),
  });
}

type Addition = Pick<ResourceHistory, 'agent' | 'lock'> & { readonly records: readonly OperationRecord[] };

/** Anybody may have started a locked resource while its node was down. Without its records, it is probed. */
export const withOnlyLock = (history: ResourceHistory): ResourceHistory => ({
  ...history,
  records: new Map(),
});

/** A probe ends a shutdown lock only if it finds the resource active or failed. */
const keepsLock = (record: OperationRecord): boolean =>
  isProbe(record) && (isPending(record) || record.exitStatus === OCF.notRunning);

/** Replaces records with the same ids. Removes the resource's shutdown lock, unless it is given or the records keep it. */
export function addRecords(turn: Turn, resource: string, added: Addition): void {
  const previous = turn.state.local.history?.get(resource);
  const lock = added.records.every(keepsLock) ? previous?.lock : undefined;

  const records = new Map(previous?.records);
  for (const record of added.records) {
    const proof = record.operation === 'demote' ? findProofOfRecovery(records, resource) : undefined;
    if (proof !== undefined) records.set(proof.id ?? '', proof);
    records.set(record.id ?? '', record);
  }

  setResourceHistory(turn, resource, {
    ...(lock && { lock }),
    ...(previous?.check && { check: previous.check }),
    ...added,
    records,
  });
}

/** Returns whether any record was deleted. */
export function deleteRecords(
  turn: Turn,
  resource: string,
  isDeleted: (record: OperationRecord) => boolean,
): boolean {
  const history = turn.state.local.history?.get(resource);
  if (history === undefined || ![...history.records.values()].some(isDeleted)) return false;
  const records = new Map([...history.records].filter(([, record]) => !isDeleted(record)));
  setResourceHistory(turn, resource, { ...history, records });
  return true;
}

/** The record of a failure outlasts its recurring operation, and must not count as a running one. Returns whether the history has changed. */
export function recordCancellation(turn: Turn, resource: string, key: string): boolean {
  const isDeleted = deleteRecords(turn, resource, ({ id }) => id === key);

  const history = turn.state.local.history?.get(resource);
  const failure = history?.records.get(lastFailureId(resource));
  if (history === undefined || failure?.operationKey !== key || failure.isCancelled) return isDeleted;

  const cancelled = new OperationRecord(withAttribute(failure.xml, 'cancelled', 'true'));
  const records = new Map(history.records).set(lastFailureId(resource), cancelled);
  setResourceHistory(turn, resource, { ...history, records });
  return true;
}

/**
 * The scheduler counts a promotion as the end of an earlier failure, but not a demotion. So the record of such a promotion must
 * outlast the demotion, under an id of its own: otherwise the demoted instance would be restarted for the old failure.
 */
function findProofOfRecovery(
  records: ResourceHistory['records'],
  resource: string,
): OperationRecord | undefined {
  const last = records.get(lastRecordId(resource));
  if (last?.operation !== 'promote' || isPending(last) || isFailure(last)) return undefined;

  const failure = [...records.values()].find(isLastFailure);
  if (failure === undefined || failure.call > last.call || isDiscovery(failure)) return undefined;
  return new OperationRecord(withAttribute(last.xml, 'id', last.operationKey));
}

export function formatResource(
  id: string,
  { agent, lock, needsProbe, check, records }: ResourceHistory,
): XmlElement {
  const { type, class: standard, provider, container } = agent;
  const marks = { 'shutdown-lock': lock, 'needs-probe': needsProbe, ...(check && formatCheckNote(check)) };
  const entries = [...records.values()].map(({ xml }) => xml);
  return element('lrm_resource', { id, type, class: standard, provider, container, ...marks }, entries);
}

export function formatHistory(history: History, nodeId: string): XmlElement {
  const resources = [...history].map(([id, resourceHistory]) => formatResource(id, resourceHistory));
  return element('lrm', { id: nodeId }, [element('lrm_resources', {}, resources)]);
}

/** Reads the histories from the elements `lrm_resource` of this list. */
export function readResources(elements: readonly XmlElement[]): History {
  const history = new Map<string, ResourceHistory>();
  for (const resource of elements.filter(({ name }) => name === 'lrm_resource')) {
    const id = attribute(resource, 'id');
    if (id === undefined) continue;
    const lock = attribute(resource, 'shutdown-lock');
    history.set(id, {
      agent: readAgent(resource),
      ...(lock === undefined ? {} : { lock }),
      ...(attribute(resource, 'needs-probe') === 'true' && { needsProbe: true }),
      records: new Map(readOperationRecords(resource).map(record => [record.id ?? '', record])),
    });
  }
  return history;
}

export function readAgent(resource: XmlElement): ResourceHistory['agent'] {
  const provider = attribute(resource, 'provider');
  const container = attribute(resource, 'container');
  return {
    class: attribute(resource, 'class') ?? '',
    ...(provider === undefined ? {} : { provider }),
    type: attribute(resource, 'type') ?? '',
    ...(container === undefined ? {} : { container }),
  };
}

export function nodeStateOf(cib: XmlElement | undefined, nodeId: string): XmlElement | undefined {
  const status = cib && sectionOf(cib, 'status');
  return status && child(status, 'node_state', nodeId);
}

export function readNodeField(cib: XmlElement | undefined, nodeId: string, name: string): string | undefined {
  const nodeState = nodeStateOf(cib, nodeId);
  return nodeState && attribute(nodeState, name);
}

export function readTransientAttribute(nodeState: XmlElement | undefined, name: string): string | undefined {
  const attributes = nodeState && child(nodeState, 'transient_attributes');
  const pair = attributes && [...walk(attributes)].find(pair => attribute(pair, 'name') === name);
  return pair && attribute(pair, 'value');
}

/** The elements `lrm_resource`. */
export const listHistories = (nodeState: XmlElement | undefined): readonly XmlElement[] =>
  findHistoryElement(nodeState)?.children ?? [];

export const xpathOfNodeState = (id: string): string => `/cib/status/node_state[@id=${quoteXPath(id)}]`;
export const xpathOfLrm = (nodeId: string): string => `${xpathOfNodeState(nodeId)}/lrm`;
export const xpathOfResource = (nodeId: string, resource: string): string =>
  `${xpathOfLrm(nodeId)}/lrm_resources/lrm_resource[@id=${quoteXPath(resource)}]`;
