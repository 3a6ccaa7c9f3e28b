/** Queries the local server. A replication connection does not count for `max_connections`, so it also works when all are in use. */

import { describeError } from '../core/base/failure.ts';
import type { PlacedReport } from '../core/replication/decision.ts';
import { type Position, parseLsn } from '../core/replication/position.ts';
import { readTimelines } from './data-folder.ts';
import { isLoginRefused, type Login, queryDirectly } from './direct-query.ts';
import type { Instance } from './instance.ts';
import { readConfigured, runProgram } from './programs.ts';
import { findPostmaster } from './server.ts';
import { formatConnection, formatSource } from './settings.ts';

export const PSQL = ['psql', '-XAtqw', '-v', 'ON_ERROR_STOP=1', '-d'] as const;

export const QUERY_TIMEOUT_MS = 10_000;

function findLocalLogin(instance: Instance, timeoutMs: number): Login {
  const postmaster = findPostmaster(instance);
  if (postmaster === undefined) throw new Error('PostgreSQL has ended');
  return {
    host: postmaster.socketFolder || 'localhost',
    port: postmaster.port,
    user: instance.account.name,
    dbname: 'postgres',
    replication: 'database',
    application_name: 'pacemaker agent',
    options: [
      `--statement_timeout=${timeoutMs} --search_path=pg_catalog --synchronous_commit=local`,
      '--default_transaction_read_only=off --default_transaction_isolation=read\\ committed',
      '--log_statement=none --log_min_error_statement=panic --log_min_duration_statement=-1',
    ].join(' '),
  };
}

export const query = (instance: Instance, input: string, timeoutMs = QUERY_TIMEOUT_MS): string =>
  runProgram(instance, [...PSQL, formatConnection(findLocalLogin(instance, timeoutMs))], {
    input,
    timeoutMs,
  });

/** The reason and the remedy, if the login rules of a running server shut the agent out. */
export function describeRefusedLogin(instance: Instance): string | undefined {
  const postmaster = findPostmaster(instance);
  if (!postmaster?.isReady) return undefined;
  if (!isLoginRefused(findLocalLogin(instance, QUERY_TIMEOUT_MS), QUERY_TIMEOUT_MS)) return undefined;

  try {
    // psql can have a password in the account's .pgpass.
    query(instance, 'SELECT');
    return undefined;
  } catch (error) {
    const reason = describeError(error).replace(/^psql: error: .*? failed: /, '');
    const rule = `local postgres ${instance.account.name} peer`;
    const remedy = `add "${rule}" as the first line of ${readConfigured(instance, 'hba_file')}, and reload the server with "kill -HUP ${postmaster.pid}"`;
    return `PostgreSQL refuses the login of the agent (${reason}): ${remedy}`;
  }
}

export const formatRepairSource = (instance: Instance, { node, address }: PlacedReport): string =>
  formatSource(instance, address ?? { host: node, port: 5432 }, 'pacemaker repair');

export const queryPrimary = (
  instance: Instance,
  primary: PlacedReport,
  input: string,
  timeoutMs = 0,
): string =>
  runProgram(instance, [...PSQL, `${formatRepairSource(instance, primary)} replication=database`], {
    input,
    timeoutMs,
  });

/** A report can be old. Throws unless the server at its address is still that primary. */
export function checkPrimary(instance: Instance, primary: PlacedReport, timeoutMs = 0): void {
  const { node, position } = primary;
  const answer = queryPrimary(instance, primary, 'SELECT pg_is_in_recovery();\nIDENTIFY_SYSTEM;', timeoutMs);
  if (!answer.startsWith(`f\n${position.system}|${position.timeline.id}|`))
    throw new Error(`${node} is no longer the primary`);
}

interface Sender {
  readonly pid: number;
  readonly name: string;
  readonly state: string;
  readonly flushed: number | null;
  /** Its confirmations release commits. */
  readonly isSynchronous: boolean;
}

export interface IdleSlot {
  readonly name: string;
  readonly holdsWal: boolean;
  /** The slot is on a standby, and its feedback makes the primary keep dead rows. */
  readonly holdsRows: boolean;
}

/** A slot that takes part in the synchronization of logical slots. */
interface SyncSlot {
  readonly name: string;
  readonly isActive: boolean;
  /** A physical slot has none before its first use. */
  readonly hasPosition: boolean;
  /** A copy is temporary until it has reached the slot of the primary. */
  readonly isTemporary: boolean;
  readonly isValid: boolean;
  /** PostgreSQL has made it as a copy. That remains true after a promotion. */
  readonly isCopy: boolean;
}

