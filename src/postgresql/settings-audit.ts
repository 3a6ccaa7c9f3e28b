/** The administrator's settings and login rules on one host. Values can be passwords, so only their digests leave it. */

import { createHash } from 'node:crypto';
import { basename, resolve } from 'node:path';
import type { SettingsReader } from './configured-settings.ts';
import { type Control, hasUsableData, readControl } from './data-folder.ts';
import { isRoleFile } from './hand-start.ts';
import { type Instance, resolveLinks } from './instance.ts';
import { query } from './queries.ts';
import { isAgentSettingsFile, REPLICATION_ROLE } from './settings.ts';
import { unlessUnreadable } from './settings-file.ts';
import type { SettingsAudit } from './setup-messages.ts';

type Digests = Readonly<Record<string, string>>;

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

/** It has the settings that are meant to differ. */
const LOCAL_FILE = 'local.conf';

const digest = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16);

/** The set-up adds these lines in an order of its own on each host. */
const IS_PEER_RULE = `user_name IS NOT DISTINCT FROM '{${REPLICATION_ROLE}}'`;

const formatDigest = (row: string, source: string): string =>
  `(SELECT encode(sha256(textsend(coalesce(string_agg(ROW(${row})::text, '' ORDER BY ordinality), ''))), 'hex') FROM ${source})`;

/** A rule that only gives a warning, such as `hostssl` without TLS, has a type. Only PostgreSQL 16 and later include files. */
const LIST_REFUSED_RULES = `SELECT format('line %s of %s', line_number, coalesce(to_jsonb(rule) ->> 'file_name', current_setting('hba_file')))
  FROM pg_hba_file_rules rule WHERE type IS NULL`;

/** A read of `pg_file_settings` updates `pending_restart` in its session, so no reload is needed before. */
const READ_FILES = `SELECT jsonb_build_object(
  'lines', ARRAY(SELECT jsonb_build_object('file', sourcefile, 'name', lower(name), 'value', setting)
    FROM pg_file_settings WHERE name IS NOT NULL ORDER BY seqno),
  'admitsPeers', EXISTS (SELECT FROM pg_hba_file_rules WHERE ${IS_PEER_RULE}),
  'peerAddresses', (SELECT jsonb_agg(address) FROM pg_hba_file_rules WHERE ${IS_PEER_RULE}
    HAVING bool_and(coalesce(netmask ~ '^(255.){3}255$|^(ffff:){7}ffff$', false))),
  'refusedRules', ARRAY(${LIST_REFUSED_RULES}),
  'logins', jsonb_build_object(
    'pg_hba.conf', ${formatDigest(
      'type, database, user_name, address, netmask, auth_method, options',
      `pg_hba_file_rules() WITH ORDINALITY WHERE NOT ${IS_PEER_RULE}`,
    )},
    'pg_ident.conf', ${formatDigest('map_name, sys_name, pg_username', 'pg_ident_file_mappings() WITH ORDINALITY')}));
SELECT jsonb_agg(jsonb_build_object('name', name, 'source', source)) FROM pg_settings WHERE pending_restart;`;

interface Files {
  readonly lines: readonly { readonly file: string; readonly name: string; readonly value: string }[];
  readonly admitsPeers: boolean;
  readonly peerAddresses: readonly string[] | null;
  readonly refusedRules: readonly string[];
  readonly logins: Digests;
  readonly pending: readonly { readonly name: string; readonly source: string }[];
}

function queryFiles(instance: Instance): Files {
  const [files = '', pending] = query(instance, READ_FILES).split('\n');
  return { ...JSON.parse(files), pending: JSON.parse(pending || '[]') };
}

/** The last line with a name counts. */
function digestSharedLines({ lines }: Files): Digests {
  const paths = [...new Set(lines.map(({ file }) => file))];
  const shared = paths.filter(
    path => basename(path) !== LOCAL_FILE && !isRoleFile(path) && !isAgentSettingsFile(path),
  );
  return Object.fromEntries(
    lines
      .filter(({ file, name }) => shared.includes(file) && !EQUAL_SETTINGS.includes(name))
      .map(({ name, value }) => [name, digest(value)]),
  );
}

function logsIntoData(instance: Instance, read: SettingsReader): boolean {
  if (read('logging_collector') !== 'on') return false;
  const folder = resolveLinks(resolve(instance.data, read('log_directory')));
  return `${folder}/`.startsWith(`${instance.data}/`);
}

/** The limits that the files set lower than the data have them. A start by the agent keeps the higher value. */
export const listLoweredLimits = (read: SettingsReader, limits: Control['limits']): readonly string[] =>
  Object.entries(limits).flatMap(([name, value]) => (Number(read(name)) < value ? name : []));

export function auditSettings(instance: Instance, read: SettingsReader): SettingsAudit {
  const values = unlessUnreadable(() => EQUAL_SETTINGS.map(name => [name, read(name)] as const));
  // The facts of the copy have the server's error.
  if (values === undefined) return { settings: {}, pendingSettings: [], archives: false };
  const limits = (hasUsableData(instance) && unlessUnreadable(() => readControl(instance).limits)) || {};
  const loweredLimits = listLoweredLimits(read, limits);
  const files = unlessUnreadable(() => queryFiles(instance));
  // Of the options of the agent's command, only a limit can give way to the files.
  const pending = (files?.pending ?? []).filter(({ name, source }) =>
    name in limits ? !loweredLimits.includes(name) : !['command line', 'override'].includes(source),
  );
  return {
    settings: Object.fromEntries(values.map(([name, value]) => [name, digest(value)])),
    furtherSettings: files && digestSharedLines(files),
    loginRules: files?.logins,
    admitsPeers: files?.admitsPeers,
    peerAddresses: files?.peerAddresses ?? undefined,
    refusedRules: files?.refusedRules,
    pendingSettings: pending.map(({ name }) => name),
    loweredLimits,
    hasSlotName: read('primary_slot_name') !== '',
    logsIntoData: unlessUnreadable(() => logsIntoData(instance, read)) === true,
    archives: values.some(([name, value]) => name === 'archive_mode' && value !== 'off'),
  };
}
