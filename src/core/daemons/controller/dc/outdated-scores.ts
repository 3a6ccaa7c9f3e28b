/**
 * Suppose the primary node1 is fenced, and node2 is promoted. node1 still has the permanent score of a primary, and would win the next
 * start of both without the changes of node2. So a promotion deletes the scores of the nodes that have missed it. It does so only for
 * the agents that set them again: other permanent scores are an administrator's.
 */
import { listClusterNodes } from '../../../cib/cluster-nodes.ts';
import { findNodeState } from '../../../cib/node-state.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { hasPerishableScore } from '../../../model/agent-notes.ts';
import type { NodeName } from '../../../model/names.ts';
import { isFailure, type OperationRecord } from '../../../operation-history/operation-record.ts';
import { attribute, child, idOf, walk, type XmlElement } from '../../../xml/element.ts';
import { quoteXPath } from '../../../xml/xpath/quote.ts';
import { deleteClusterState, log, type Turn } from '../turn.ts';

const findBelow = (
  root: XmlElement | undefined,
  matches: (entry: XmlElement) => boolean,
): XmlElement | undefined => root && [...walk(root)].find(matches);

/** Checks each result for a promotion. A new DC gets the last result of a running primary again. */
export function deleteOutdatedScores(turn: Turn, node: NodeName, record: OperationRecord): void {
  const { cib, view } = turn.state;

  // Only a successful promotion counts, and only on a peer: the record of an absent node can be older than another promotion.
  const resource = /^(.+)_promote_0$/.exec(record.operationKey)?.[1];
  if (resource === undefined || cib === undefined || isFailure(record) || !view.peers.has(node)) return;

  const findHistory = (name: NodeName) =>
    findBelow(findNodeState(cib, name), entry => entry.name === 'lrm_resource' && idOf(entry) === resource);
  const history = findHistory(node);

  // Only these agents, such as `pgsqlms`, set their permanent scores again.
  if (!hasPerishableScore(history && attribute(history, 'type'))) return;

  const score = `master-${resource}`;
  for (const { id, name } of listClusterNodes(cib)) {
    // A peer with a history has not missed the promotion. A fenced node can be a peer again, but has no history yet.
    if (view.peers.has(name) && findHistory(name) !== undefined) continue;

    const entry = child(sectionOf(cib, 'nodes') ?? cib, 'node', id);
    const pair = findBelow(entry, xml => attribute(xml, 'name') === score);

    // A negative score wins no promotion.
    if (pair === undefined || attribute(pair, 'value')?.startsWith('-')) continue;

    log(turn, 'notice', `deleting ${score} of ${name}, which has missed the promotion on ${node}`);
    const xpathOfEntry = `/cib/configuration/nodes/node[@id=${quoteXPath(id)}]`;
    deleteClusterState(turn, `${xpathOfEntry}/instance_attributes/nvpair[@name=${quoteXPath(score)}]`);
  }
}