export interface ServerFacts {
  readonly isStandby: boolean;
  /** Applied by a standby, or flushed by a primary. */
  readonly position: Position;
  /** The end of the WAL on the disk. It is read after all other facts. */
  readonly flushed: number;
  readonly isStreaming: boolean;
  /** The process that receives the WAL of a standby which streams. */
  readonly receiverPid: number | null;
  /** It has a `recovery_min_apply_delay`. */
  readonly isDelayed: boolean;
  /** The end of the WAL that a streaming standby has received. Unlike `flushed`, it can be on a timeline that the replay has not reached. */
  readonly received: number;
  /** The wait event of the recovery. */
  readonly recoveryWait: string | null;
  /** A process writes or syncs WAL, or waits for one that does. */
  readonly waitsForWal: boolean;
  readonly clientCount: number;
  /** Without the connections that are reserved for superusers and other roles. */
  readonly clientLimit: number;
  readonly checkpointer: { readonly pid: number; readonly wait: string | null } | null;
  readonly senders: readonly Sender[];
  readonly idleSlots: readonly IdleSlot[];
  /** Without the temporary and the invalidated ones. */
  readonly logicalSlots: readonly string[];
  /** The logical slots with `failover`, which exists from PostgreSQL 17 on. */
  readonly failoverSlots: readonly SyncSlot[];
  /** The physical slots through which the standbys stream. */
  readonly standbySlots: readonly SyncSlot[];
  readonly freeSlotCount: number;
  readonly isWalLogical: boolean;
  readonly archiveMode: string;
  /** The last file for which the archiver has failed. */
  readonly failedFile: string | null;
  /** The place of the error, if a primary cannot reload its settings. The text of the error can quote a password. */
  readonly settingsError: string | null;
  readonly standbyNames: string;
  readonly source: string;
  readonly port: number;
  readonly segmentBytes: number;
  readonly pageBytes: number;
}

/** The column `invalidation_reason` exists from 17 on, and `conflicting` from 16 on. */
const IS_VALID = `(wal_status IS DISTINCT FROM 'lost' AND to_jsonb(slot) ->> 'invalidation_reason' IS NULL
  AND to_jsonb(slot) ->> 'conflicting' IS DISTINCT FROM 'true')`;

const STREAMING_RECEIVER = `pg_stat_get_wal_receiver() WHERE status = 'streaming' AND sender_host IS NOT NULL`;

const STANDBY_SLOT_PREFIX = 'pacemaker_standby_';

const selectSyncSlots = (condition: string): string =>
  `ARRAY(SELECT jsonb_build_object('name', slot_name, 'isActive', active, 'hasPosition', restart_lsn IS NOT NULL OR NOT ${IS_VALID},
    'isTemporary', temporary, 'isValid', ${IS_VALID}, 'isCopy', to_jsonb(slot) @> '{"synced": true}')
    FROM pg_get_replication_slots() slot WHERE ${condition})`;

