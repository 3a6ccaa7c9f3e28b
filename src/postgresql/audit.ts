/** What the set-up and the health check on a host, beyond the state of its copy. It changes nothing. */
import { createHash } from 'node:crypto';
import { findRestoreCommand } from './archive-commands.ts';
import { listCronJobs } from './cron-jobs.ts';
import { hasUsableData } from './data-folder.ts';
import { readServerEnvironment, selectUnsaved } from './environment.ts';
import { lacksRoleInclude } from './hand-start.ts';
import type { Instance } from './instance.ts';
import { readConfigured } from './programs.ts';
import { query } from './queries.ts';
import { unlessUnreadable } from './settings-file.ts';
import { listMissingTablespaces } from './tablespaces.ts';
import { findVariables, listStarters, type Starter } from './units.ts';
import { listUnloggedTables } from './unlogged-tables.ts';

export interface Audit {
  readonly starters: readonly Starter[];
  readonly cronJobs: readonly string[];
  /** The names of the variables that the set-up would save. */
  readonly unsavedVariables: readonly string[];
  readonly unloggedTables: readonly string[];
  readonly missingTablespaces: readonly string[];
  readonly lacksRoleInclude: boolean;
  readonly archives: boolean;
  /** The server archives, and no command is known that fetches a file. */
  readonly cannotReadArchive: boolean;
  /** Digests, because a command can have a password. Empty if the files cannot be read. */
  readonly settings: Readonly<Record<string, string>>;
  /** Those of these settings whose value in the files does not apply before a restart. */
  readonly pendingSettings: readonly string[];
  /** The names of the variables of a server that archives. */
  readonly variables: readonly string[];
}

/** With another value on the next primary, a failover ends the archiving, or shuts clients out. */
const EQUAL_SETTINGS = [
  'archive_mode',
  'archive_command',
  'archive_library',
  'archive_timeout',
  'wal_level',
  'port',
  'ssl',
  'shared_preload_libraries',
  'max_replication_slots',
  'track_commit_timestamp',
];

const digest = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16);

export function auditHost(instance: Instance): Audit {
  const starters = listStarters(instance);
  const values =
    unlessUnreadable(() => EQUAL_SETTINGS.map(name => [name, readConfigured(instance, name)] as const)) ?? [];
  const archives = values.some(([name, value]) => name === 'archive_mode' && value !== 'off');
  const pending = unlessUnreadable(() =>
    query(instance, 'SELECT name FROM pg_file_settings WHERE error IS NOT NULL'),
  );
  return {
    starters,
    cronJobs: listCronJobs(instance),
    unsavedVariables: Object.keys(selectUnsaved(instance, findVariables(instance, starters))),
    unloggedTables: listUnloggedTables(instance),
    missingTablespaces: hasUsableData(instance) ? listMissingTablespaces(instance) : [],
    lacksRoleInclude: lacksRoleInclude(instance),
    archives,
    cannotReadArchive: archives && !unlessUnreadable(() => findRestoreCommand(instance)),
    settings: Object.fromEntries(values.map(([name, value]) => [name, digest(value)])),
    pendingSettings: EQUAL_SETTINGS.filter(name => pending?.split('\n').includes(name)),
    variables: archives ? Object.keys(readServerEnvironment(instance)) : [],
  };
}
