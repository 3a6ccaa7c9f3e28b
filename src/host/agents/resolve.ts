/** Finds the program of an agent. */
import { accessSync, constants } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import type { AgentReference, SpawnFailure } from '../../core/daemons/contract.ts';
import { toUnitName } from '../../system/systemd/unit-name.ts';

export interface AgentFolders {
  /** `OCF_ROOT`, which contains `resource.d/PROVIDER/TYPE`. */
  readonly ocfRoot: string;
  /** Agents of this project: `ocf/PROVIDER/TYPE` and `fence/TYPE`. They take precedence. */
  readonly project: string;
  readonly initScripts: string;
  readonly fence: readonly string[];
}

/** Folders with agents on this host. `projectFolder` is the folder in which this project is installed. */
export const defaultAgentFolders = (
  projectFolder: string,
  environment: Readonly<Record<string, string | undefined>>,
): AgentFolders => ({
  ocfRoot: environment.OCF_ROOT ?? '/usr/lib/ocf',
  project: join(projectFolder, 'agents'),
  initScripts: '/etc/init.d',
  fence: ['/usr/sbin'],
});

export type ResolvedAgent =
  | { readonly kind: 'ocf' | 'lsb' | 'stonith'; readonly program: string }
  /** A plugin of cluster-glue, which the fence agent `fence_legacy` runs. */
  | { readonly kind: 'stonith'; readonly program: string; readonly plugin: string }
  | { readonly kind: 'systemd'; readonly unit: string }
  | { readonly kind: 'none'; readonly reason: SpawnFailure; readonly error: string };

export type ProgramState = 'executable' | 'denied' | 'missing';
export type ProgramCheck = (path: string) => ProgramState;

/** Checks a program for a tool. Daemons use `agent-files.ts`. */
function checkProgram(path: string): ProgramState {
  if (!isAccessible(path, constants.F_OK)) return 'missing';
  return isAccessible(path, constants.X_OK) ? 'executable' : 'denied';
}

export function resolveAgent(
  agent: AgentReference,
  folders: AgentFolders,
  check: ProgramCheck = checkProgram,
): ResolvedAgent {
  const { standard, provider, type } = agent;
  switch (standard) {
    case 'ocf': {
      const name = provider === undefined ? undefined : [provider, type];
      if (name === undefined || !name.every(isFileName))
        return unresolved('not-installed', `invalid agent name ocf:${provider}:${type}`);
      return resolveProgram(
        'ocf',
        `ocf:${provider}:${type}`,
        [join(folders.project, 'ocf', ...name), join(folders.ocfRoot, 'resource.d', ...name)],
        check,
      );
    }
    case 'stonith':
      if (isPluginName(type)) return resolvePlugin(type, folders, check);
      if (!isFileName(type)) return unresolved('not-installed', `invalid agent name stonith:${type}`);
      return resolveProgram(
        'stonith',
        `stonith:${type}`,
        [join(folders.project, 'fence', type), ...folders.fence.map(folder => join(folder, type))],
        check,
      );
    case 'lsb':
      return resolveInitScript(type, folders, check);
    case 'systemd':
      return { kind: 'systemd', unit: type };
    case 'service': {
      const script = resolveInitScript(type, folders, check);
      return script.kind === 'none' && script.reason === 'not-installed'
        ? { kind: 'systemd', unit: type }
        : script;
    }
    default:
      return unresolved('not-installed', `unsupported agent standard ${standard}`);
  }
}

/** The name of the systemd unit, if the agent is one. */
export function findUnit(agent: AgentReference, folders: AgentFolders): string | undefined {
  const resolved = resolveAgent(agent, folders);
  return resolved.kind === 'systemd' ? toUnitName(resolved.unit) : undefined;
}

/** Plugins have names such as `ssh` and `external/ipmi`; those of fence agents begin with `fence_`. */
const isPluginName = (name: string): boolean => /^(?!fence_)(?:external\/)?[a-z][\w-]*$/.test(name);

function resolvePlugin(type: string, { project, fence }: AgentFolders, check: ProgramCheck): ResolvedAgent {
  const runner = resolveProgram(
    'stonith',
    `stonith:${type}`,
    fence.map(folder => join(folder, 'stonith')),
    check,
  );
  return runner.kind === 'none'
    ? runner
    : { kind: 'stonith', program: join(project, 'fence/fence_legacy'), plugin: type };
}

/** Whether the name is a file name without a path, and not that of a hidden file. */
const isFileName = (name: string): boolean => name !== '' && !name.includes('/') && !name.startsWith('.');

function resolveInitScript(type: string, { initScripts }: AgentFolders, check: ProgramCheck): ResolvedAgent {
  if (isAbsolute(type)) return resolveProgram('lsb', `lsb:${type}`, [type], check);
  return isFileName(type)
    ? resolveProgram('lsb', `lsb:${type}`, [join(initScripts, type)], check)
    : unresolved('not-installed', `invalid agent name lsb:${type}`);
}

export function resolveProgram(
  kind: 'ocf' | 'lsb' | 'stonith',
  name: string,
  candidates: readonly string[],
  check: ProgramCheck,
): ResolvedAgent {
  for (const candidate of candidates) {
    const state = check(candidate);
    if (state === 'missing') continue;
    if (state === 'executable') return { kind, program: candidate };
    return unresolved(
      'denied',
      `no permission to execute ${candidate}: check its mode (chmod +x) and the mount option noexec`,
    );
  }
  return unresolved('not-installed', `agent ${name} is not installed`);
}

export function isAccessible(path: string, mode: number): boolean {
  try {
    accessSync(path, mode);
    return true;
  } catch {
    return false;
  }
}

const unresolved = (reason: SpawnFailure, error: string): ResolvedAgent => ({ kind: 'none', reason, error });
