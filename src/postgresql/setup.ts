/** The part of `crm script run postgresql` that runs on each host. Each step can be repeated. */
import { spawnSync } from 'node:child_process';
import { existsSync, realpathSync, statSync } from 'node:fs';
import { isIP } from 'node:net';
import { dirname, join } from 'node:path';
import { describeError } from '../core/base/failure.ts';
import type { Mark, Position } from '../core/postgresql/position.ts';
import { awaitAs, runAsRoot } from './account.ts';
import {
  getSidePath,
  hasSideFile,
  hasUsableData,
  readControl,
  readMark,
  readPassword,
  writeSideFile,
} from './data-folder.ts';
import { deleteDurably, readText, writeDurably } from './files.ts';
import { findInstance, type Instance, listDataFolders, type Parameters, resolveLinks } from './instance.ts';
import { runProgram } from './programs.ts';
import { query, readServerFacts } from './queries.ts';
import { findPostmaster, hasStandbySignal, reloadServer, stopServer } from './server.ts';
import { REPLICATION_ROLE } from './settings.ts';

export interface SetupJob extends Parameters {
  readonly access?: {
    readonly password: string;
    readonly address: string;
    readonly peers: readonly string[];
  };
  /** The cluster does not manage this server yet. */
  readonly stopsServer?: boolean;
  readonly givesUp?: 'data' | 'mark' | undefined;
}

export interface HostFacts {
  readonly pgdata: string;
  readonly bindir: string;
  readonly version: number;
  readonly hasData: boolean;
  readonly role: 'stopped' | 'standby' | 'primary';
  readonly position: Position | undefined;
  readonly mark: Mark | undefined;
  /** The time of the last commit that a standby has applied since its start, or an empty text. */
  readonly lastCommit: string;
  readonly password: string | undefined;
  /** They do not count for data that are replaced. */
  readonly problems: readonly string[];
}

/** Returns the facts from before its changes. */
export async function performSetup(job: SetupJob): Promise<HostFacts> {
  const folders = job.pgdata === undefined ? listDataFolders() : [job.pgdata];
  const [pgdata] = folders;
  if (pgdata === undefined || folders.length > 1)
    throw new Error(`name the data folder with pgdata=; found: ${folders.join(', ') || 'none'}`);
  const instance = findInstance({ ...job, pgdata });
  if (typeof instance === 'string') throw new Error(instance);
  if (instance.programs === '')
    throw new Error(
      `the program postgres is missing${job.bindir ? ` in ${job.bindir}` : ''}: install PostgreSQL, or name its folder with bindir=`,
    );
  return awaitAs(instance.account, async () => {
    const facts = inspect(instance, pgdata);
    if (job.access !== undefined) grantAccess(instance, job.access);
    if (job.stopsServer) await takeFromSystemd(instance);
    if (job.givesUp === 'data') writeSideFile(instance, 'replace');
    if (job.givesUp === 'mark' && hasSideFile(instance, 'mark')) deleteDurably(getSidePath(instance, 'mark'));
    return facts;
  });
}

function checkFolder({ data, account }: Instance): void {
  const parent = statSync(dirname(data), { throwIfNoEntry: false });
  if (parent?.uid !== account.uid)
    throw new Error(`${dirname(data)} must be a folder of ${account.name}, because a repair renames ${data}`);
  if (existsSync(data) && statSync(data).dev !== parent.dev)
    throw new Error(`a repair cannot rename the mount point ${data}: move the data to a folder below it`);
}

const readSetting = (instance: Instance, name: string): string =>
  runProgram(instance, ['postgres', '-C', name, '-D', instance.configuration]).trim();

const UNSAFE_SETTINGS = {
  fsync: ['off'],
  full_page_writes: ['off'],
  wal_level: ['minimal'],
  synchronous_commit: ['off', 'local', 'remote_write'],
  max_wal_senders: ['0', '1', '2', '3', '4'],
};

function inspect(instance: Instance, pgdata: string): HostFacts {
  checkFolder(instance);
  const hasData = hasUsableData(instance);
  const postmaster = findPostmaster(instance);
  const problems: string[] = [];
  let position: Position | undefined;
  let lastCommit = '';
  try {
    if (postmaster?.isReady) lastCommit = query(instance, 'SELECT pg_last_xact_replay_timestamp()').trim();
    if (hasData)
      position = (postmaster?.isReady ? readServerFacts(instance) : readControl(instance)).position;
    for (const [name, values] of hasData ? Object.entries(UNSAFE_SETTINGS) : []) {
      const value = readSetting(instance, name);
      if (values.includes(value))
        problems.push(`${name} = ${value} allows no safe failover: delete that setting`);
    }
  } catch (error) {
    problems.push(describeError(error));
  }
  const runningRole = hasStandbySignal(instance) ? 'standby' : 'primary';
  return {
    pgdata,
    bindir: instance.programs,
    version: Number(/\d+/.exec(runProgram(instance, ['postgres', '--version']))?.[0]),
    hasData,
    role: postmaster === undefined ? 'stopped' : runningRole,
    position,
    mark: readMark(instance),
    password: readPassword(instance),
    lastCommit,
    problems,
  };
}

function grantAccess(
  instance: Instance,
  { password, address, peers }: NonNullable<SetupJob['access']>,
): void {
  writeSideFile(instance, 'pgpass', `*:*:*:${REPLICATION_ROLE}:${password}\n`);
  writeSideFile(instance, 'address', `${address}\n`);
  const hasServer =
    existsSync(join(instance.data, 'PG_VERSION')) &&
    existsSync(join(instance.configuration, 'postgresql.conf'));
  const path = hasServer ? readSetting(instance, 'hba_file') : join(instance.configuration, 'pg_hba.conf');
  const text = readText(path, 'latin1');
  // In the upstream layout, the file arrives with the copy.
  if (text === undefined) return;
  const lines = peers
    .map(
      peer =>
        `host replication,postgres ${REPLICATION_ROLE} ${peer}${['', '/32', '/128'][[0, 4, 6].indexOf(isIP(peer))]} scram-sha-256\n`,
    )
    .filter(line => !text.includes(line));
  if (lines.length === 0) return;
  // The first matching line counts.
  writeDurably(realpathSync(path), Buffer.from(lines.join('') + text, 'latin1'), statSync(path).mode & 0o777);
  reloadServer(instance);
}

async function takeFromSystemd(instance: Instance): Promise<void> {
  const systemctl = (...words: readonly string[]): string =>
    runAsRoot(() => spawnSync('systemctl', words, { encoding: 'utf8' })).stdout ?? '';
  const units: string[] = [];
  if (instance.debianName === undefined) {
    for (const unit of systemctl('list-unit-files', '--no-legend', 'postgresql*').match(
      /^[\w.-]+\.service/gm,
    ) ?? []) {
      const folder = /\bPGDATA=(\S+)/.exec(systemctl('show', '-p', 'Environment', unit))?.[1];
      if (folder !== undefined && runAsRoot(() => resolveLinks(folder)) === instance.data) units.push(unit);
    }
  } else {
    writeDurably(
      join(instance.configuration, 'start.conf'),
      '# The cluster starts this server.\nmanual\n',
      0o644,
    );
    units.push(`postgresql@${instance.debianName}.service`);
  }
  for (const unit of units) systemctl('disable', '--now', unit);
  await stopServer(instance, 120_000);
}
