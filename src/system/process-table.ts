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
}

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
  };
}

export const listProcessIds = (): readonly number[] =>
  readdirSync('/proc').map(Number).filter(Number.isInteger);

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
