/** A job such as a new copy can take hours. So it runs in a session of its own, outside of all actions and their timeouts. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { killAll } from '../system/kill-all.ts';
import { listProcesses, type ProcessEntry, readProcess } from '../system/process-table.ts';
import { findProjectFolder } from '../system/project-folder.ts';
import { runAsRoot } from './account.ts';

/** The leader of a session in the background. */
export interface Leader {
  readonly pid: number;
  readonly startTime: string;
}

/** `words` are the agent's name for `bin/launch`, and its command. That command reads `job` from its standard input. */
export async function beginJob(
  words: readonly [program: string, command: string],
  job: unknown,
  register: (leader: Leader) => void,
): Promise<void> {
  const child = runAsRoot(() =>
    spawn(join(findProjectFolder(), 'bin/launch'), words, {
      detached: true,
      cwd: '/',
      stdio: ['pipe', 'ignore', 'ignore'],
    }),
  );
  child.unref();
  const entry = runAsRoot(() => readProcess(child.pid ?? 0));
  if (entry === undefined) throw new Error(`cannot start the process of the ${words[1]}`);
  register({ pid: entry.pid, startTime: entry.startTime });

  // The process gets its job only now that a stop can find it.
  await new Promise<void>((resolve, reject) =>
    child.stdin.on('error', reject).end(JSON.stringify(job), resolve),
  );
}

export function isRunning(leader: Leader | undefined): boolean {
  const entry = leader && runAsRoot(() => readProcess(leader.pid));
  return entry !== undefined && entry.startTime === leader?.startTime && entry.state !== 'ended';
}

export const listSession = ({ pid }: Leader): readonly ProcessEntry[] =>
  runAsRoot(listProcesses).filter(({ session, state }) => session === pid && state !== 'ended');

/** Also ends the programs that a killed job has left. `programs` matches their names. */
export async function endJob(leader: Leader, programs: RegExp): Promise<void> {
  const entry = runAsRoot(() => readProcess(leader.pid));
  // Without its leader, the session could be a later one with the same id.
  const isOfJob = (name: string): boolean =>
    entry === undefined ? programs.test(name) : entry.startTime === leader.startTime;
  await killAll(() => listSession(leader).filter(({ name }) => isOfJob(name)));
}
