/**
 * Nearly all writes of a busy cluster set the history of one resource on one node. A series of them is applied at once, with
 * one copy of the node's list of histories, and without XPath. Invariant:
 *
 * 1. The result is exactly the CIB that `performCall` makes of these writes one by one, so nodes of all releases agree.
 */
import { memoize } from '../../../base/memoize.ts';
import { fingerprintOf } from '../../../cib/digest.ts';
import { mergeElement } from '../../../cib/merge.ts';
import { versionOf } from '../../../cib/version.ts';
import type { CibRequest, ClientIdentity } from '../../../messages/client.ts';
import { elementAt, reuseEqualBranches, updateElementAt } from '../../../xml/edit.ts';
import {
  attribute,
  element,
  idOf,
  withAttribute,
  withChildren,
  type XmlElement,
} from '../../../xml/element.ts';
import type { TreePath } from '../../../xml/select.ts';
import { isDaemon } from '../daemon-identities.ts';

export interface HistoryWrite {
  readonly nodeId: string;
  readonly resource: string;
  /** An `lrm_resource`. */
  readonly history: XmlElement;
  /** Present if the history is merged or added, and not replaced: the write also sets this name of the node. */
  readonly nodeName: string | undefined;
}

const HISTORY_PATH =
  /^\/cib\/status\/node_state\[@id=(['"])([^'"]*)\1\]\/lrm\/lrm_resources\/lrm_resource\[@id=(['"])([^'"]*)\3\]$/;

/** Recognizes the two requests of `controller/node/history-writes.ts`. */
export function readHistoryWrite(request: CibRequest, identity: ClientIdentity): HistoryWrite | undefined {
  const { operation, section, xpath, input } = request;
  if (input === undefined || !isDaemon(identity)) return undefined;
  if (operation === 'modify' && section === 'status' && xpath === undefined) return readMerge(input);

  if (operation !== 'replace' || input.name !== 'lrm_resource') return undefined;
  const [, , nodeId, , resource] = HISTORY_PATH.exec(xpath ?? '') ?? [];
  if (nodeId === undefined || resource === undefined || resource !== idOf(input)) return undefined;
  return { nodeId, resource, history: input, nodeName: undefined };
}

/** The first write of a history on a remote node. It also sets `remote_node`, so it is no part of a series. */
export function readRemoteMerge(request: CibRequest, identity: ClientIdentity): HistoryWrite | undefined {
  const { operation, input } = request;
  return operation === 'modify' && input !== undefined && isDaemon(identity)
    ? readMerge(input, 3)
    : undefined;
}

/** The only child of an element that has this name, so many attributes, and no text. */
const unwrap = (parent: XmlElement | undefined, name: string, attributes: number): XmlElement | undefined =>
  parent?.name === name &&
  parent.attributes.length === 2 * attributes &&
  parent.children.length === 1 &&
  parent.text === undefined
    ? parent.children[0]
    : undefined;

function readMerge(status: XmlElement, nodeAttributes = 2): HistoryWrite | undefined {
  const nodeState = unwrap(status, 'status', 0);
  const lrm = unwrap(nodeState, 'node_state', nodeAttributes);
  const history = unwrap(unwrap(lrm, 'lrm', 1), 'lrm_resources', 0);
  if (nodeState === undefined || lrm === undefined || history?.name !== 'lrm_resource') return undefined;

  const [nodeId, nodeName, resource] = [idOf(nodeState), attribute(nodeState, 'uname'), idOf(history)];
  if (nodeId === undefined || nodeName === undefined || resource === undefined) return undefined;
  return idOf(lrm) === nodeId ? { nodeId, resource, history, nodeName } : undefined;
}

interface Write {
  readonly request: CibRequest;
  readonly identity: ClientIdentity;
}

export interface AppliedSeries {
  readonly cib: XmlElement;
  /** The number of writes in the series. */
  readonly length: number;
  /** The number of its writes that have changed the CIB. */
  readonly changes: number;
}

/** In the simulator, where all nodes share one process, each series is computed once. */
const findResults = memoize(
  (_first: Write) => new WeakMap<XmlElement, AppliedSeries & { readonly last: Write | undefined }>(),
);

/** Applies the series that begins at `start`. Returns `undefined` if that write needs `performCall`. */
export function applyHistorySeries(
  cib: XmlElement,
  writes: readonly Write[],
  start: number,
): AppliedSeries | undefined {
  const first = writes[start];
  const nodeId = first && readHistoryWrite(first.request, first.identity)?.nodeId;
  if (first === undefined || nodeId === undefined) return undefined;

  const cached = findResults(first).get(cib);
  // The same first write can begin another series, so the cached result counts only if its last write is here, too.
  if (cached !== undefined && cached.last === writes[start + cached.length - 1]) return cached;

  const path = findHistoriesPath(cib, nodeId);
  const series = path && applyToNode(cib, path, writes.slice(start));
  if (series === undefined || series.length === 0) return undefined;
  findResults(first).set(cib, { ...series, last: writes[start + series.length - 1] });
  return series;
}

/** The path of the node's `lrm_resources`. */
function findHistoriesPath(cib: XmlElement, nodeId: string): TreePath | undefined {
  const path: number[] = [];
  let parent = cib;
  for (const [name, id] of [['status'], ['node_state', nodeId], ['lrm'], ['lrm_resources']]) {
    const index = parent.children.findIndex(
      child => child.name === name && (id === undefined || idOf(child) === id),
    );
    const child = parent.children[index];
    // With other ids, a merge would select other elements than a replacement.
    if (child === undefined || idOf(child) !== (name === 'lrm' ? nodeId : id)) return undefined;
    path.push(index);
    parent = child;
  }
  return path;
}

const MIN_HASHED_WRITES = 50;
const NO_HISTORIES = element('lrm_resources');

function applyToNode(cib: XmlElement, path: TreePath, writes: readonly Write[]): AppliedSeries {
  const nodeState = elementAt(cib, path.slice(0, 2));
  const histories = [...elementAt(cib, path).children];
  const series = takeSeries(nodeState, writes);
  const positions = findPositions(histories, new Set(series.map(({ resource }) => resource)));

  let length = 0;
  let changes = 0;
  for (const write of series) {
    // The first history of a resource is appended.
    const position = positions.get(write.resource) ?? histories.length;
    const history = updateHistory(histories[position], write);
    // The replacement of a missing history fails. It ends the series, and `performCall` gives it its refusal.
    if (history === undefined) break;

    if (history !== histories[position]) changes += 1;
    // Caches the fingerprint. Otherwise the next comparison of the peers' CIBs would block for all these histories.
    if (writes.length >= MIN_HASHED_WRITES) fingerprintOf(history);
    histories[position] = history;
    positions.set(write.resource, position);
    length += 1;
  }

  // As with `performCall`, each write that changes something raises `num_updates` by one, and no other write does.
  if (changes === 0) return { cib, length, changes };
  const changed = updateElementAt(cib, path, parent => withChildren(parent, histories));
  const numUpdates = String(versionOf(cib).numUpdates + changes);
  return { cib: withAttribute(changed, 'num_updates', numUpdates), length, changes };
}

/** `undefined`: there is no history to replace. */
function updateHistory(old: XmlElement | undefined, write: HistoryWrite): XmlElement | undefined {
  const { history, nodeName } = write;
  if (nodeName === undefined) return old && reuseEqualBranches(old, history);
  if (old !== undefined) return reuseEqualBranches(old, mergeElement(old, history));
  return mergeElement(NO_HISTORIES, withChildren(NO_HISTORIES, [history])).children[0];
}

/** The first writes, as long as they set a history of this node. */
function takeSeries(nodeState: XmlElement, writes: readonly Write[]): readonly HistoryWrite[] {
  const series: HistoryWrite[] = [];
  for (const { request, identity } of writes) {
    const write = readHistoryWrite(request, identity);
    if (write === undefined || write.nodeId !== idOf(nodeState)) break;
    if (write.nodeName !== undefined && write.nodeName !== attribute(nodeState, 'uname')) break;
    series.push(write);
  }
  return series;
}

/** The first history of each resource. Removes the resources that it has found from `missing`. */
function findPositions(histories: readonly XmlElement[], missing: Set<string>): Map<string, number> {
  const positions = new Map<string, number>();
  for (let i = 0; i < histories.length && missing.size > 0; i += 1) {
    const history = histories[i] as XmlElement;
    const id = idOf(history) ?? '';
    if (history.name === 'lrm_resource' && missing.delete(id)) positions.set(id, i);
  }
  return positions;
}
