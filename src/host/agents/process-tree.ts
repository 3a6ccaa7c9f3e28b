/** The processes of an agent or a systemd unit, each with the reason of its wait. */
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { describeNeedOfLinux, platform } from '../../system/platform/platform.ts';
import { listProcessIds, readProcess, readProcessFile } from '../../system/process-table.ts';

/** The unit of times in `/proc`, on all supported processors. */
export const TICKS_PER_SECOND = 100;
const MAX_SEARCH_MS = 100;
const MAX_PROCESSES = 40;

/** An agent is the session of its first process, and all descendants; a unit is its control group. */
export type ProcessOwner = { readonly session: number } | { readonly unit: string };

export interface TreeProcess {
  readonly pid: number;
  readonly parent: number;
  /** 0 for a process whose parent is not in the tree. */
  readonly depth: number;
  /** The letter of `ps`, such as `D`. */
  readonly state: string;
  /** The function of the kernel in which the process sleeps; empty if it runs, or if the kernel hides the name. */
  readonly waitChannel: string;
  readonly ageSeconds: number;
  /** The name has at most 15 characters. */
  readonly name: string;
}

type Process = Omit<TreeProcess, 'depth' | 'waitChannel'> & { readonly isMember: boolean };

/** Each parent precedes its children. Reads only files that a blocked process does not lock. */
export function readProcessTree(owner: ProcessOwner): readonly TreeProcess[] {
  if (!platform.isLinux) throw new Error(describeNeedOfLinux('the list of processes'));
  const processes = searchProcesses(owner);
  const children = Map.groupBy(processes, ({ parent }) => parent);
  const tree = new Map<number, TreeProcess>();
  const add = ({ isMember, ...process }: Process, depth: number): void => {
    if (tree.has(process.pid) || tree.size >= MAX_PROCESSES) return;
    const channel = readProcessFile(process.pid, 'wchan') ?? '0';
    tree.set(process.pid, { ...process, depth, waitChannel: channel === '0' ? '' : channel });
    for (const child of children.get(process.pid) ?? []) add(child, depth + 1);
  };
  for (const process of processes) if (process.isMember) add(process, 0);
  return [...tree.values()];
}

/** Oldest first. On a host with very many processes the search ends early, so it begins with the ids of the agent. */
function searchProcesses(owner: ProcessOwner): readonly Process[] {
  const end = performance.now() + MAX_SEARCH_MS;
  const uptime = Number.parseFloat(readFileSync('/proc/uptime', 'utf8'));
  const ids = listProcessIds();
  const first = 'session' in owner ? ids.indexOf(owner.session) : 0;
  const processes: Process[] = [];
  for (const pid of [...ids.slice(first), ...ids.slice(0, first)]) {
    const entry = readProcess(pid);
    if (entry === undefined || entry.state === 'ended') continue;
    const { parent, name, stateLetter: state, startTime } = entry;
    const isMember = 'session' in owner ? entry.session === owner.session : isInUnit(pid, owner.unit);
    const ageSeconds = Math.max(0, uptime - Number(startTime) / TICKS_PER_SECOND);
    processes.push({ pid, parent, name, state, ageSeconds, isMember });
    if (processes.length % 500 === 0 && performance.now() > end) break;
  }
  return processes.sort((left, right) => right.ageSeconds - left.ageSeconds);
}

const isInUnit = (pid: number, unit: string): boolean =>
  (readProcessFile(pid, 'cgroup') ?? '').split(/[/\n]/).includes(unit);

/** Can block as long as the process does, if that holds the lock of its memory. */
export async function readCommandLine(pid: number): Promise<readonly string[]> {
  const text = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '');
  return text === '' ? [] : text.replace(/\0+$/, '').split('\0');
}

/**
 * The process that most likely holds up the others: one that the kernel blocks or that is stopped, or else the newest one
 * without children. Readers of a pipe only wait for its writer, and an agent does not wait for a daemon that has left it.
 */
export function findBlockingProcess(
  tree: readonly TreeProcess[],
  owner: ProcessOwner,
): TreeProcess | undefined {
  const end = 'session' in owner ? tree.findIndex(({ depth }, i) => i > 0 && depth === 0) : -1;
  const awaited = end < 0 ? tree : tree.slice(0, end);
  const leaves = awaited.filter(({ pid }) => !tree.some(({ parent }) => parent === pid));
  const newestFirst = leaves.toReversed().sort((left, right) => left.ageSeconds - right.ageSeconds);
  return (
    awaited.findLast(({ state }) => state === 'D' || state === 'T') ??
    newestFirst.find(({ waitChannel }) => !waitChannel.includes('pipe_')) ??
    newestFirst[0]
  );
}
