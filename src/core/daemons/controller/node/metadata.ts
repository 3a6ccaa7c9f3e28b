/**
 * Metadata of agents. It marks the parameters that can change without a restart, and the private ones. The history has
 * digests of the others, by which the scheduler detects changes.
 */

import { instant, milliseconds } from '../../../base/time.ts';
import type { ExecutorAction, ExecutorReply } from '../../../messages/executor.ts';
import { isConnectionAgent } from '../../../messages/executor-remote.ts';
import { parseBoolean } from '../../../model/boolean.ts';
import { EXECUTION, OCF } from '../../../model/operation-status.ts';
import { createRecords, lastRecordId, type ReloadRules } from '../../../operation-history/format-record.ts';
import type { OperationRecord } from '../../../operation-history/operation-record.ts';
import { attribute, child, childrenNamed, type XmlElement } from '../../../xml/element.ts';
import { parseXml } from '../../../xml/parse.ts';
import { executingNode, sendToExecutor, type Turn, updateLocal } from '../turn.ts';
import { withRecords } from './history.ts';
import { writeResourceHistory } from './history-writes.ts';

const formatAgent = ({ standard, provider = '', type }: ExecutorAction['agent']): string =>
  `${standard}:${provider}:${type}`;

/** Requests the metadata of an OCF agent when it starts a resource: the agent may have been upgraded. */
export function requestMetadata(turn: Turn, { agent, call }: ExecutorAction): void {
  const { metadataRequests } = turn.state.local;
  const agentName = formatAgent(agent);
  if (
    agent.standard !== 'ocf' ||
    isConnectionAgent(agent) ||
    [...metadataRequests.values()].includes(agentName)
  )
    return;
  updateLocal(turn, { metadataRequests: new Map(metadataRequests).set(call, agentName) });
  sendToExecutor(turn, { kind: 'metadata', asker: 'controller', request: call, agent });
}

export const reloadRulesOf = (turn: Turn, agent: ExecutorAction['agent']): ReloadRules | undefined =>
  isConnectionAgent(agent) ? CONNECTION_RULES : turn.state.local.reloadRules.get(formatAgent(agent));

/** The connection to a remote node has no agent that could print metadata. */
const CONNECTION_RULES: ReloadRules = { restart: ['server', 'port'], private: [] };

const NO_RULES: ReloadRules = { private: [] };

/** Corrects the digests in the records of starts that ended before new metadata arrived. */
export function handleMetadata(
  turn: Turn,
  reply: Extract<ExecutorReply, { readonly kind: 'metadata' }>,
): void {
  const { reloadRules, runningParameters } = turn.state.local;
  const metadataRequests = new Map(turn.state.local.metadataRequests);
  const agentName = metadataRequests.get(reply.request);
  if (agentName === undefined) return;
  metadataRequests.delete(reply.request);
  const oldRules = reloadRules.get(agentName) ?? NO_RULES;
  const rules = reply.xml === undefined ? oldRules : parseReloadRules(reply.xml);
  updateLocal(turn, { metadataRequests });
  if (JSON.stringify(rules) === JSON.stringify(oldRules)) return;
  updateLocal(turn, { reloadRules: new Map(reloadRules).set(agentName, rules) });
  for (const [resource, { agent, records }] of turn.state.local.history ?? []) {
    if (formatAgent({ ...agent, standard: agent.class }) !== agentName) continue;
    const record = records.get(lastRecordId(resource));
    const parameters = runningParameters.get(resource);
    if (record === undefined || parameters === undefined) continue;
    if (record.operation !== 'start' || record.executionStatus !== EXECUTION.done) continue;
    rewriteStartRecord(turn, record, { resource, parameters, reloadRules: rules });
  }
}

interface StartDigests {
  readonly resource: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly reloadRules: ReloadRules;
}

function rewriteStartRecord(turn: Turn, record: OperationRecord, digests: StartDigests): void {
  const { history } = turn.state.local;
  const { resource } = digests;
  const resourceHistory = history?.get(resource);
  if (history === undefined || resourceHistory === undefined) return;
  const records = createRecords({
    ...digests,
    operation: 'start',
    interval: milliseconds(0),
    timeout: milliseconds(0),
    transitionKey: record.transitionKey,
    node: executingNode(turn),
    call: record.call,
    executionStatus: EXECUTION.done,
    exitStatus: record.exitStatus ?? OCF.ok,
    changedAt: instant((record.lastChange ?? 0) * 1000),
    executionTime: milliseconds(record.executionTime ?? 0),
    queueTime: milliseconds(record.queueTime ?? 0),
    origin: 'do_update_resource',
  });
  updateLocal(turn, { history: withRecords(history, resource, resourceHistory.agent, records) });
  writeResourceHistory(turn, resource, []);
}

/**
 * Agents of OCF 1.1 with the action `reload-agent` mark each parameter that it can reload. Older agents with the action
 * `reload` can reload all parameters that are not `unique`.
 */
function parseReloadRules(metadata: string): ReloadRules {
  const document = parseXml(metadata);
  if (!document.ok) return NO_RULES;
  const parameters = childrenOf(document.root, 'parameters', 'parameter');
  const actions = new Set(
    childrenOf(document.root, 'actions', 'action').map(action => attribute(action, 'name')),
  );
  const namesWhere = (matches: (parameter: XmlElement) => boolean): readonly string[] =>
    parameters.filter(matches).flatMap(parameter => attribute(parameter, 'name') ?? []);
  const isTrue = (parameter: XmlElement, name: string) => parseBoolean(attribute(parameter, name)) === true;
  const privateNames = namesWhere(parameter => isTrue(parameter, 'private'));
  if (actions.has('reload-agent')) {
    return { restart: namesWhere(parameter => !isTrue(parameter, 'reloadable')), private: privateNames };
  }
  if (actions.has('reload')) {
    return { restart: namesWhere(parameter => isTrue(parameter, 'unique')), private: privateNames };
  }
  return { private: privateNames };
}

function childrenOf(root: XmlElement, listName: string, name: string): readonly XmlElement[] {
  const list = child(root, listName);
  return list === undefined ? [] : childrenNamed(list, name);
}
