/** Observes a replica and its link. */
import { uptime } from 'node:os';
import {
  addReceived,
  type Gtid,
  hasTransaction,
  parseGtids,
  toPosition,
} from '../../../core/mariadb/gtid.ts';
import type { LogPlace } from '../../../core/mariadb/report.ts';
import type { Position } from '../../../core/replication/position.ts';
import type { Client } from '../client.ts';
import type { Context } from './context.ts';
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
  readonly { readonly Value: string }[],
  readonly [
    { readonly domain: number; readonly state: string; readonly port: number; readonly isWritable: number },
  ],
];

/** The primary lacks the position of the replica, or has deleted the transactions after it. */
const REFUSED_POSITION = 1236;
/** The primary sends a heartbeat every 2 s. */
const SILENCE_SECONDS = 15;

/** The server notices a silent link only after a minute. */
function isSilent({ run }: Context, status: Status, heartbeats: string | undefined): boolean {
  const sign = [status.Master_Log_File, status.Read_Master_Log_Pos, heartbeats].join();
  const last = run.state?.lastReceipt;
  if (last?.sign === sign) return uptime() > last.since + SILENCE_SECONDS;

  run.update({ lastReceipt: { sign, since: uptime() } });
  return false;
}

function readLink(status: Status, { isSilent }: { readonly isSilent: boolean }): Link {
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
    isConnected: status.Slave_IO_Running === 'Yes' && !isSilent,
    isApplying,
    connectionError: String(status.Last_IO_Error).replace(/.*message: /, ''),
    // The text of an error in a transaction can have the values of a row.
    failure: applyError ?? (isRefused ? 'the primary lacks the transactions after its position' : undefined),
    lagSeconds: Number(status.Seconds_Behind_Master ?? 0),
    receivedPlace: { file: String(status.Master_Log_File), offset: Number(status.Read_Master_Log_Pos) },
  };
}

export async function readReplicaFacts(context: Context, client: Client): Promise<ReplicaFacts> {
  const { instance, run } = context;
  // The state is read last. It then has each transaction that the stopped threads have applied.
  const [[status], [heartbeats], [row]] = await client.query<Answers>([
    'SHOW SLAVE STATUS',
    "SHOW GLOBAL STATUS LIKE 'Slave_received_heartbeats'",
    "SELECT @@global.gtid_domain_id AS domain, @@gtid_binlog_state AS state, @@port AS port, CONCAT(@@read_only) IN ('0', 'OFF') AS isWritable",
  ]);
  const state = parseGtids(row.state);
  const link = status && readLink(status, { isSilent: isSilent(context, status, heartbeats?.Value) });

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
