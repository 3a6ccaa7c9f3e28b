/**
 * Merges the attribute tables of peers that were separated. One peer multicasts a sync request. Each group of peers
 * with identical tables answers it with one response: its table at the time of the request. All peers merge the same
 * responses by the same rule, then apply the messages received since the request again. A later sync request cancels
 * a merge that is not complete.
 */
import { compareText } from '../../base/text.ts';
import { type Instant, milliseconds } from '../../base/time.ts';
import type {
  AttributeFailure,
  AttributeNodePurge,
  AttributeState,
  AttributeSyncResponse,
  AttributeUpdate,
} from '../../messages/attributes.ts';
import type { NodeName } from '../../model/names.ts';
import { type Attribute, applyMessage, createSnapshot, keepRecentFailures, type Table } from './table.ts';

export interface Merge {
  readonly syncId: string;
  /** This node's table at the time of the sync request. */
  readonly localAttributes: readonly AttributeState[];
  readonly responses: readonly AttributeSyncResponse[];
  /** Messages received since the sync request, in their order. */
  readonly laterMessages: readonly (AttributeUpdate | AttributeFailure | AttributeNodePurge)[];
}

export const createMerge = (syncId: string, table: Table): Merge => ({
  syncId,
  localAttributes: createSnapshot(table),
  responses: [],
  laterMessages: [],
});

/** Ignores responses to another sync request. */
export const addResponse = (merge: Merge, response: AttributeSyncResponse): Merge =>
  merge.syncId === response.syncId ? { ...merge, responses: [...merge.responses, response] } : merge;

/** Whether the responses cover every present peer. */
export const isComplete = ({ responses }: Merge, peers: readonly NodeName[]): boolean =>
  peers.every(peer => responses.some(({ syncedPeers }) => syncedPeers.includes(peer)));

export function computeTable(
  { responses, laterMessages }: Merge,
  now: Instant,
  members: readonly NodeName[],
): Table {
  let table = mergeResponses(responses, members);
  for (const message of laterMessages) table = applyMessage(table, message, now).table;
  return table;
}

/**
 * The value for a node comes from the response of the node's own group. If the node is in none of the groups, it comes from
 * the largest group that has the value, or for a node that is no member from the largest that has the node; among equal ones, from that
 * with the first node by name. A failure counts as recorded if any group has recorded it. Outdated tables count only if there is no
 * other: then `pacemakerd` was restarted on all peers.
 */
function mergeResponses(responses: readonly AttributeSyncResponse[], members: readonly NodeName[]): Table {
  const recent = responses.filter(({ isOutdated }) => isOutdated !== true);
  const ranked = (recent.length > 0 ? recent : responses).toSorted(
    (left, right) =>
      right.syncedPeers.length - left.syncedPeers.length ||
      compareText(left.syncedPeers[0] ?? '', right.syncedPeers[0] ?? ''),
  );

  const sources = findSources(ranked, members);
  const names = new Set(ranked.flatMap(({ attributes }) => attributes.map(({ name }) => name)));
  return new Map([...names].map(name => [name, mergeAttribute(name, ranked, sources)]));
}

type Sources = ReadonlyMap<NodeName, AttributeSyncResponse>;

/**
 * The response that counts for each node which is no member, such as a remote node: the first in `ranked` that has that node. All its values
 * come from this one table, so that a smaller group does not bring back a deleted one.
 */
function findSources(ranked: readonly AttributeSyncResponse[], members: readonly NodeName[]): Sources {
  const sources = new Map<NodeName, AttributeSyncResponse>();
  for (const response of ranked.toReversed()) {
    for (const [node] of response.attributes.flatMap(({ values, failures }) => [...values, ...failures])) {
      if (!members.includes(node)) sources.set(node, response);
    }
  }
  return sources;
}

/** Merges one attribute. `ranked` has the response of the largest group first. */
function mergeAttribute(name: string, ranked: readonly AttributeSyncResponse[], sources: Sources): Attribute {
  const values = new Map<NodeName, string>();
  const failures = new Map<NodeName, readonly string[]>();
  let settings: Omit<Attribute, 'values' | 'failures'> | undefined;
  const peers = new Set(ranked.flatMap(({ syncedPeers }) => syncedPeers));

  for (const response of ranked) {
    const state = response.attributes.find(attribute => attribute.name === name);
    if (state === undefined) continue;

    // The first group with the attribute gives its settings, such as the dampening.
    const { name: _, values: groupValues, failures: groupFailures, ...groupSettings } = state;
    settings ??= groupSettings;

    for (const [node, value] of groupValues) {
      // A node that is no member has one source for all its values, so the other responses must not bring back a deleted one.
      const source = sources.get(node);
      if (source !== undefined && source !== response) continue;

      // Only the own group of a peer has its current values and deletions. For any other node, the first value counts.
      const isValid = peers.has(node) ? response.syncedPeers.includes(node) : !values.has(node);
      if (isValid) values.set(node, value);
    }

    // A failure that any group has counted must not count again.
    for (const [node, failureIds] of groupFailures) {
      failures.set(node, keepRecentFailures([...(failures.get(node) ?? []), ...failureIds]));
    }
  }

  const defaults = { private: false, utilization: false, dampening: milliseconds(0) };
  return { ...defaults, ...settings, values, failures };
}
