/** Runs the programs of a database, and finds its servers. */
import { type ChildProcess, type SpawnSyncReturns, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, readlinkSync } from 'node:fs';
import { type Account, findAccount, listIdentityOptions } from '../agents/account.ts';
import { getLastLines } from '../system/last-lines.ts';
import { listProcessIds, readProcessFile, sendSignal } from '../system/process-table.ts';
import { withTemporaryFolder } from '../system/temporary-folder.ts';
import { waitUntil } from '../system/wait-until.ts';

/** Below the time limit of the whole job. */
const PATIENCE_MS = 540_000;

/** As for an agent, no file in the home folder of root counts. */
const BARE_ENVIRONMENT = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', LC_ALL: 'C' };

interface RunOptions {
  readonly account?: Account;
  readonly variables?: Readonly<Record<string, string>>;
  readonly timeoutMs?: number;
  /** The name that the program gets as its own. */
  readonly name?: string;
}

export const run = (
  program: string,
  words: readonly string[],
  { account, variables, timeoutMs = PATIENCE_MS, name = program }: RunOptions = {},
): SpawnSyncReturns<string> =>
  spawnSync(program, words, {
    encoding: 'utf8',
    argv0: name,
    cwd: '/',
    env: { ...BARE_ENVIRONMENT, ...variables },
    timeout: timeoutMs,
    ...(account && { uid: account.uid, gid: account.gid }),
  });

/** Returns stdout. */
export function runChecked(program: string, words: readonly string[], options?: RunOptions): string {
  const { status, stdout, stderr, error } = run(program, words, options);
  if (status !== 0) throw new Error(`${program} has failed: ${error?.message ?? getLastLines(stderr)}`);
  return stdout;
}

/** Returns its path. */
export function findProgram(program: string): string | undefined {
  const { status, stdout } = run('sh', ['-c', 'command -v "$0"', program]);
  return status === 0 ? stdout.trim() : undefined;
}

export const isInstalled = (program: string): boolean => findProgram(program) !== undefined;

/** Throws the remedy if the account or one of the programs is missing. */
export function requireInstallation(user: string, programs: readonly string[], remedy: string): Account {
  const missing = programs.find(program => !isInstalled(program));
  if (missing !== undefined) throw new Error(`the program ${missing} is missing; ${remedy}`);

  const account = findAccount(user);
  if (account === undefined) throw new Error(`the account ${user} is missing; ${remedy}`);
  return account;
}

/** `failure` is the message after a timeout. */
export async function waitOrFail(isDone: () => boolean | Promise<boolean>, failure: string): Promise<void> {
  if (!(await waitUntil(isDone, PATIENCE_MS))) throw new Error(`${failure} after ${PATIENCE_MS / 1000} s`);
}

function readWorkingFolder(pid: number): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/cwd`);
  } catch {
    // The process has ended.
    return undefined;
  }
}

/** Redis and MariaDB both work in their data folder. So this also finds a server that was started by hand, or that has no pid file yet. */
export const listServerProcesses = (name: RegExp, dataFolder: string): readonly number[] =>
  listProcessIds().filter(
    pid => name.test(readProcessFile(pid, 'comm')?.trim() ?? '') && readWorkingFolder(pid) === dataFolder,
  );

/** Both programs shut down cleanly on SIGTERM. */
export async function stopServerProcesses(name: RegExp, dataFolder: string): Promise<void> {
  for (const pid of listServerProcesses(name, dataFolder)) sendSignal(pid, 'SIGTERM');
  await waitOrFail(() => listServerProcesses(name, dataFolder).length === 0, 'the server still runs');
}

interface TrialServer {
  readonly account: Account;
  /** The program and its arguments. `folder` is a new one of the account, for the socket. */
  readonly listWords: (folder: string) => readonly string[];
  readonly isReady: (folder: string) => boolean;
  /** The kernel also sends it if the set-up is killed, so that no server stays behind. */
  readonly stopSignal: 'SIGTERM' | 'SIGKILL';
  /** The reason of a failed start, from the output. */
  readonly explainFailure: (output: string, folder: string) => string;
}

const hasEnded = ({ exitCode, signalCode }: ChildProcess): boolean =>
  exitCode !== null || signalCode !== null;

/** Runs a server that no client can reach, for the time of `use`. */
export function withTrialServer<Result>(
  { account, listWords, isReady, stopSignal, explainFailure }: TrialServer,
  use: (folder: string, pid: number) => Result | Promise<Result>,
): Promise<Result> {
  return withTemporaryFolder(async folder => {
    chownSync(folder, account.uid, account.gid);
    const identity = listIdentityOptions(account);
    const server = spawn('setpriv', [...identity, `--pdeathsig=${stopSignal}`, ...listWords(folder)], {
      cwd: folder,
      env: BARE_ENVIRONMENT,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let output = '';
    for (const stream of [server.stdout, server.stderr]) stream.on('data', chunk => (output += chunk));
    const closed = once(server, 'close');

    try {
      await waitOrFail(() => hasEnded(server) || isReady(folder), 'the server does not answer');
      if (!hasEnded(server)) return await use(folder, server.pid ?? 0);
      await closed;
      throw new Error(explainFailure(output, folder));
    } finally {
      server.kill(stopSignal);
      await closed;
    }
  });
}
