/** The processes to which the parameters of a resource lead: by a pid file, or by a path in a command line. */
import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { memoize } from '../../core/base/memoize.ts';
import type { Service } from '../../core/daemons/contract.ts';
import { BlockingQueue, diskOf, SharedReads, waitAtMost } from '../../system/blocking-queue.ts';
import { type ProcessEntry, readProcess } from '../../system/process-table.ts';
import { readCommandLine } from '../agents/process-tree.ts';
import { identify, MAX_READ_MS, type MarkedProcess } from './process-census.ts';
import { isRunning } from './process-handle.ts';

/** The default PID files of MySQL on Debian, and on other distributions. */
const MYSQL_DEFAULTS = ['/var/run/mysqld/mysqld.pid', '/var/run/mysql/mysqld.pid'];
/** Those in the options of Debian, and of Red Hat. */
const MARIADB_DEFAULTS = ['/run/mysqld/mysqld.pid', '/run/mariadb/mariadb.pid'];
const USUAL_OPTIONS = /^(?:\/etc\/(?:mysql\/)?my\.cnf)?$/;
const MAX_BYTES = 32;
const SETTLE_MS = 3000;
const SETTLE_POLL_MS = 100;
const PID_WORD = /(?<![a-z])pid|pid(?:_?file)?$/i;

const reads = new BlockingQueue('', { threads: 4 });
const pidReads = new SharedReads<number | undefined>();
const commandReads = new BlockingQueue();

export function listPidFiles({ agent, resource, parameters }: Service): readonly string[] {
  const { rundir = '/var/run/redis', pidfile_name = 'redis-server.pid' } = parameters;
  if (agent.type === 'redis') return [join(rundir, pidfile_name)];
  if (agent.type === 'Redis')
    return ['redis', 'valkey'].map(product =>
      join(parameters.rundir ?? `/run/${product}`, `${product}-server.pid`),
    );
  // The agent leaves the pid file to the options. With other options, the usual file can belong to another server.
  if (agent.type === 'MariaDB') return USUAL_OPTIONS.test(parameters.config ?? '') ? MARIADB_DEFAULTS : [];
  if (agent.type === 'anything' && !parameters.pidfile) return [`/var/run/anything_${resource}.pid`];
  if (/^(?:mysql|mariadb|galera)$/.test(agent.type))
    return parameters.pid ? [parameters.pid] : MYSQL_DEFAULTS;
  return Object.entries(parameters).flatMap(([name, value]) => {
    if (!value.startsWith('/')) return [];
    if (name === 'pgdata') return join(value, 'postmaster.pid');
    return PID_WORD.test(name) || PID_WORD.test(basename(value)) ? value : [];
  });
}

export async function readPidFiles(service: Service): Promise<readonly ProcessEntry[]> {
  const read = (path: string) => pidReads.read(path, () => reads.run(() => readPidFile(path), diskOf(path)));
  const pids = await Promise.all(
    listPidFiles(service).map(path => waitAtMost(read(path), MAX_READ_MS).catch(() => undefined)),
  );
  return pids.flatMap(pid => (pid && readProcess(pid)) || []).filter(({ state }) => state !== 'ended');
}

/**
 * Between two runs of a stop. Without a pid file the agent stops nothing, and a server that has only just written it is
 * not ready for a signal: MariaDB then hangs. Waits until the `main` processes have ended, or the pid file has been valid for a while.
 */
export async function waitUntilSettled(
  service: Service,
  main: readonly ProcessEntry[],
  limitMs: number,
): Promise<void> {
  const [end, hasPidFile] = [performance.now() + limitMs, listPidFiles(service).length > 0];
  let [named, since] = ['', performance.now()];
  while (performance.now() < Math.min(end, since + SETTLE_MS)) {
    await wait(SETTLE_POLL_MS);
    if (!main.some(isRunning)) return;
    const entries = await waitAtMost(readPidFiles(service), Math.max(0, end - performance.now()));
    const current = (entries ?? []).map(identify).join();
    if (current !== named || (hasPidFile && current === '')) [named, since] = [current, performance.now()];
  }
}

/** A daemon from before the option was set often has its configuration file in its command line. */
export async function findByCommandLine(
  processes: readonly MarkedProcess[],
  { parameters }: Service,
): Promise<readonly ProcessEntry[]> {
  const paths = Object.values(parameters).filter(value => /^\/.*\/./.test(value));
  if (paths.length === 0) return [];
  const commands = await readCommandsOfDaemons(processes);
  return [...commands].flatMap(([entry, words]) => (paths.some(path => words.includes(path)) ? entry : []));
}

const readCommandsOfDaemons = memoize(async (processes: readonly MarkedProcess[]) => {
  const commands = new Map<ProcessEntry, readonly string[]>();
  const daemons = processes.filter(
    ({ parent, mark, stateLetter }) => parent === 1 && mark === undefined && stateLetter !== 'D',
  );
  const reading = commandReads.add(async () => {
    for (const entry of daemons)
      commands.set(entry, (await readCommandLine(entry.pid)).join(' ').split(/[ =]/));
  });
  await waitAtMost(reading, MAX_READ_MS);
  return commands;
});

/** Can block as long as the file system does. Returns nothing if the file does not begin with a process id. */
async function readPidFile(path: string): Promise<number | undefined> {
  const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOCTTY).catch(
    () => undefined,
  );
  try {
    if (!(await file?.stat())?.isFile()) return undefined;
    const buffer = Buffer.alloc(MAX_BYTES);
    const { bytesRead = 0 } = (await file?.read(buffer)) ?? {};
    const pid = Number(/^\s*(\d+)(?:\s|$)/.exec(buffer.toString('latin1', 0, bytesRead))?.[1]);
    return pid > 1 ? pid : undefined;
  } catch {
    return undefined;
  } finally {
    await file?.close();
  }
}
