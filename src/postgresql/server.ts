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
import { runAsRoot } from '../agents/account.ts';
import { readText, writeDurably } from '../agents/files.ts';
import { killAll } from '../system/kill-all.ts';
import { getLastLines } from '../system/last-lines.ts';
import {
  listProcesses,
  type ProcessEntry,
  readProcess,
  readProcessFile,
  sendSignal,
} from '../system/process-table.ts';
import { waitUntil } from '../system/wait-until.ts';
import type { Context } from './context.ts';
import { type Control, readControl } from './data-folder.ts';
import { type Instance, resolveLinks } from './instance.ts';
import { log } from './log.ts';
import { runProgram, spawnAsServer } from './programs.ts';
import { TARGET_SETTINGS } from './recovery-targets.ts';
import { deleteAutoSettings, isAgentSettingsFile, REPLICATION_ROLE, writeSettings } from './settings.ts';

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

/** A person repairs the data with it. It has no clients, so no stop has to end it. */
const isSingleUser = ({ pid }: ProcessEntry): boolean =>
  readProcessFile(pid, 'cmdline')?.includes('\0--single\0') === true;

export function checkNoSingleUser({ data }: Instance): void {
  if (listProcesses().some(entry => belongsTo(data, entry) && isSingleUser(entry)))
    throw new Error(`"postgres --single" is running on ${data}`);
}

export const listServerProcesses = ({ data }: Instance): readonly ProcessEntry[] =>
  listProcesses().filter(entry => belongsTo(data, entry) && !isSingleUser(entry));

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

/** A restore has left it. A start by the agent would ignore the person's recovery target. */
export const hasRecoverySignal = ({ data }: Instance): boolean => existsSync(join(data, 'recovery.signal'));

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

export const formatSettingsOption = ({ run }: Context): string =>
  `--config_file=${join(run.path, 'postgresql.conf')}`;

interface StartOptions {
  /** The server follows no later one. */
  readonly timeline?: number;
  /** Another node waits for the end of this start to be promoted. */
  readonly delaysFailover?: boolean;
}

/** Starts a standby that follows no primary. A long recovery continues after the return, because promotions wait for all starts. */
export async function startServer(
  context: Context,
  { limits, isShutDown }: Control,
  { timeline, delaysFailover }: StartOptions = {},
): Promise<void> {
  const { instance } = context;
  writeStandbySignal(instance);
  writeSettings(context, {});
  deleteAutoSettings(instance, TARGET_SETTINGS);
  createSocketFolder(instance);
  mkdirSync(instance.side, { recursive: true, mode: 0o700 });
  await stopServer(instance, 0);
  // After a boot, another process of the account can have that pid. After a power cut, the file can be empty.
  const oldPid = Number.parseInt(readText(join(instance.data, 'postmaster.pid')) ?? '', 10);
  if (Number.isNaN(oldPid) || readProcess(oldPid) !== undefined)
    rmSync(join(instance.data, 'postmaster.pid'), { force: true });
  const options = ['-D', instance.configuration, formatSettingsOption(context)];
  if (timeline !== undefined) options.push(`--recovery_target_timeline=${timeline}`);
  // A server on other data would accept writes, and no stop would find it.
  const configured = runProgram(instance, ['postgres', '-C', 'data_directory', ...options]).trim();
  if (configured !== '' && resolveLinks(configured) !== instance.data)
    throw new Error(`data_directory is ${configured}, but the parameter pgdata is ${instance.data}`);
  const raised = Object.entries(limits)
    .filter(([name, value]) => Number(runProgram(instance, ['postgres', '-C', name, ...options])) < value)
    .map(([name, value]) => `--${name}=${value}`);
  const output = openSync(instance.log, 'a+', 0o640);
  try {
    const { size } = fstatSync(output);
    const child = spawnAsServer(instance, ['postgres', ...options, ...raised], {
      detached: true,
      stdio: ['ignore', output, output],
    });
    child.unref();
    const hasEnded = () => child.exitCode !== null || child.signalCode !== null;
    await waitUntil(() => hasEnded() || findPostmaster(instance) !== undefined, context.timeoutMs);
    if (!delaysFailover)
      await waitUntil(
        () => hasEnded() || findPostmaster(instance)?.isReady === true,
        isShutDown ? 15_000 : 3000,
      );
    if (findPostmaster(instance) === undefined)
      throw new Error(`PostgreSQL has not started: ${readFatalError(output, size)}`);
  } finally {
    closeSync(output);
  }
}

function readFatalError(output: number, offset: number): string {
  const buffer = Buffer.alloc(16_384);
  const text = buffer.toString('utf8', 0, readSync(output, buffer, { position: offset }));
  return /(?:FATAL|PANIC): +(?!the database system is)(.*)/.exec(text)?.[1] ?? getLastLines(text);
}

/** The time that the archiver and the other receivers of WAL get during a stop. */
const GRACE_MS = 5000;

/** A shutdown waits for each sender and for the archiver, and so would the next primary (rule 14). */
function endStragglers(instance: Instance): void {
  const titled = listServerProcesses(instance).map(({ pid }) => ({
    pid,
    title: readProcessFile(pid, 'cmdline') ?? '',
  }));
  const senders = titled.filter(({ title }) => title.includes(': walsender '));
  for (const { pid } of senders.filter(({ title }) => !title.includes(`: walsender ${REPLICATION_ROLE} `))) {
    log(instance, `the stop ends the sender ${pid}: it serves no node of the cluster`);
    sendSignal(pid, 'SIGTERM');
  }
  const archiver = titled.find(({ title }) => /: archiver\b/.test(title));
  // The server takes the end of its archiver for a crash. That is harmless once the standbys have the last checkpoint.
  if (archiver === undefined || senders.length > 0 || !hasLastCheckpoint(instance)) return;
  log(instance, 'the stop ends the archiver: the remaining files are archived after the next start');
  for (const { pid } of listProcesses().filter(({ session }) => session === archiver.pid))
    sendSignal(pid, 'SIGKILL');
}

/** A stop also works without the programs, and without the control file. */
function hasLastCheckpoint(instance: Instance): boolean {
  try {
    return readControl(instance).isShutDown;
  } catch {
    return false;
  }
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
    let nextLook = performance.now() + GRACE_MS;
    await waitUntil(() => {
      if (performance.now() > nextLook) {
        endStragglers(instance);
        nextLook = performance.now() + 1000;
      }
      return !belongsTo(instance.data, readProcess(postmaster.pid));
    }, timeoutMs);
  }
  await killServer(instance);
}

export const killServer = (instance: Instance, patienceMs?: number): Promise<void> =>
  killAll(() => listServerProcesses(instance), patienceMs);

/** For a program that is no action of the agent, and so has no run folder. */
export function isStartedByAgent(instance: Instance): boolean {
  const postmaster = findPostmaster(instance);
  const command = postmaster && readProcessFile(postmaster.pid, 'cmdline');
  const path = /\0--config_file=([^\0]+)/.exec(command ?? '')?.[1];
  return path !== undefined && isAgentSettingsFile(path);
}

/** A server that systemd or a person has restarted does not wait for its standby. */
export function usesAgentSettings(context: Context): boolean {
  const postmaster = findPostmaster(context.instance);
  const command = postmaster && readProcessFile(postmaster.pid, 'cmdline');
  // A process that is ending has no command line.
  return !command || command.includes(formatSettingsOption(context));
}
