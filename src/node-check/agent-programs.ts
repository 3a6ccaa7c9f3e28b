/** Whether a host can run the agent of a resource, a fence device or an alert. */
import { type HostFact, type HostFinding, MISSING, PASSED } from '../core/cib/node-checks.ts';
import type { AgentName } from '../core/status/cluster-status.ts';
import { formatAgent } from '../planning/agents/metadata-checks.ts';
import { listAgentPaths } from '../tools/shared/installed-agents.ts';
import type { Inquiry } from './inquiry.ts';
import { USUAL_PATH } from './question-scripts.ts';

export type AgentState =
  /** It is a unit, or on the cluster's storage, or the host has not answered. */
  | { readonly kind: 'unknown' }
  /** A probe counts the service of a missing agent as stopped. That of a broken one fails, and so does the stop after it. */
  | { readonly kind: 'missing' | 'broken'; readonly reason: string }
  | { readonly kind: 'present'; readonly path: string };

export async function examineAgent(inquiry: Inquiry, agent: AgentName): Promise<AgentState> {
  const candidates = listAgentPaths({ OCF_ROOT: 'OCF_ROOT' }, agent);
  const path = candidates.length === 0 ? '' : await inquiry.ask('locate', ...candidates);
  // Without an init script, that class means a unit.
  if (path === '' || (path === MISSING && agent.standard === 'service')) return { kind: 'unknown' };
  if (path === MISSING)
    return { kind: 'missing', reason: `the agent ${formatAgent(agent)} is not installed` };
  const reason = await inquiry.ask('program', path);
  return reason === '' ? { kind: 'present', path } : { kind: 'broken', reason };
}

/** Shows a missing library or a cut file. It is only a fact, because an agent without metadata can work. */
export async function testAgent(
  inquiry: Inquiry,
  agent: AgentName,
  state: AgentState,
): Promise<readonly HostFact[]> {
  const { standard, provider = '', type } = agent;
  if (
    state.kind !== 'present' ||
    !(standard === 'ocf' || (standard === 'stonith' && type.startsWith('fence_')))
  )
    return [];
  const answer = await inquiry.ask('metadata', state.path, provider, type);
  const value = answer === PASSED ? PASSED : `${state.path} fails to print its metadata`;
  return answer === '' ? [] : [{ kind: 'test', name: 'agent', value }];
}

/** A call would send an alert. */
export async function examineAlertAgent(inquiry: Inquiry, path: string): Promise<readonly HostFinding[]> {
  const reason = await inquiry.ask('program', path, 'hacluster', '', USUAL_PATH);
  return reason === ''
    ? []
    : [{ level: 'warning', text: `its alerts are lost, because ${reason}`, alert: path }];
}
