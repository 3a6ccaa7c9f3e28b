/** Whether a host can run the agent of a resource, a fence device or an alert. */
import { type HostFact, type HostFinding, PASSED } from '../core/cib/node-checks.ts';
import { parseIntervalOrZero } from '../core/model/interval.ts';
import type { AgentName } from '../core/status/cluster-status.ts';
import { element } from '../core/xml/element.ts';
import { parseXml } from '../core/xml/parse.ts';
import { findAdvisedTimeout, formatAgent } from '../planning/agents/metadata-checks.ts';
import { listAgentPaths } from '../tools/shared/installed-agents.ts';
import { findPath, locate, readAgentSettings } from './host-lookups.ts';
import type { Inquiry } from './inquiry.ts';
import { findProgramFault } from './programs.ts';
import type { Service } from './services.ts';

export type AgentState =
  /** It is a unit, or on the cluster's storage, or the host has not answered. */
  | { readonly kind: 'unknown' }
  /** A probe counts the service of a missing agent as stopped. That of a broken one fails, and so does the stop after it. */
  | { readonly kind: 'missing' | 'broken'; readonly reason: string }
  | { readonly kind: 'present'; readonly path: string };

export async function examineAgent(inquiry: Inquiry, agent: AgentName): Promise<AgentState> {
  if (agent.standard === 'systemd') return { kind: 'unknown' };
  const { ocfRoot } = await readAgentSettings(inquiry);
  const candidates = listAgentPaths({ OCF_ROOT: ocfRoot }, agent);
  const path = await findPath(inquiry, candidates);
  // Without an init script, that class means a unit.
  if (path === undefined && (candidates.length === 0 || agent.standard === 'service'))
    return { kind: 'unknown' };
  if (path === undefined)
    return { kind: 'missing', reason: `the agent ${formatAgent(agent)} is not installed` };
  if ((await locate(inquiry, path)) === undefined) return { kind: 'unknown' };
  const reason = await findProgramFault(inquiry, path);
  return reason === '' ? { kind: 'present', path } : { kind: 'broken', reason };
}

/** The agent of a site can load a file of its service at each call. */
export const mayRequestMetadata = ({ storage, agent }: Service): boolean =>
  storage === 'present' || agent.provider === 'heartbeat';

/** `passed` and the actions of the metadata, or `failed`. It is empty for an agent that is not asked. */
async function requestMetadata(inquiry: Inquiry, agent: AgentName, state: AgentState): Promise<string> {
  const { standard, provider = '', type } = agent;
  const hasMetadata = standard === 'ocf' || (standard === 'stonith' && type.startsWith('fence_'));
  if (state.kind !== 'present' || !hasMetadata) return '';

  const { ocfRoot, searchPath } = await readAgentSettings(inquiry);
  return inquiry.ask('metadata', state.path, provider, type, ocfRoot, searchPath);
}

/** Shows a missing library or a cut file. It is only a fact, because an agent without metadata can work. */
export async function testAgent(
  inquiry: Inquiry,
  agent: AgentName,
  state: AgentState,
): Promise<readonly HostFact[]> {
  const answer = await requestMetadata(inquiry, agent, state);
  if (answer === '' || state.kind !== 'present') return [];

  const value = answer.startsWith(PASSED) ? PASSED : `${state.path} fails to print its metadata`;
  return [{ kind: 'test', name: 'agent', value }];
}

/** The timeout that the agent advises for its stop, in milliseconds. 0 if it has none, or is missing. */
export async function readAdvisedStop(inquiry: Inquiry, agent: AgentName): Promise<number> {
  const answer = await requestMetadata(inquiry, agent, await examineAgent(inquiry, agent));
  const actions = parseXml(/<actions>.*<\/actions>/s.exec(answer)?.[0] ?? '');
  if (!actions.ok) return 0;

  const metadata = element('resource-agent', {}, [actions.root]);
  return parseIntervalOrZero(findAdvisedTimeout(metadata, element('op', { name: 'stop' })));
}

/** A call would send an alert. */
export async function examineAlertAgent(inquiry: Inquiry, path: string): Promise<readonly HostFinding[]> {
  const reason = await findProgramFault(inquiry, path, { account: ['hacluster', ''], searchPath: 'usual' });
  return reason === ''
    ? []
    : [
        {
          level: 'warning',
          cause: 'alert-agent',
          text: `its alerts are lost, because ${reason}`,
          alert: path,
        },
      ];
}
