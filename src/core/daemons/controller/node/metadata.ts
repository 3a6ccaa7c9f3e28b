/**
 * Metadata of agents. It marks the parameters that can change without a restart, and the private ones. The history has
 * digests of the others, by which the scheduler detects changes. Invariants:
 *
 * 1. The metadata is requested with the first action of an agent, for the active resources of an earlier `pacemakerd`, and
 *    with each start: the agent may have been upgraded. That holds only for OCF and fence agents, and only for the operations
 *    whose records have such digests: not for a stop.
 * 2. Only a reload waits for it. Other records get their digests when it arrives. `op-digest` never changes by that, so
 *    new metadata alone restarts nothing.
 * 3. A reload runs with the action that the agent has for it, and only if the history still allows a reload.
 */

import { withEntry, withoutEntry } from '../../../base/map-edits.ts';
import { addDuration, milliseconds } from '../../../base/time.ts';
import type { ExecutorAction, ExecutorReply } from '../../../messages/executor.ts';
import { isConnectionAgent } from '../../../messages/executor-remote.ts';
import {
  hasRuleDigests,
  type ReloadRules,
  withRuleDigests,
} from '../../../operation-history/format-record.ts';
import type { LocalState } from '../state.ts';
import { sendToExecutor, type Turn, updateLocal } from '../turn.ts';
import { listRecords, setResourceHistory } from './history.ts';
import { writeResourceHistory } from './history-writes.ts';
import { parseReloadRules } from './reload-rules.ts';

type Agent = ExecutorAction['agent'];

const formatAgent = ({ standard, provider = '', type }: Agent): string => `${standard}:${provider}:${type}`;

/** The connection to a remote node has no agent that could print metadata. */
const CONNECTION_RULES: ReloadRules = {
  reload: { action: 'reload-agent', restart: ['server', 'port'] },
  private: [],
};

export const reloadRulesOf = (turn: Turn, agent: Agent): ReloadRules | undefined =>
  isConnectionAgent(agent) ? CONNECTION_RULES : turn.state.local.reloadRules.get(formatAgent(agent));

const findRequest = ({ metadataRequests }: LocalState, agent: Agent) =>
  [...metadataRequests].find(([, request]) => formatAgent(request.agent) === formatAgent(agent));

export const isMetadataPending = (local: LocalState, agent: Agent): boolean =>
  findRequest(local, agent) !== undefined;

/** Requests the metadata for an action, if its record needs them. The call of the action must be unique. */
export function requestMetadata(turn: Turn, action: ExecutorAction): void {
  const { agent, call, operation } = action;
  const hasParameters = agent.standard === 'ocf' || agent.standard === 'stonith';
  if (!hasParameters || isConnectionAgent(agent) || !hasRuleDigests(operation)) return;

  const isKnown = reloadRulesOf(turn, agent) !== undefined;
  if (isKnown && operation !== 'start') return;
  const { local } = turn.state;

  // A pending request serves all actions of its agent. It lists only those whose records lack the digests.
  const [request = call, pending] = findRequest(local, agent) ?? [];
  const actions = isKnown ? (pending?.actions ?? []) : [...(pending?.actions ?? []), action];
  updateLocal(turn, { metadataRequests: withEntry(local.metadataRequests, request, { agent, actions }) });
  if (pending === undefined) sendToExecutor(turn, { kind: 'metadata', asker: 'controller', request, agent });
}

/** If the agent fails, its earlier metadata stay in use. */
export function handleMetadata(turn: Turn, reply: Extract<ExecutorReply, { kind: 'metadata' }>): void {
  const { reloadRules, metadataRequests } = turn.state.local;
  const request = metadataRequests.get(reply.request);
  if (request === undefined) return;
  updateLocal(turn, { metadataRequests: withoutEntry(metadataRequests, reply.request) });
  if (reply.xml === undefined) return;

  const agentName = formatAgent(request.agent);
  const rules = parseReloadRules(reply.xml, request.agent.standard);
  if (JSON.stringify(rules) === JSON.stringify(reloadRules.get(agentName))) return;

  updateLocal(turn, { reloadRules: withEntry(reloadRules, agentName, rules) });
  updateDigests(turn, agentName, rules, request.actions);
}

/**
 * Gives the records of an agent's resources the digests that follow from its new rules (invariant 2). With outdated ones, the
 * scheduler would restart a resource that can be reloaded, or the reverse. `waitingActions` were recorded without any rules.
 */
function updateDigests(
  turn: Turn,
  agentName: string,
  rules: ReloadRules,
  waitingActions: readonly ExecutorAction[],
): void {
  const actionsByResource = Map.groupBy(waitingActions, ({ resource }) => resource);
  // The history is absent only while this node has not compared it with the executor's list, and then there is no record to correct.
  const { history = [], runningParameters } = turn.state.local;
  for (const [resource, old] of history) {
    if (formatAgent({ ...old.agent, standard: old.agent.class }) !== agentName) continue;

    // A record has only the digest of its parameters. That digest selects them among these candidates: those of the running
    // service, or else none, and those of the waiting actions. A record that fits no candidate keeps its digests, except that it
    // loses its permission to reload if the agent can no longer reload.
    const actions = actionsByResource.get(resource) ?? [];
    const candidates = [
      runningParameters.get(resource) ?? {},
      ...actions.map(({ parameters }) => parameters),
    ];
    const records = new Map(old.records);
    for (const [id, record] of records) records.set(id, withRuleDigests(record, rules, candidates));

    // A record with the right digests is the same object, and needs no write.
    if ([...records].every(([id, record]) => record === old.records.get(id))) continue;

    // The write acknowledges no result. It waits for 1 ms, so that the corrections for all resources of the agent share a message.
    setResourceHistory(turn, resource, { ...old, records });
    writeResourceHistory(turn, resource, [], { sendBy: addDuration(turn.env.now, milliseconds(1)) });
  }
}

/**
 * Whether the metadata rule out a reload. The DC can have planned it from a record that has been corrected since; its next
 * transition restarts the resource.
 */
export const isReloadImpossible = (turn: Turn, { agent, resource }: ExecutorAction): boolean =>
  reloadRulesOf(turn, agent) !== undefined &&
  listRecords(turn.state, resource).every(({ restartDigest }) => restartDigest === undefined);
