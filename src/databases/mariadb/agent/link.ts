/**
 * The link of a replica to its primary, and its relay log.
 *
 * A standby confirms a commit when that is in its relay log, and applies it later. `CHANGE MASTER` deletes that log, and so does a
 * `START SLAVE` while both threads are stopped. So a link ends only by `drain`, which first applies all of it (rule 3).
 */
import type { Backlog } from '../../../core/mariadb/relay-log.ts';
import { waitUntil } from '../../../system/wait-until.ts';
import { Silence } from '../../answer.ts';
import { AGENT_USER, Client, quote } from '../client.ts';
import { derivePassword } from '../side-files.ts';
import { nameStandbyUser, REPLICA_USER } from './accounts.ts';
import type { Primary } from './cluster.ts';
import type { Context } from './context.ts';
import { log } from './log.ts';
import { FIRST_OFFSET, readRelayLog } from './relay-log.ts';
import { type Link, type ReplicaFacts, readReplicaFacts } from './replica-facts.ts';
import { listRelayFiles } from './server-process.ts';

/** A replica is stuck after so many errors at one position. */
const MAX_FAILURES = 3;
const STOP_PATIENCE_MS = 1500;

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

/** With a place in the relay log, `CHANGE MASTER` keeps that log. */
const formatRelayPlace = ({ file, offset }: Pick<Backlog, 'file' | 'offset'>): string =>
  `master_use_gtid = no, relay_log_file = ${quote(file)}, relay_log_pos = ${offset}`;

/** Applies the relay log by file and position. Returns false if nothing in it is left. */
async function beginRescue(context: Context, client: Client, facts: ReplicaFacts): Promise<boolean> {
  const { instance, run } = context;
  const [file] = listRelayFiles(instance);
  if (file === undefined) return false;

  // A server reads its relay log only while it has a link. This one never connects.
  if (facts.link === undefined)
    await client.query(
      `CHANGE MASTER TO master_host = 'relay.invalid', ${formatRelayPlace({ file, offset: FIRST_OFFSET })}`,
    );

  const { backlog, damagedFile } = await readRelayLog(instance, client, facts.state);
  if (damagedFile !== undefined) {
    countFailure(context, facts, `its relay log ${damagedFile} is damaged`);
    return true;
  }
  if (backlog === undefined) return false;

  log(instance, `the relay log is applied from ${backlog.file}, byte ${backlog.offset}`);
  run.update({ rescued: backlog.received });
  await client.query([`CHANGE MASTER TO ${formatRelayPlace(backlog)}`, 'START SLAVE SQL_THREAD']);
  return true;
}

/** The statement waits for an attempt to connect, which can take a minute. It then goes on without the agent. */
async function stopReceiving({ instance }: Context, client: Client): Promise<void> {
  const statement = 'STOP SLAVE IO_THREAD';
  const earlier = await client.query(
    `SELECT id FROM information_schema.processlist WHERE user = '${AGENT_USER}' AND info = '${statement}'`,
  );
  if (earlier.length > 0) return;

  using second = await Client.open(instance);
  await second.query(statement, STOP_PATIENCE_MS).catch((error: unknown) => {
    if (!(error instanceof Silence)) throw error;
  });
}

/** Does not wait for the transactions. Returns whether the link has ended. */
async function continueDrain(context: Context, client: Client, earlierFacts: ReplicaFacts): Promise<boolean> {
  if (earlierFacts.isAtEnd) return true;

  // While it receives, the server can confirm a commit after the last look at its backlog.
  let facts = earlierFacts;
  if (facts.link?.isReceiving) {
    await stopReceiving(context, client);
    facts = await readReplicaFacts(context, client);
    if (facts.link?.isReceiving) return false;
  }

  const { link, hasBacklog } = facts;
  if (link?.isApplying && hasBacklog) return false;

  // Without the count, a transaction that always fails would be tried for ever.
  if (link?.failure !== undefined) countFailure(context, facts, link.failure);
  // With both threads stopped, as after a restart, only the files show whether confirmed commits are left.
  if (!link?.isApplying && (await beginRescue(context, client, facts))) return false;

  await client.query(['STOP SLAVE', 'RESET SLAVE ALL']);
  context.run.update({ rescued: undefined });
  return true;
}

/** Stops receiving, applies the relay log, and only then deletes the link. Returns false if that is not complete in time. */
export async function drain(context: Context, client: Client, patienceMs: number): Promise<boolean> {
  let hasEnded = false;
  await waitUntil(async () => {
    const facts = await readReplicaFacts(context, client);
    if (describeDeadEnd(context, facts) !== undefined) return true;
    hasEnded = await continueDrain(context, client, facts);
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

  context.run.update({ lastReceipt: undefined });
  await client.query([
    // The server has no link now, so the shared account never gets one that confirms (rule 2).
    `SET GLOBAL rpl_semi_sync_slave_enabled = ${confirms ? 'ON' : 'OFF'}`,
    'SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos, relay_log_purge = ON',
    `CHANGE MASTER TO ${source.join()}`,
    'START SLAVE',
  ]);
}
