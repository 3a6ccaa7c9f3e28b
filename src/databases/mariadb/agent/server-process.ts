/** Finds, starts and stops the process of MariaDB. None of this needs a login. */
import { once } from 'node:events';
import { closeSync, constants, lchownSync, mkdirSync, openSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { runAs } from '../../../agents/account.ts';
import { isRunning, type Leader } from '../../../agents/background-job.ts';
import { deleteDurably, flush, listFolder } from '../../../agents/files.ts';
import {
  BINARY_LOG,
  CUT_OPTIONS,
  LINK_FILES,
  listAgentOptions,
  listRefusedOptions,
  RELAY_LOG,
} from '../../../core/mariadb/server-options.ts';
import { readProcess, sendSignal } from '../../../system/process-table.ts';
import { replaceFileSync } from '../../../system/replace-file.ts';
import { waitUntil } from '../../../system/wait-until.ts';
import { listServerProcesses } from '../../programs.ts';
import { quote, SESSION_STATEMENTS } from '../client.ts';
import { drawId, NEW_FOLDER, type Stamp, writeOwnFile } from '../data-folder.ts';
import { type Instance, selectOptionFile } from '../instance.ts';
import { readConfiguredOptions, spawnProgram } from '../programs.ts';
import { listStartStatements } from './accounts.ts';
import { pruneIndex } from './binary-logs.ts';
import type { Context } from './context.ts';
import { CREATE_PROBE_TABLE } from './probe-commit.ts';

const PROCESS = /^(?:mariadbd|mysqld)$/;

export const isStartedByAgent = ({ run }: Context): boolean => isRunning(run.state?.server);

/** Also finds a server that a person has started. */
export function findServerOf({ data }: Instance): Leader | undefined {
  const [pid] = listServerProcesses(PROCESS, data);
  const entry = pid === undefined ? undefined : readProcess(pid);
  return entry && { pid: entry.pid, startTime: entry.startTime };
}

export const findServer = (context: Context): Leader | undefined =>
  isStartedByAgent(context) ? context.run.state?.server : findServerOf(context.instance);

const listLogFiles = ({ data }: Instance, name: string): readonly string[] =>
  listFolder(data).filter(file => file.startsWith(name) && /^\.\d+$/.test(file.slice(name.length)));

/** The oldest one first. A number gets more digits after 999999. */
export const listRelayFiles = (instance: Instance): readonly string[] =>
  listLogFiles(instance, RELAY_LOG).toSorted((left, right) => left.length - right.length);

/**
 * The server syncs its relay log, but not the files that describe it. After a power cut they can be empty, or name a deleted file, and
 * the server would then offer only `RESET SLAVE`. So each start has no link, and an index from the files on the disk.
 */
function prepareLogs(instance: Instance, { initialState }: Stamp): void {
  const { data } = instance;
  const formerRelayFiles = initialState === undefined ? [] : listRelayFiles(instance);
  const outdated = [...Object.values(LINK_FILES), NEW_FOLDER, ...formerRelayFiles];
  for (const name of outdated) deleteDurably(join(data, name));

  pruneIndex(instance);
  const relayFiles = listRelayFiles(instance);
  writeOwnFile(instance, `${RELAY_LOG}.index`, relayFiles.map(name => `./${name}\n`).join(''));

  // A killed server leaves its last writes in memory. The recovery commits them, and the replicas then get them.
  for (const name of [listLogFiles(instance, BINARY_LOG).at(-1), relayFiles.at(-1)])
    if (name !== undefined) flush(join(data, name));
}

function createFolderOf(path: string, { account }: Instance): void {
  if (mkdirSync(dirname(path), { recursive: true, mode: 0o755 }) !== undefined)
    lchownSync(dirname(path), account.uid, account.gid);
}

const locateInitFile = ({ run }: Context): string => join(run.path, 'start.sql');

/** It has the password of the agent. */
export const deleteInitFile = (context: Context): void => rmSync(locateInitFile(context), { force: true });

/** These statements need no login, and run before the first client. */
function writeInitFile(context: Context, { initialState }: Stamp): void {
  const { instance } = context;
  // The crash recovery still needs the former binary log, so only the running server deletes it.
  const history =
    initialState === undefined
      ? []
      : ['RESET MASTER', `SET GLOBAL gtid_binlog_state = ${quote(initialState)}`];
  const statements = [
    ...SESSION_STATEMENTS,
    ...history,
    ...listStartStatements(instance),
    CREATE_PROBE_TABLE,
  ];

  replaceFileSync(locateInitFile(context), statements.map(statement => `${statement};\n`).join(''), {
    flush: false,
  });
  lchownSync(locateInitFile(context), instance.account.uid, instance.account.gid);
}

/** With `cuts`, the recovery removes the transactions that the engine has not committed from the binary log (rule 4). */
export async function startServer(
  context: Context,
  stamp: Stamp,
  { cuts }: { readonly cuts: boolean },
): Promise<void> {
  const { instance, run } = context;
  const configured = readConfiguredOptions(instance);
  const [refusal] = listRefusedOptions(configured, instance.data);
  if (refusal !== undefined) throw new Error(refusal);

  run.update({ isOpen: false, silentSince: undefined, rescued: undefined, failures: undefined });
  writeInitFile(context, stamp);
  createFolderOf(instance.socket, instance);
  createFolderOf(instance.log, instance);
  runAs(instance.account, () => prepareLogs(instance, stamp));

  const options = {
    ...listAgentOptions(configured),
    ...(cuts && CUT_OPTIONS),
    datadir: instance.data,
    socket: instance.socket,
    log_error: instance.log,
    init_file: locateInitFile(context),
    gtid_domain_id: stamp.domain,
    // A replica skips the transactions with its own id, and a former primary can need them again.
    server_id: drawId(),
  };
  const words = Object.entries(options).map(([name, value]) => `--${name.replaceAll('_', '-')}=${value}`);

  // A mistake in the options is printed before the server opens its log.
  const { O_WRONLY, O_APPEND, O_CREAT } = constants;
  const output = runAs(instance.account, () => openSync(instance.log, O_WRONLY | O_APPEND | O_CREAT, 0o640));
  const child = spawnProgram(instance, ['mariadbd', ...selectOptionFile(instance), ...words], {
    detached: true,
    stdio: ['ignore', output, output],
  });
  closeSync(output);
  await once(child, 'spawn');
  child.unref();

  const { pid = 0 } = child;
  run.update({ expectsServer: true, server: { pid, startTime: readProcess(pid)?.startTime ?? '' } });
}

/** Unlike a shutdown, this confirms no waiting commit. */
export async function killServer(server: Leader): Promise<void> {
  await waitUntil(() => !(isRunning(server) && sendSignal(server.pid, 'SIGKILL')), Number.POSITIVE_INFINITY);
}

/** The caller must have ended the writes: a shutdown kills each waiting commit, and its client gets an OK. */
export async function stopServer(server: Leader, patienceMs: number): Promise<void> {
  if (isRunning(server)) sendSignal(server.pid, 'SIGTERM');
  if (!(await waitUntil(() => !isRunning(server), patienceMs))) await killServer(server);
}
