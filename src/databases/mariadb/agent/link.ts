/**
 * The link of a replica to its primary, and its relay log.
 *
 * A standby confirms a commit when that is in its relay log, and applies it later. `CHANGE MASTER` deletes that log, and so does a
 * `START SLAVE` while both threads are stopped. So a link ends only by `drain`, which first applies all of it (rule 3).
 */
import {
  addReceived,
  type Gtid,
  hasTransaction,
  parseGtids,
  toPosition,
} from '../../../core/mariadb/gtid.ts';
import { type Backlog, type Scan, scanEvent } from '../../../core/mariadb/relay-log.ts';
import type { LogPlace } from '../../../core/mariadb/report.ts';
import type { Position } from '../../../core/replication/position.ts';
import { waitUntil } from '../../../system/wait-until.ts';
import { type Client, quote, Refusal } from '../client.ts';
import { derivePassword } from '../side-files.ts';
import { nameStandbyUser, REPLICA_USER } from './accounts.ts';
import type { Primary } from './cluster.ts';
import type { Context } from './context.ts';
import { log } from './log.ts';
import { listRelayFiles } from './server-process.ts';

export interface Link {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  /** The thread that receives is running. It connects again by itself. */
  readonly isReceiving: boolean;
  readonly isConnected: boolean;
  readonly isApplying: boolean;
  readonly connectionError: string;
  /** The primary has refused the position, or a transaction cannot be applied. */
  readonly failure: string | undefined;
  readonly lagSeconds: number;
  readonly receivedPlace: LogPlace;
}

export interface ReplicaFacts {
  readonly port: number;
  readonly isWritable: boolean;
  /** The applied transactions. */
  readonly state: readonly Gtid[];
  /** It includes the relay log, unless that cannot be applied. */
  readonly position: Position;
  /** The relay log is known to have transactions that are not applied. */
  readonly hasBacklog: boolean;
  readonly link: Link | undefined;
  /** The server has applied all that it has received, and receives no more. */
  readonly isAtEnd: boolean;
}

type Status = Readonly<Record<string, string | number | null | undefined>>;
type Answers = readonly [
  readonly Status[],
  readonly [
    { readonly domain: number; readonly state: string; readonly port: number; readonly isWritable: number },
  ],
];

/** The primary lacks the position of the replica, or has deleted the transactions after it. */
const REFUSED_POSITION = 1236;
const UNREADABLE_EVENT = 1220;
/** A log begins with four bytes that name its format. */
const FIRST_OFFSET = 4;
/** A replica is stuck after so many errors at one position. */
const MAX_FAILURES = 3;

function readLink(status: Status): Link {
  const isApplying = status.Slave_SQL_Running === 'Yes';
  const applyError =
    !isApplying && status.Last_SQL_Errno !== 0
      ? `error ${status.Last_SQL_Errno} in a transaction`
      : undefined;
  const isRefused = status.Slave_IO_Running === 'No' && status.Last_IO_Errno === REFUSED_POSITION;

  return {
    host: String(status.Master_Host),
    port: Number(status.Master_Port),
    user: String(status.Master_User),
    isReceiving: status.Slave_IO_Running !== 'No',
    isConnected: status.Slave_IO_Running === 'Yes',
    isApplying,
    connectionError: String(status.Last_IO_Error).replace(/.*message: /, ''),
    // The text of an error in a transaction can have the values of a row.
    failure: applyError ?? (isRefused ? 'the primary lacks the transactions after its position' : undefined),
    lagSeconds: Number(status.Seconds_Behind_Master ?? 0),
    receivedPlace: { file: String(status.Master_Log_File), offset: Number(status.Read_Master_Log_Pos) },
  };
}

export async function readReplicaFacts({ instance, run }: Context, client: Client): Promise<ReplicaFacts> {
  // The state is read last. It then has each transaction that the stopped threads have applied.
  const [[status], [row]] = await client.query<Answers>([
    'SHOW SLAVE STATUS',
    "SELECT @@global.gtid_domain_id AS domain, @@gtid_binlog_state AS state, @@port AS port, CONCAT(@@read_only) IN ('0', 'OFF') AS isWritable",
  ]);
  const state = parseGtids(row.state);
  const link = status && readLink(status);

  const usesGtid = status !== undefined && status.Using_Gtid !== 'No';
  const received = usesGtid ? parseGtids(String(status.Gtid_IO_Pos)) : (run.state?.rescued ?? []);
  const applied = toPosition(row.domain, state);
  return {
    port: row.port,
    isWritable: row.isWritable === 1,
    state,
    position: link?.isApplying ? addReceived(applied, received) : applied,
    hasBacklog: !received.every(gtid => hasTransaction(state, gtid)),
    link,
    isAtEnd: link === undefined && listRelayFiles(instance).length === 0,
  };
}

/** The reason if further attempts would not help. */
export function describeDeadEnd({ run }: Context, { position }: ReplicaFacts): string | undefined {
  const failures = run.state?.failures;
  const isStuck = failures !== undefined && failures.count >= MAX_FAILURES && failures.lsn === position.lsn;
  return isStuck ? failures.reason : undefined;
}

