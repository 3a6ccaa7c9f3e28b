/** Finds, starts and stops the process of Redis. None of this needs a login. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, mkdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { listIdentityOptions } from '../../../agents/account.ts';
import { readText } from '../../../agents/files.ts';
import { runSystemctl } from '../../../agents/systemd.ts';
import { killAll } from '../../../system/kill-all.ts';
import { listProcesses, type ProcessEntry, readProcess, sendSignal } from '../../../system/process-table.ts';
import { replaceFileSync } from '../../../system/replace-file.ts';
import { waitUntil } from '../../../system/wait-until.ts';
import { renewEnrolment } from '../enrolment.ts';
import { hasKeysInDump, hasWritesInLog } from '../files.ts';
import { findUnit } from '../installation.ts';
import { formatOptions, NOBODY, querySettings } from '../settings.ts';
import type { Context } from './context.ts';

/** The notes of the agent on one process. */
export interface ServerProcess extends Pick<ProcessEntry, 'pid' | 'startTime'> {
  /** At its last answer, the server accepted writes. */
  readonly isWritable?: boolean;
  /** The uptime of the host, in seconds, at the first attempt without an answer. */
  readonly silentSince?: number | undefined;
  /** It was started without its append-only file, and must write one when it has loaded the dump. */
  readonly owesLog?: boolean;
  /** The number of its dumps when it was found with an append-only file that it no longer writes. */
  readonly savesAtLogEnd?: number | undefined;
}

/** The kernel cuts the name of a process. */
const MAX_NAME_LENGTH = 15;
const SIGNAL_INTERVAL_MS = 1000;

const locateNotes = ({ runFolder }: Context): string => join(runFolder, 'server.json');

export function saveNotes(context: Context, server: ServerProcess): ServerProcess {
  const text = JSON.stringify(server);
  if (readText(locateNotes(context)) === text) return server;

  mkdirSync(context.runFolder, { recursive: true, mode: 0o700 });
  replaceFileSync(locateNotes(context), text, { flush: false });
  return server;
}

export function isRunning({ pid, startTime }: ServerProcess): boolean {
  const entry = readProcess(pid);
  return entry?.startTime === startTime && entry.state !== 'ended';
}

/** The notes come first, because a stop of the unit deletes the pid file of any server. */
export function findServerProcess(context: Context): ServerProcess | undefined {
  const noted: ServerProcess | undefined = JSON.parse(readText(locateNotes(context)) ?? 'null') ?? undefined;
  if (noted !== undefined && isRunning(noted)) return noted;

  const { pidFile, program } = context.installation;
  const pid = Number.parseInt(readText(pidFile) ?? '', 10);
  // A killed server leaves its pid file, and another process can have that id by now.
  const entry = pid > 1 && pid !== noted?.pid ? readProcess(pid) : undefined;
  const isServer = entry?.name === basename(program).slice(0, MAX_NAME_LENGTH) && entry.state !== 'ended';
  return isServer ? saveNotes(context, { pid, startTime: entry.startTime }) : undefined;
}

/** Starts a replica of nobody. As a primary, an empty server would wipe its replicas within seconds. */
export async function startServerProcess(context: Context): Promise<ServerProcess> {
  const { installation } = context;
  const { program, file, account, socket, pidFile } = installation;
  const settings = renewEnrolment(installation, await querySettings(installation));
  // With `appendonly`, Redis ignores a dump that a person has restored, and its stop overwrites that.
  const owesLog =
    settings.isAppendOnly && !hasWritesInLog(settings, installation) && hasKeysInDump(settings, installation);

  if (mkdirSync(dirname(socket), { recursive: true, mode: 0o755 }) !== undefined)
    chownSync(dirname(socket), account.uid, account.gid);

  const options = formatOptions({
    daemonize: 'no',
    supervised: 'no',
    unixsocket: socket,
    pidfile: pidFile,
    replicaof: NOBODY.join(' '),
    'replica-read-only': 'yes',
    ...(owesLog && { appendonly: 'no' }),
  });
  const identity = listIdentityOptions(account);
  const child = spawn('setpriv', [...identity, program, file, ...options], {
    cwd: '/',
    detached: true,
    stdio: 'ignore',
  });
  await once(child, 'spawn');
  child.unref();

  const { pid = 0 } = child;
  return saveNotes(context, { pid, startTime: readProcess(pid)?.startTime ?? '', owesLog });
}

/** Lets the server save its keys for `patienceMs`, and then kills it. */
export async function stopServerProcess(
  context: Context,
  server: ServerProcess,
  patienceMs: number,
): Promise<void> {
  // A unit would restart a server that a signal has ended.
  const unit = findUnit(context.installation, server.pid);
  if (unit !== undefined) runSystemctl('stop', '--no-block', unit);

  // Redis ignores the signal while it writes its first append-only file, and if it cannot save.
  for (const end = performance.now() + patienceMs; isRunning(server) && performance.now() < end;) {
    sendSignal(server.pid, 'SIGTERM');
    await waitUntil(() => !isRunning(server), SIGNAL_INTERVAL_MS);
  }
  if (!isRunning(server)) return;

  // A fork that saves would later replace the files of the next server.
  const family = listProcesses().filter(({ pid, parent }) => pid === server.pid || parent === server.pid);
  await killAll(() => family.filter(isRunning));
}
