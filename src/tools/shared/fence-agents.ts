/** The fence agents that are installed on this host, and their metadata. */
import { existsSync } from 'node:fs';
import { amendFenceMetadata } from '../../core/report/options/fence-metadata.ts';
import { runAgent } from '../resource/run-agent.ts';
import type { Invocation } from './tool.ts';

/** The command of cluster-glue, which has older fence agents as plugins (`external/ipmi`). */
const PLUGIN_COMMAND = '/usr/sbin/stonith';

const METADATA_TIMEOUT_MS = 60_000;

function runPluginCommand(...args: readonly string[]): string | undefined {
  if (!existsSync(PLUGIN_COMMAND)) return undefined;
  try {
    const options = { encoding: 'utf8', timeout: METADATA_TIMEOUT_MS, stdio: 'pipe' } as const;
    return process.getBuiltinModule('node:child_process').execFileSync(PLUGIN_COMMAND, args, options);
  } catch {
    return undefined;
  }
}

export const listFencePlugins = (): readonly string[] =>
  runPluginCommand('-L')
    ?.split('\n')
    .filter(name => name !== '') ?? [];

/** Returns nothing if there is no such agent, or if it prints no metadata. */
export async function readFenceAgentMetadata(
  type: string,
  environment: Invocation['environment'],
  timeout: number = METADATA_TIMEOUT_MS,
): Promise<string | undefined> {
  if (!type.startsWith('fence_')) return runPluginCommand('-m', '-t', type);
  const agent = { standard: 'stonith', type };
  const outcome = await runAgent({ agent, action: 'metadata', timeout }, environment);
  return outcome.kind === 'ended' && outcome.status === 0 ? amendFenceMetadata(outcome.stdout) : undefined;
}
