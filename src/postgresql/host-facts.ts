/** The state of a copy, as the scripts of the shell read it over ssh. */

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { listFolder } from '../agents/files.ts';
import { describeError } from '../core/base/failure.ts';
import { readProcessFile } from '../system/process-table.ts';
import { createSettingsReader, type SettingsReader } from './configured-settings.ts';
import { checkDataFolder } from './data-directory.ts';
import { hasUsableData, readControl, readMark, readPassword } from './data-folder.ts';
import { type Instance, resolveLinks } from './instance.ts';
import { findManualWork, isOnlyGivenUp } from './manual-work.ts';
import { readConfigured, runProgram } from './programs.ts';
import { describeRefusedLogin, query, readServerFacts } from './queries.ts';
import {
  disablesArchive,
  listUnarchivedPaths,
  needsRecovery,
  readRecoveryEnd,
  readRecoveryError,
} from './restored-copy.ts';
import { findPostmaster, hasStandbySignal, listServerProcesses } from './server.ts';
import { unlessUnreadable } from './settings-file.ts';
import { type CopyFacts, FACTS_FORMAT } from './setup-messages.ts';
import { findStoredPosition } from './stored-wal.ts';
import { describeLostTablespace } from './tablespaces.ts';

const UNSAFE_SETTINGS = {
  fsync: ['off'],
  full_page_writes: ['off'],
  wal_level: ['minimal'],
  synchronous_commit: ['off', 'local', 'remote_write'],
  max_wal_senders: ['0', '1', '2', '3', '4'],
};

const listUnsafeSettings = (readSetting: SettingsReader): readonly string[] =>
  Object.entries(UNSAFE_SETTINGS).flatMap(([name, values]) => {
    const value = readSetting(name);
    return values.includes(value) ? `${name} = ${value} allows no safe failover: delete that setting` : [];
  });

/** The server gives the paths of its files the source `override`, wherever they are set. */
const LIST_OPTIONS = `SELECT name, setting FROM pg_settings
  WHERE source = 'command line' OR name IN ('config_file', 'hba_file', 'ident_file')`;

/** The cluster starts the server from postgresql.conf alone. An option of its present command, such as `archive_command`, would be lost. */
export function listLostOptions(instance: Instance): readonly string[] {
  if (!findPostmaster(instance)?.isReady) return [];
  const normalize = (value: string): string =>
    (value.startsWith('/') && unlessUnreadable(() => resolveLinks(value))) || value;
  return [...query(instance, LIST_OPTIONS).matchAll(/^([\w.]+)\|(.*)/gm)]
    .filter(([, name = '', value = '']) => {
      const configured = unlessUnreadable(() => readConfigured(instance, name));
      return configured === undefined || normalize(configured) !== normalize(value);
    })
    .map(
      ([, name]) =>
        `the server has ${name} from its command line, but the cluster reads only ${instance.configuration}/postgresql.conf: move the settings there, and restart it`,
    );
}

const READ_REPAIRS = `SELECT max(query_start), sum(backup_streamed) FROM pg_stat_activity
  LEFT JOIN pg_stat_progress_basebackup USING (pid) WHERE application_name = 'pacemaker repair'`;

/** The titles of the processes name the WAL that they apply and receive. */
const readWalPlaces = (instance: Instance): string =>
  listServerProcesses(instance)
    .flatMap(({ pid }) => readProcessFile(pid, 'cmdline')?.match(/\b[\dA-F]{24}\b|streaming \w+\/\w+/) ?? [])
    .join();

function observeData(instance: Instance): Partial<CopyFacts> {
  if (!findPostmaster(instance)?.isReady)
    return { position: readControl(instance).position, progress: readWalPlaces(instance) };
  const facts = readServerFacts(instance);
  const { position, isStreaming, isStandby, port } = facts;
  const stored = findStoredPosition(instance, facts);
  return {
    position: stored,
    isStreaming,
    port,
    progress: isStandby ? String(position.lsn) : query(instance, READ_REPAIRS),
    // A promotion of a delayed standby applies later commits.
    lastCommit: facts.isDelayed ? '' : query(instance, 'SELECT pg_last_xact_replay_timestamp()').trim(),
  };
}

function findRole(instance: Instance): CopyFacts['role'] {
  if (findPostmaster(instance) === undefined) return 'stopped';
  return hasStandbySignal(instance) || needsRecovery(instance) ? 'standby' : 'primary';
}

function inspectArchiving(
  instance: Instance,
): Pick<CopyFacts, 'unarchivedFiles' | 'unarchivedFolders' | 'disablesArchive'> {
  const paths = listUnarchivedPaths(instance);
  return {
    unarchivedFiles: paths.length,
    unarchivedFolders: [...new Set(paths.map(dirname))],
    disablesArchive: disablesArchive(instance),
  };
}

export function inspectCopy(
  instance: Instance,
  pgdata: string,
  readSetting = createSettingsReader(instance),
): CopyFacts {
  const problems: string[] = [];
  const attempt = <Result>(read: () => Result): Result | undefined => {
    try {
      return read();
    } catch (error) {
      problems.push(describeError(error));
      return undefined;
    }
  };
  const isManual = attempt(() => findManualWork(instance)) !== undefined;
  // A restore can have replaced data that were waiting for a copy.
  const hasData = hasUsableData(instance) || isManual;
  // The role is first: a recovery that ends meanwhile must not look like one that has failed.
  const role = findRole(instance);
  const refusedLogin = attempt(() => describeRefusedLogin(instance));
  if (refusedLogin !== undefined) problems.push(refusedLogin);
  const observed = hasData && refusedLogin === undefined ? attempt(() => observeData(instance)) : undefined;
  if (hasData)
    attempt(() => {
      checkDataFolder(instance);
      problems.push(...listUnsafeSettings(readSetting));
    });
  const lostAndFound = join(instance.data, 'lost+found');
  if (existsSync(lostAndFound) && unlessUnreadable(() => listFolder(lostAndFound)) === undefined)
    problems.push(
      `no copy can be made while ${instance.account.name} cannot read ${lostAndFound}: delete that folder`,
    );
  return {
    format: FACTS_FORMAT,
    pgdata,
    bindir: instance.programs,
    version: Number(/\d+/.exec(runProgram(instance, ['postgres', '--version']))?.[0]),
    hasData,
    role,
    position: undefined,
    lastCommit: '',
    ...observed,
    mark: readMark(instance),
    password: readPassword(instance),
    refusedLogin,
    side: instance.side,
    hasSeparateSettings: instance.configuration !== instance.data,
    isManual,
    hasLostTablespace: attempt(() => describeLostTablespace(instance)) !== undefined,
    isGivenUp: isOnlyGivenUp(instance),
    needsRecovery: needsRecovery(instance),
    ...(role === 'stopped' && needsRecovery(instance) && { recoveryError: readRecoveryError(instance) }),
    ...(isManual && observed?.position && { recoveryEnd: readRecoveryEnd(instance, observed.position) }),
    ...inspectArchiving(instance),
    problems: [...new Set(problems)],
  };
}