function countFailure({ run }: Context, { position: { lsn } }: ReplicaFacts, reason: string): void {
  const last = run.state?.failures;
  run.update({ failures: { lsn, reason, count: (last?.lsn === lsn ? last.count : 0) + 1 } });
}

interface EventRow {
  readonly Pos: number;
  readonly Event_type: string;
  readonly Info: string | null;
}

async function findBacklog(
  { instance }: Context,
  client: Client,
  state: readonly Gtid[],
): Promise<Backlog | undefined> {
  let scan: Scan = {};
  for (const file of listRelayFiles(instance)) {
    try {
      await client.forEachRow<EventRow>(`SHOW RELAYLOG EVENTS IN ${quote(file)}`, row => {
        scan = scanEvent(scan, { file, offset: row.Pos, type: row.Event_type, info: row.Info ?? '' }, state);
      });
    } catch (error) {
      // A power cut can leave half an event at the end of a file. The server has not synced it, so it has not confirmed it.
      const isUnreadable = error instanceof Refusal && error.errno === UNREADABLE_EVENT;
      if (!isUnreadable) throw error;
    }
  }
  return scan.backlog;
}

/** With a place in the relay log, `CHANGE MASTER` keeps that log. */
const formatRelayPlace = ({ file, offset }: Pick<Backlog, 'file' | 'offset'>): string =>
  `master_use_gtid = no, relay_log_file = ${quote(file)}, relay_log_pos = ${offset}`;

/** Applies the relay log by file and position. Returns false if nothing in it is left. */
async function beginRescue(
  context: Context,
  client: Client,
  { link, state }: ReplicaFacts,
): Promise<boolean> {
  const { instance, run } = context;
  const [file] = listRelayFiles(instance);
  if (file === undefined) return false;

  // A server reads its relay log only while it has a link. This one never connects.
  if (link === undefined)
    await client.query(
      `CHANGE MASTER TO master_host = 'relay.invalid', ${formatRelayPlace({ file, offset: FIRST_OFFSET })}`,
    );

  const backlog = await findBacklog(context, client, state);
  if (backlog === undefined) return false;

  log(instance, `the relay log is applied from ${backlog.file}, byte ${backlog.offset}`);
  run.update({ rescued: backlog.received });
  await client.query([`CHANGE MASTER TO ${formatRelayPlace(backlog)}`, 'START SLAVE SQL_THREAD']);
  return true;
}

/** Does not wait for the transactions. Returns whether the link has ended. */
async function continueDrain(context: Context, client: Client): Promise<boolean> {
  let facts = await readReplicaFacts(context, client);
  if (facts.isAtEnd) return true;

  if (facts.link?.isReceiving) {
    await client.query('STOP SLAVE IO_THREAD');
    facts = await readReplicaFacts(context, client);
  }

  const { link, hasBacklog } = facts;
  if (link?.isApplying && hasBacklog) return false;

  if (link?.failure !== undefined) countFailure(context, facts, link.failure);
  if (!link?.isApplying && (await beginRescue(context, client, facts))) return false;

  await client.query(['STOP SLAVE', 'RESET SLAVE ALL']);
  context.run.update({ rescued: undefined });
  return true;
}

/** Stops receiving, applies the relay log, and only then deletes the link. Returns false if that is not complete in time. */
export async function drain(context: Context, client: Client, patienceMs: number): Promise<boolean> {
  let hasEnded = false;
  await waitUntil(async () => {
    if (describeDeadEnd(context, await readReplicaFacts(context, client)) !== undefined) return true;
    hasEnded = await continueDrain(context, client);
    return hasEnded;
  }, patienceMs);
  return hasEnded;
}

function describeWantedLink({ node }: Context, { address, invited }: Primary) {
  const confirms = invited === node;
  return {
    host: address?.host ?? '',
    port: address?.port ?? 0,
    user: confirms ? nameStandbyUser(node) : REPLICA_USER,
    confirms,
  };
}

/** Whether the link leads to that primary, whatever its account. */
export const leadsTo = ({ host, port }: Link, { address }: Primary): boolean =>
  host === address?.host && port === address.port;

export function isWantedLink(context: Context, link: Link | undefined, primary: Primary): boolean {
  if (link === undefined || !link.isReceiving || !link.isApplying) return false;
  return leadsTo(link, primary) && link.user === describeWantedLink(context, primary).user;
}

/** The replica must be at its end. */
export async function connect(context: Context, client: Client, primary: Primary): Promise<void> {
  const { host, port, user, confirms } = describeWantedLink(context, primary);
  const source = [
    `master_host = ${quote(host)}, master_port = ${port}`,
    `master_user = ${quote(user)}, master_password = ${quote(derivePassword(context.instance, 'replication'))}`,
    // The certificate names the service, and not the address of a node.
    `master_ssl = ${Number(primary.hasTls === true)}, master_ssl_verify_server_cert = 0`,
    'master_use_gtid = slave_pos, master_connect_retry = 1, master_heartbeat_period = 2',
  ];

  await client.query([
    // The server has no link now, so the shared account never gets one that confirms (rule 2).
    `SET GLOBAL rpl_semi_sync_slave_enabled = ${confirms ? 'ON' : 'OFF'}`,
    'SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos, relay_log_purge = ON',
    `CHANGE MASTER TO ${source.join()}`,
    'START SLAVE',
  ]);
}
