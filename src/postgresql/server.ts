/** The processes of the server. */
import {
  chownSync,
  closeSync,
  existsSync,
  fstatSync,
  mkdirSync,
  openSync,
  readlinkSync,
  readSync,
  rmSync,
} from 'node:fs';
import { join } from 'node:path';
import {
  listProcesses,
  type ProcessEntry,
  readProcess,
  readProcessFile,
  sendSignal,
} from '../system/process-table.ts';
import { runAsRoot } from './account.ts';
import type { Context } from './context.ts';
import type { Control } from './data-folder.ts';
import { readText, writeDurably } from './files.ts';
import type { Instance } from './instance.ts';
import { getLastLines, runProgram, spawnProgram, waitUntil } from './programs.ts';
import { writeSettings } from './settings.ts';

interface Postmaster {
  readonly pid: number;
  readonly port: number;
  readonly socketFolder: string;
  readonly isReady: boolean;
}

/** Each process of a server has the data as its working folder. A pid file alone can be from before a boot. */
function belongsTo(data: string, entry: ProcessEntry | undefined): boolean {
  if (entry === undefined || entry.state === 'ended' || !/^post(?:gres|master)$/.test(entry.name))
    return false;
  try {
    return [data, `${data} (deleted)`].includes(readlinkSync(`/proc/${entry.pid}/cwd`));
  } catch {
    return false;
  }
}

export const listServerProcesses = ({ data }: Instance): readonly ProcessEntry[] =>
  listProcesses().filter(entry => belongsTo(data, entry));

export function findPostmaster({ data }: Instance): Postmaster | undefined {
  const [pid, , , port, socketFolder = '', , , status = ''] = (
    readText(join(data, 'postmaster.pid')) ?? ''
  ).split('\n');
  if (!belongsTo(data, readProcess(Number(pid)))) return undefined;
  return { pid: Number(pid), port: Number(port), socketFolder, isReady: status.trim() === 'ready' };
}

export function reloadServer(instance: Instance): void {
  const postmaster = findPostmaster(instance);
  if (postmaster !== undefined) sendSignal(postmaster.pid, 'SIGHUP');
}

/** A promotion deletes this file. */
export const hasStandbySignal = ({ data }: Instance): boolean => existsSync(join(data, 'standby.signal'));

export function writeStandbySignal(instance: Instance): void {
  if (!hasStandbySignal(instance)) writeDurably(join(instance.data, 'standby.signal'), '');
}

/** Debian's scripts create it at each start. */
function createSocketFolder({ debianName, account }: Instance): void {
  const folder = '/run/postgresql';
  if (debianName === undefined || existsSync(folder)) return;
  runAsRoot(() => {
    mkdirSync(folder, { recursive: true });
    chownSync(folder, account.uid, account.gid);
  });
}

/** Starts a standby that follows no primary. A long recovery continues after the return, because promotions wait for all starts. */
export async function startServer(context: Context, { limits, isShutDown }: Control): Promise<void> {
  const { instance, run } = context;
  writeStandbySignal(instance);
  writeSettings(context, {});
  createSocketFolder(instance);
  mkdirSync(instance.side, { recursive: true, mode: 0o700 });
  await stopServer(instance, 0);
  // After a boot, another process of the account can have that pid. After a power cut, the file can be empty.
  const oldPid = Number.parseInt(readText(join(instance.data, 'postmaster.pid')) ?? '', 10);
  if (Number.isNaN(oldPid) || readProcess(oldPid) !== undefined)
    rmSync(join(instance.data, 'postmaster.pid'), { force: true });
  const options = ['-D', instance.configuration, `--config_file=${join(run.path, 'postgresql.conf')}`];
  const raised = Object.entries(limits)
    .filter(([name, value]) => Number(runProgram(instance, ['postgres', '-C', name, ...options])) < value)
    .map(([name, value]) => `--${name}=${value}`);
  const log = openSync(instance.log, 'a+', 0o640);
  try {
    const { size } = fstatSync(log);
    const child = spawnProgram(instance, ['postgres', ...options, ...raised], {
      detached: true,
      stdio: ['ignore', log, log],
    });
    child.unref();
    const hasEnded = () => child.exitCode !== null || child.signalCode !== null;
    await waitUntil(() => hasEnded() || findPostmaster(instance) !== undefined, context.timeoutMs);
    await waitUntil(
      () => hasEnded() || findPostmaster(instance)?.isReady === true,
      isShutDown ? 15_000 : 3000,
    );
    if (findPostmaster(instance) === undefined)
      throw new Error(`PostgreSQL has not started: ${readFatalError(log, size)}`);
  } finally {
    closeSync(log);
  }
}

function readFatalError(log: number, offset: number): string {
  const buffer = Buffer.alloc(16_384);
  const text = buffer.toString('utf8', 0, readSync(log, buffer, { position: offset }));
  return /(?:FATAL|PANIC): +(?!the database system is)(.*)/.exec(text)?.[1] ?? getLastLines(text);
}

/** A clean shutdown sends all WAL to the standbys. After `patienceMs`, the server ends as in a crash, which loses no commit. */
export async function stopServer(instance: Instance, patienceMs: number): Promise<void> {
  for (const [signal, timeoutMs] of [
    ['SIGINT', patienceMs],
    ['SIGQUIT', 6000],
  ] as const) {
    const postmaster = findPostmaster(instance);
    if (postmaster === undefined) break;
    sendSignal(postmaster.pid, signal);
    sendSignal(postmaster.pid, 'SIGCONT');
    await waitUntil(() => !belongsTo(instance.data, readProcess(postmaster.pid)), timeoutMs);
  }
  await killAll(() => listServerProcesses(instance));
}

/** The timeout of the action limits the wait for a process that hangs in the kernel. */
export async function killAll(list: () => readonly ProcessEntry[]): Promise<void> {
  await waitUntil(
    () => list().map(({ pid }) => sendSignal(pid, 'SIGKILL')).length === 0,
    Number.POSITIVE_INFINITY,
  );
}

/** A server that systemd or a person has restarted does not wait for its standby. */
export function usesAgentSettings({ instance, run }: Context): boolean {
  const postmaster = findPostmaster(instance);
  const command = postmaster && readProcessFile(postmaster.pid, 'cmdline');
  // A process that is ending has no command line.
  return !command || command.includes(`--config_file=${run.path}/`);
}
