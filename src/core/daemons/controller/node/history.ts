/** The history of this node's resources, and its form in the CIB: `node_state/lrm`. */

import { withEntry, withoutEntry } from '../../../base/map-edits.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { lastRecordId } from '../../../operation-history/format-record.ts';
import {
  isDiscovery,
  isFailure,
  isLastFailure,
  isMigration,
  isPending,
  OperationRecord,
  readOperationRecords,
} from '../../../operation-history/operation-record.ts';
import { attribute, child, element, withAttribute, type XmlElement } from '../../../xml/element.ts';
import { quoteXPath } from '../../../xml/xpath/quote.ts';
import type { History, ResourceHistory } from '../state.ts';

/** Replaces records with the same ids. Removes the resource's shutdown lock. */
export function withRecords(
  history: History,
  resource: string,
  agent: ResourceHistory['agent'],
  newRecords: readonly OperationRecord[],
): History {
  const records = new Map(history.get(resource)?.records);
  for (const record of newRecords) {
    const proof = record.operation === 'demote' ? findProofOfRecovery(records, resource) : undefined;
    if (proof !== undefined) records.set(proof.id ?? '', proof);
    records.set(record.id ?? '', record);
  }
  return withEntry(history, resource, { agent, records });
}

/**
 * For the scheduler, a promotion ends an earlier failure, but a demotion does not. So the record of such a promotion must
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

export function withLock(history: History, resource: string, lock: string): History {
  const resourceHistory = history.get(resource);
  if (resourceHistory === undefined) return history;
  return withEntry(history, resource, { ...resourceHistory, lock });
}

/** Returns the same object if no record matches. */
export function withoutRecords(
  history: History,
  resource: string,
  isDeleted: (record: OperationRecord) => boolean,
): History {
  const resourceHistory = history.get(resource);
  if (resourceHistory === undefined || ![...resourceHistory.records.values()].some(isDeleted)) return history;
  const records = new Map([...resourceHistory.records].filter(([, record]) => !isDeleted(record)));
  return withEntry(history, resource, { ...resourceHistory, records });
}

export const withoutResource = (history: History, resource: string): History =>
  withoutEntry(history, resource);

/** Drops the history of a resource, except records of a pending migration. */
export function withPendingMigrationOnly(history: History, resource: string): History {
  const resourceHistory = history.get(resource);
  const records = new Map(
    [...(resourceHistory?.records ?? [])].filter(([, record]) => isPending(record) && isMigration(record)),
  );
  if (resourceHistory === undefined || records.size === 0) return withoutResource(history, resource);
  return withEntry(history, resource, { agent: resourceHistory.agent, records });
}

export function formatResource(
  id: string,
  { agent, lock, needsProbe, records }: ResourceHistory,
): XmlElement {
  const { type, class: standard, provider, container } = agent;
  const attributes = {
    id,
    type,
    class: standard,
    provider,
    container,
    'shutdown-lock': lock,
    'needs-probe': needsProbe,
  };
  const entries = [...records.values()].map(({ xml }) => xml);
  return element('lrm_resource', attributes, entries);
}

export function formatHistory(history: History, nodeId: string): XmlElement {
  const resources = [...history].map(([id, resourceHistory]) => formatResource(id, resourceHistory));
  return element('lrm', { id: nodeId }, [element('lrm_resources', {}, resources)]);
}

/** Reads the elements `lrm_resource` among these. */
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

export function nodeStateOf(cib: XmlElement, nodeId: string): XmlElement | undefined {
  const status = sectionOf(cib, 'status');
  return status === undefined ? undefined : child(status, 'node_state', nodeId);
}

export const xpathOfLrm = (nodeId: string): string => `/cib/status/node_state[@id=${quoteXPath(nodeId)}]/lrm`;
export const xpathOfResource = (nodeId: string, resource: string): string =>
  `${xpathOfLrm(nodeId)}/lrm_resources/lrm_resource[@id=${quoteXPath(resource)}]`;