/** Only `IDENTIFY_SYSTEM` has the present timeline of a standby. A view costs a new session more than its functions do. */
const FACTS = `SELECT jsonb_build_object(
  'isStandby', pg_is_in_recovery(),
  'replayed', pg_last_wal_replay_lsn() - '0/0',
  'isStreaming', EXISTS (SELECT FROM ${STREAMING_RECEIVER}),
  'receiverPid', (SELECT pid FROM ${STREAMING_RECEIVER}),
  'isDelayed', current_setting('recovery_min_apply_delay') <> '0',
  'received', coalesce(pg_last_wal_receive_lsn() - '0/0', 0),
  'recoveryWait', (SELECT wait_event FROM pg_stat_get_activity(NULL) WHERE backend_type = 'startup'),
  'waitsForWal', EXISTS (SELECT FROM pg_stat_get_activity(NULL) WHERE lower(wait_event) IN ('walwrite', 'walsync', 'walinitwrite', 'walinitsync')),
  'clientCount', (SELECT count(*) FROM pg_stat_get_activity(NULL) WHERE backend_type = 'client backend'),
  'clientLimit', current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
    - coalesce(current_setting('reserved_connections', true)::int, 0),
  'checkpointer', (SELECT jsonb_build_object('pid', pid, 'wait', wait_event) FROM pg_stat_get_activity(NULL) WHERE backend_type = 'checkpointer'),
  'senders', ARRAY(SELECT jsonb_build_object('name', (pg_stat_get_activity(pid)).application_name, 'pid', pid, 'state', state,
    'flushed', flush_lsn - '0/0', 'isSynchronous', sync_priority > 0) FROM pg_stat_get_wal_senders()),
  'idleSlots', ARRAY(SELECT jsonb_build_object('name', slot_name, 'holdsWal', restart_lsn IS NOT NULL AND wal_status <> 'lost',
    'holdsRows', coalesce(xmin, catalog_xmin) IS NOT NULL AND current_setting('hot_standby_feedback')::bool)
    FROM pg_get_replication_slots() WHERE NOT active),
  'logicalSlots', ARRAY(SELECT slot_name FROM pg_get_replication_slots() slot WHERE slot_type = 'logical' AND NOT temporary AND ${IS_VALID}),
  'failoverSlots', ${selectSyncSlots(`slot_type = 'logical' AND to_jsonb(slot) @> '{"failover": true}'`)},
  'standbySlots', ${selectSyncSlots(`slot_type = 'physical' AND starts_with(slot_name, '${STANDBY_SLOT_PREFIX}')`)},
  'freeSlotCount', current_setting('max_replication_slots')::int - (SELECT count(*) FROM pg_get_replication_slots()),
  'isWalLogical', current_setting('wal_level') = 'logical',
  'archiveMode', current_setting('archive_mode'),
  'failedFile', (pg_stat_get_archiver()).last_failed_wal,
  'settingsError', CASE WHEN NOT pg_is_in_recovery() THEN (
    SELECT min(format('line %s of %s', sourceline, sourcefile)) FILTER (WHERE error IS NOT NULL)
    FROM pg_show_all_file_settings() HAVING NOT bool_or(applied)) END,
  'standbyNames', current_setting('synchronous_standby_names'),
  'source', current_setting('primary_conninfo'),
  'port', current_setting('port')::int,
  'segmentBytes', pg_size_bytes(current_setting('wal_segment_size')),
  'pageBytes', current_setting('wal_block_size')::int);
IDENTIFY_SYSTEM;`;

/** Runs statements that can be repeated, with a semicolon and a newline between them. It usually starts no program. */
export function readRows(instance: Instance, input: string, timeoutMs = QUERY_TIMEOUT_MS): string {
  const direct =
    process.geteuid?.() === instance.account.uid
      ? queryDirectly(findLocalLogin(instance, timeoutMs), input.split(';\n'), timeoutMs)
      : undefined;
  return direct ?? query(instance, input, timeoutMs);
}

export function readServerFacts(instance: Instance, timeoutMs = QUERY_TIMEOUT_MS): ServerFacts {
  const [json = '', identity = ''] = readRows(instance, FACTS, timeoutMs).split('\n');
  const [system = '', timeline, end = ''] = identity.split('|');
  const facts: Omit<ServerFacts, 'position' | 'flushed'> & { readonly replayed: number } = JSON.parse(json);
  const flushed = parseLsn(end);
  const lsn = facts.isStandby ? facts.replayed : flushed;
  return { ...facts, flushed, position: { system, ...readTimelines(instance, Number(timeline)), lsn } };
}

const SLOT_PREFIX = 'pacemaker_copy_';

const formatSlotName = (prefix: string, node: string): string =>
  `${prefix}${node.toLowerCase().replace(/\W/g, '_')}`.slice(0, 63);

export const nameStandbySlot = (node: string): string => formatSlotName(STANDBY_SLOT_PREFIX, node);

/** This slot keeps the WAL from the beginning of a copy until the node streams. */
export const nameSlot = (node: string): string => formatSlotName(SLOT_PREFIX, node);

export const isCopySlot = ({ name }: IdleSlot): boolean => name.startsWith(SLOT_PREFIX);

export const formatSlotDeletion = (slot: string): string =>
  `SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = '${slot}' AND NOT active;`;

export function dropCopySlots(
  instance: Instance,
  { idleSlots }: ServerFacts,
  exceptNodes: readonly string[],
): void {
  for (const slot of idleSlots.filter(isCopySlot))
    if (!exceptNodes.map(nameSlot).includes(slot.name)) query(instance, formatSlotDeletion(slot.name));
}
