/** Lists the agents that are installed on this host and prints their metadata. */
import type { AgentReference } from '../../core/daemons/contract.ts';
import type { ExitCode } from '../../core/model/exit-code.ts';
import { element } from '../../core/xml/element.ts';
import { searchProviders, searchProvidersOf } from '../shared/agent-search.ts';
import { isFolder, listAgentTypes, readAgentMetadata } from '../shared/installed-agents.ts';
import { ToolError } from '../shared/tool.ts';
import type { HostContext } from './context.ts';

export function printStandards(context: HostContext): ExitCode {
  const systemd = isFolder('/run/systemd/system') ? ['systemd'] : [];
  return printList(context, 'standards', ['ocf', 'lsb', 'service', ...systemd, 'stonith']);
}

export const printProviders = async (context: HostContext): Promise<ExitCode> =>
  printProviderList(context, await searchProviders(context.invocation.environment), { standard: 'ocf' });

export async function printProvidersOfAgent(context: HostContext): Promise<ExitCode> {
  const type = context.values['list-ocf-alternatives'] ?? '';
  const providers = await searchProvidersOf(context.invocation.environment, type);
  if (providers.length > 0) return printProviderList(context, providers, { for: type });
  throw new ToolError(
    'no-such-object',
    `No OCF providers found for ${type}\nError performing operation: No such object`,
  );
}

function printProviderList(
  { report }: HostContext,
  providers: readonly string[],
  selection: Readonly<Record<string, string>>,
): ExitCode {
  for (const provider of providers) report.line(provider);
  const elements = providers.map(provider => element('provider', {}, [], provider));
  report.xml(element('providers', selection, elements));
  return 'ok';
}

function printList({ report }: HostContext, name: string, items: readonly string[]): ExitCode {
  for (const item of items) report.line(item);
  report.xml(
    element(
      'list',
      { name, count: items.length },
      items.map(item => element('item', {}, [], item)),
    ),
  );
  return 'ok';
}

export function printAgents(context: HostContext): ExitCode {
  const { report, values } = context;
  const [standard = '', provider] = (values['list-agents'] ?? '').split(':', 2);
  const types = listAgentTypes(context.invocation.environment, standard, provider);
  if (types.length === 0) {
    const providerText = provider === undefined ? '' : `, provider=${provider}`;
    throw new ToolError(
      'error',
      `No agents found for standard=${standard}${providerText}\nError performing operation: Error occurred`,
    );
  }
  for (const type of types) report.line(type);
  report.xml(
    element(
      'agents',
      { standard, provider },
      types.map(type => element('agent', {}, [], type)),
    ),
  );
  return 'ok';
}

/** Parses `STANDARD:TYPE` or `ocf:PROVIDER:TYPE`. */
export function parseAgent(text: string): AgentReference | undefined {
  const [standard, second, third, ...rest] = text.split(':');
  if (standard === undefined || second === undefined || second === '' || rest.length > 0) return undefined;
  if (standard === 'ocf') {
    return third === undefined || third === '' ? undefined : { standard, provider: second, type: third };
  }
  // The type itself can contain a colon: a systemd unit with the name of its instance.
  return { standard, type: third === undefined ? second : `${second}:${third}` };
}

export async function printMetadata({ report, values, invocation }: HostContext): Promise<ExitCode> {
  const text = values['show-metadata'] ?? '';
  const agent = parseAgent(text);
  if (agent === undefined) {
    throw new ToolError(
      'no-such-object',
      `'${text}' is not a valid agent specification\nError performing operation: No such object`,
    );
  }
  const metadata = await readAgentMetadata(agent, invocation.environment);
  if (metadata !== undefined) {
    report.text(metadata.endsWith('\n') ? metadata : `${metadata}\n`);
    report.xml(element('metadata', {}, [], metadata));
    return 'ok';
  }
  throw new ToolError(
    'no-such-object',
    `Metadata query for ${text} failed: No such device or address\nError performing operation: No such object`,
  );
}
