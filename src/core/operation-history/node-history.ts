import { EXECUTION, OCF } from '../model/operation-status.ts';
import { attribute, child, type XmlElement } from '../xml/element.ts';
import { type ActiveSpan, findActiveSpan, sortByCall } from './call-order.ts';
import { isLastFailure, isProbe, type OperationRecord, readOperationRecords } from './operation-record.ts';

/** The history of a resource on a node: an `lrm_resource` element. */
export interface ResourceHistory {
  readonly xml: XmlElement;
  readonly id: string;
  /** Class, provider and type of the agent that ran the operations, in one text. */
  readonly agentKey: string;
  /** Oldest first. */
  readonly records: readonly OperationRecord[];
  readonly active: ActiveSpan;
  /** The only record is a probe that found the resource inactive, as expected. Most histories are of this kind. */
  readonly wasNeverActive: boolean;
  /** The records count, but the scheduler plans a probe all the same. */
  readonly needsProbe: boolean;
}

/** The histories of all resources on a node: an `lrm_resources` element. */
export interface NodeHistory {
  /** In the order of the document. An old CIB can have several histories with one id. */
  readonly resources: readonly ResourceHistory[];
  /** Position of the first history with an id. */
  readonly positions: ReadonlyMap<string, number>;
}

/** The `lrm_resources` element of a `node_state`: one `lrm_resource` for each resource with a history. */
export function findHistoryElement(nodeState: XmlElement | undefined): XmlElement | undefined {
  const lrm = nodeState === undefined ? undefined : child(nodeState, 'lrm');
  return lrm === undefined ? undefined : child(lrm, 'lrm_resources');
}

/** The records of one resource in the CIB. */
export function readRecords(nodeState: XmlElement | undefined, resource: string): readonly OperationRecord[] {
  const resources = findHistoryElement(nodeState);
  const history = resources && child(resources, 'lrm_resource', resource);
  return history === undefined ? [] : readOperationRecords(history);
}

/** Histories that were read before, to be reused. */
export interface KnownHistories {
  /** The history of the same node in an earlier CIB: resource histories that have not changed are not read again. */
  readonly previous?: NodeHistory | undefined;
  /** The history of another node: usually it has the same resources in the same order, so their ids and agents are shared. */
  readonly similar?: NodeHistory | undefined;
}

export function readNodeHistory(
  resources: XmlElement,
  { previous, similar }: KnownHistories = {},
): NodeHistory {
  const known = previous?.resources ?? [];
  const histories: ResourceHistory[] = [];
  let position = 0;
  for (const xml of resources.children) {
    // A deleted history leaves a gap of one, an added one none.
    if (known[position]?.xml !== xml && known[position + 1]?.xml === xml) position += 1;
    const candidate = known[position];
    if (candidate?.xml === xml) {
      histories.push(candidate);
      position += 1;
      continue;
    }
    const id = xml.name === 'lrm_resource' ? attribute(xml, 'id') : undefined;
    if (id === undefined) continue;
    histories.push(readResourceHistory(xml, id, similar?.resources[histories.length]));
    if (candidate?.id === id) position += 1;
  }
  const isUnchanged =
    histories.length === known.length && histories.every((history, i) => history === known[i]);
  return previous !== undefined && isUnchanged ? previous : indexHistories(histories);
}

function indexHistories(resources: readonly ResourceHistory[]): NodeHistory {
  const positions = new Map<string, number>();
  for (let i = 0; i < resources.length; i += 1) {
    const { id } = resources[i] as ResourceHistory;
    if (!positions.has(id)) positions.set(id, i);
  }
  return { resources, positions };
}

/** The first history of each id. */
export const uniqueHistories = ({ resources, positions }: NodeHistory): readonly ResourceHistory[] =>
  positions.size === resources.length
    ? resources
    : resources.filter(({ id }, position) => positions.get(id) === position);

/** Joins the histories of a node with two `node_state` elements. */
export const joinHistories = (first: NodeHistory, second: NodeHistory): NodeHistory =>
  indexHistories([...first.resources, ...second.resources]);

function readResourceHistory(
  xml: XmlElement,
  id: string,
  similar: ResourceHistory | undefined,
): ResourceHistory {
  const records = sortByCall(readOperationRecords(xml));
  const [first] = records;
  return {
    xml,
    id: similar?.id === id ? similar.id : id,
    agentKey:
      similar !== undefined && hasSameAgent(similar.xml, xml) ? similar.agentKey : formatAgentKey(xml),
    records,
    active: findActiveSpan(records),
    wasNeverActive: records.length === 1 && first !== undefined && isProbeOfInactive(first),
    needsProbe: attribute(xml, 'needs-probe') === 'true',
  };
}

const hasSameAgent = (left: XmlElement, right: XmlElement): boolean =>
  attribute(left, 'type') === attribute(right, 'type') &&
  attribute(left, 'class') === attribute(right, 'class') &&
  attribute(left, 'provider') === attribute(right, 'provider');

/** Class, provider and type of an agent in one text, for comparisons. */
export const formatAgentKey = (xml: XmlElement): string =>
  `${attribute(xml, 'class')}:${attribute(xml, 'provider')}:${attribute(xml, 'type')}`;

const isProbeOfInactive = (record: OperationRecord): boolean =>
  record.id !== undefined &&
  !isLastFailure(record) &&
  isProbe(record) &&
  record.executionStatus === EXECUTION.done &&
  record.exitStatus === OCF.notRunning &&
  record.expectedExitStatus === OCF.notRunning;

export function findResourceHistory(
  history: NodeHistory | undefined,
  id: string,
): ResourceHistory | undefined {
  const position = history?.positions.get(id);
  return position === undefined ? undefined : history?.resources[position];
}

/** The operations since the resource's last start; none if it has been stopped since. */
export const recordsSinceStart = ({ records, active }: ResourceHistory): readonly OperationRecord[] =>
  active.start < active.stop ? [] : records.slice(Math.max(active.start, 0));
