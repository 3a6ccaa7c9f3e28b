/** Names and metadata of the agents on this host, as the shell needs them. */
import type { AgentReference } from '../../core/daemons/contract.ts';
import type { MetadataReading } from '../../core/daemons/executor/mistakes.ts';
import { listMetadata } from '../../planning/agents/metadata-checks.ts';
import { getName } from '../../planning/agents/primitives.ts';
import {
  examineMetadata,
  isAgentInstalled,
  listAgentTypes,
  listProviderNames,
} from '../../tools/shared/installed-agents.ts';
import type { Session } from '../shell/session.ts';

/** Lists the providers of an OCF agent. */
export const findProviders = ({ environment }: Session, type: string): readonly string[] =>
  listProviderNames(environment).filter(provider =>
    isAgentInstalled(environment, { standard: 'ocf', provider, type }),
  );

/** The provider of an OCF agent that is given without one: heartbeat, pacemaker or the first other provider. */
export function findDefaultProvider(session: Session, type: string): string | undefined {
  const providers = findProviders(session, type);
  return ['heartbeat', 'pacemaker'].find(provider => providers.includes(provider)) ?? providers[0];
}

/** Lists the agents in the form that the statement `primitive` expects, for completion. */
export const listAgentNames = ({ environment }: Session): readonly string[] => [
  ...listProviderNames(environment).flatMap(provider =>
    listAgentTypes(environment, 'ocf', provider).map(type => `ocf:${provider}:${type}`),
  ),
  ...listAgentTypes(environment, 'ocf', 'heartbeat'),
  ...listAgentTypes(environment, 'stonith').map(type => `stonith:${type}`),
  'systemd:',
  'lsb:',
];

/** Parses `[CLASS:[PROVIDER:]]TYPE`. */
export function parseAgent(session: Session, text: string): AgentReference {
  const parts = text.split(':');
  const type = parts.at(-1) as string;
  if (parts.length === 3) return { standard: parts[0] as string, provider: parts[1] as string, type };
  if (parts.length === 2 && parts[0] !== 'ocf') return { standard: parts[0] as string, type };
  const provider = findDefaultProvider(session, type);
  if (provider !== undefined) return { standard: 'ocf', provider, type };
  return type.startsWith('fence_')
    ? { standard: 'stonith', type }
    : { standard: 'ocf', provider: 'heartbeat', type };
}

export const readMetadata = ({ environment }: Session, agent: AgentReference): Promise<MetadataReading> =>
  examineMetadata(agent, environment);

/** Lists the parameters of an agent, for completion. */
export async function listParameterNames(session: Session, agentText: string): Promise<readonly string[]> {
  const metadata = await readMetadata(session, parseAgent(session, agentText));
  return metadata.ok ? listMetadata(metadata.root, 'parameter').map(getName) : [];
}
