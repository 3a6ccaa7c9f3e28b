/** Names and metadata of the agents on this host, as the shell needs them. */
import type { Draft } from '../../core/crm-language/draft.ts';
import { type ProviderLookup, USUAL_PROVIDER } from '../../core/crm-language/providers.ts';
import type { AgentReference } from '../../core/daemons/contract.ts';
import type { MetadataReading } from '../../core/daemons/executor/mistakes.ts';
import { formatAgent, listMetadata } from '../../planning/agents/metadata-checks.ts';
import { getName } from '../../planning/agents/primitives.ts';
import {
  examineMetadata,
  isAgentInstalled,
  listAgentTypes,
  listProviderNames,
} from '../../tools/shared/installed-agents.ts';
import type { Session } from '../session/session.ts';

/** Lists the providers of an OCF agent. */
export const findProviders = ({ environment }: Session, type: string): readonly string[] =>
  listProviderNames(environment).filter(provider =>
    isAgentInstalled(environment, { standard: 'ocf', provider, type }),
  );

const selectProvider = (providers: readonly string[]): string | undefined =>
  [USUAL_PROVIDER, 'pacemaker'].find(provider => providers.includes(provider)) ?? providers[0];

/** The agents of resource-agents with a namesake in `ocf:pacemaker`. */
export const SHARED_NAMES = ['ClusterMon', 'Dummy', 'Stateful', 'SysInfo'];

/** A server has the package resource-agents, and no agents of the demo. */
const findServerProvider = (session: Session, type: string): string | undefined =>
  SHARED_NAMES.includes(type)
    ? USUAL_PROVIDER
    : selectProvider(findProviders(session, type).filter(provider => provider !== 'demo'));

/** A cluster runs the agents that are installed. The meaning of a file must not depend on the agents that a workstation lacks. */
export function createProviderLookup(
  session: Session,
  { isOffline = session.editsOffline } = {},
): ProviderLookup {
  const providers = new Map<string, string | undefined>();
  return type => {
    if (!providers.has(type))
      providers.set(
        type,
        isOffline ? findServerProvider(session, type) : selectProvider(findProviders(session, type)),
      );
    return providers.get(type);
  };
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
  const provider = selectProvider(findProviders(session, type));
  if (provider !== undefined) return { standard: 'ocf', provider, type };
  return type.startsWith('fence_')
    ? { standard: 'stonith', type }
    : { standard: 'ocf', provider: 'heartbeat', type };
}

export const readMetadata = ({ environment }: Session, agent: AgentReference): Promise<MetadataReading> =>
  examineMetadata(agent, environment);

const readingsByDraft = new WeakMap<Draft, Map<string, Promise<MetadataReading>>>();

/** So that a script runs each agent only once. The next draft reads the metadata again. */
export function readDraftMetadata(session: Session, agent: AgentReference): Promise<MetadataReading> {
  const { draft } = session;
  if (draft === undefined) return readMetadata(session, agent);

  const readings = readingsByDraft.get(draft) ?? new Map<string, Promise<MetadataReading>>();
  const reading = readings.get(formatAgent(agent)) ?? readMetadata(session, agent);
  readingsByDraft.set(draft, readings.set(formatAgent(agent), reading));
  return reading;
}

/** Lists the parameters of an agent, for completion. */
export async function listParameterNames(session: Session, agentText: string): Promise<readonly string[]> {
  const metadata = await readMetadata(session, parseAgent(session, agentText));
  return metadata.ok ? listMetadata(metadata.root, 'parameter').map(getName) : [];
}
