/** Reads the processes of the host from `/proc`, and signals them. */
import { readdirSync, readFileSync } from 'node:fs';

export interface ProcessEntry {
  readonly pid: number;
  readonly parent: number;
  readonly session: number;
  /** In clock ticks since the boot. With the id, it identifies a process. */
  readonly startTime: string;
  /** `ended`: only the exit status is left, which the parent has not read. */
  readonly state: 'running' | 'stopped' | 'ended';
  /** The state as `ps` shows it, such as `D`. */
  readonly stateLetter: string;
  /** The first 15 characters of the name of its program. */
  readonly name: string;
  /** The number of its controlling terminal, or 0. */
  readonly terminal: number;
  /**
   * The random addresses at which the kernel has loaded its program. Only its forks share them. Absent if they are not
   * random, or hidden from this account.
   */
  readonly image: string | undefined;
  /** The status of a process that has ended, as `waitpid` returns it. */
  readonly waitStatus: number;
}

/** `PF_RANDOMIZE` in the flags of a process. */
const HAS_RANDOM_ADDRESSES = 0x400000;

/** Returns nothing if the process does not exist, or if this account cannot read the file. */
export function readProcessFile(pid: number, name: string): string | undefined {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    return undefined;
  }
}

export function readProcess(pid: number): ProcessEntry | undefined {
  const text = readProcessFile(pid, 'stat');
  if (text === undefined) return undefined;
  // Field 2, the command in parentheses, may contain spaces and parentheses. See proc_pid_stat(5).
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  const field = (number: number): string => fields[number - 3] ?? '';
  // The first thread is shown as a zombie while other threads still run.
  const hasEnded = /[ZX]/.test(field(3)) && Number(field(20)) <= 1;
  return {
    pid,
    parent: Number(field(4)),
    session: Number(field(6)),
    startTime: field(22),
    state: hasEnded ? 'ended' : field(3) === 'T' ? 'stopped' : 'running',
    stateLetter: field(3),
    name: text.slice(text.indexOf('(') + 1, text.lastIndexOf(')')),
    terminal: Number(field(7)),
    image:
      Number(field(9)) & HAS_RANDOM_ADDRESSES && field(28) !== '0'
        ? `${field(26)} ${field(28)} ${field(47)}`
        : undefined,
    waitStatus: Number(field(52)),
  };
}

/** Empty on a system without `/proc`. */
export const listProcessIds = (): readonly number[] =>
  process.platform === 'linux' ? readdirSync('/proc').map(Number).filter(Number.isInteger) : [];

export const listProcesses = (): readonly ProcessEntry[] =>
  listProcessIds().flatMap(pid => readProcess(pid) ?? []);

/** Returns false if the process, or the process group for a negative id, does not exist. */
export function sendSignal(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}

/** A container can have its own executor, which the host also lists. */
export function isInOwnNamespace({ pid }: Pick<ProcessEntry, 'pid'>): boolean {
  const countIds = (id: number) =>
    /^NSpid:.*/m.exec(readProcessFile(id, 'status') ?? '')?.[0].split('\t').length;
  const count = countIds(pid);
  return count === undefined || count === countIds(process.pid);
}
