/** Metadata of agents. Only the host caches them, because it can detect the upgrade of an agent. */
import { addDuration, seconds } from '../../base/time.ts';
import type { ExecutorRequest } from '../../messages/executor.ts';
import type { AgentReference } from '../contract.ts';
import { parseMetadata } from './mistakes.ts';
import { type AgentExit, explainFailedMetadata } from './outcome.ts';
import { deleteRun, formatAgentKey, type Run, setRun, type Turn, takeEffectId } from './state.ts';

const TIMEOUT = seconds(30);

type MetadataRequest = Extract<ExecutorRequest, { readonly kind: 'metadata' }>;

/** One run of the agent answers all requests that arrive before its end. */
export function handleMetadataRequest(turn: Turn, { asker, request, agent }: MetadataRequest): void {
  const key = formatAgentKey(agent);
  const pendingRequests = turn.state.metadataRequests.get(key) ?? [];
  const metadataRequests = new Map(turn.state.metadataRequests).set(key, [
    ...pendingRequests,
    { asker, request },
  ]);
  turn.state = { ...turn.state, metadataRequests };
  if (pendingRequests.length === 0) startMetadataRun(turn, agent);
}

function startMetadataRun(turn: Turn, agent: AgentReference): void {
  const effect = takeEffectId(turn);
  setRun(turn, {
    kind: 'metadata',
    effect,
    agent,
    startedAt: turn.env.now,
    deadline: addDuration(turn.env.now, TIMEOUT),
  });

  const action = agent.standard === 'stonith' ? 'metadata' : 'meta-data';
  turn.effects.push({ kind: 'spawn', effect, agent, action, parameters: {}, resource: agent.type });
}

type MetadataRun = Extract<Run, { readonly kind: 'metadata' }>;

/** The cluster runs an agent without valid metadata, too. But it cannot reload the resource or hide its private parameters. */
export function handleMetadataExit(turn: Turn, run: MetadataRun, exit: AgentExit): void {
  const { agent, ending } = run;
  if (exit.status !== 0) {
    const error = ending === undefined ? explainFailedMetadata(exit) : 'the action meta-data timed out';
    logProblem(turn, agent, error);
    finishMetadataRun(turn, run, undefined, error);
    return;
  }

  const reading = parseMetadata(exit.stdout);
  if (!reading.ok) logProblem(turn, agent, reading.message);
  finishMetadataRun(turn, run, exit.stdout);
}

function logProblem({ effects }: Turn, agent: AgentReference, problem: string): void {
  const text = `agent ${formatAgentKey(agent).replace('::', ':')}: ${problem}`;
  effects.push({ kind: 'log', level: 'warning', text });
}

/** Answers all requests for the agent of the run, with its metadata or else with the error. */
export function finishMetadataRun(
  turn: Turn,
  run: MetadataRun,
  xml: string | undefined,
  error?: string,
): void {
  deleteRun(turn, run.effect);
  const key = formatAgentKey(run.agent);
  const metadataRequests = new Map(turn.state.metadataRequests);
  const pendingRequests = metadataRequests.get(key) ?? [];
  metadataRequests.delete(key);
  turn.state = { ...turn.state, metadataRequests };

  // Unlike a result, the answer is not kept: the next `pacemakerd` sends its own requests.
  if (!turn.state.connected) return;
  const answer = xml === undefined ? { error: error ?? 'the agent has no metadata' } : { xml };
  for (const { asker, request } of pendingRequests)
    turn.effects.push({ kind: 'reply', reply: { kind: 'metadata', asker, request, ...answer } });
}
