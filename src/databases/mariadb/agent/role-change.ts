/** Promotes and demotes a running server. */
import { uptime } from 'node:os';
import { expectDefined } from '../../../core/base/assert.ts';
import { isExpectedFailure } from '../../../core/base/failure.ts';
import { planPromotion } from '../../../core/replication/decision.ts';
import { listTimelines, type Position } from '../../../core/replication/position.ts';
import { createRecordWrite, formatRecord } from '../../../core/replication/record.ts';
import { SCORES } from '../../../core/replication/states.ts';
import { type Client, Refusal } from '../client.ts';
import { drawId, readStamp, writeStamp } from '../data-folder.ts';
import { changeAccounts } from './accounts.ts';
import { publish, type Reading, readCluster } from './cluster.ts';
import type { Context } from './context.ts';
import { drain } from './link.ts';
import { log } from './log.ts';
import { announceStandby, describePrimary } from './primary.ts';
import { commitProbe } from './probe-commit.ts';
import { observeReplica } from './replica.ts';
import { HOLD_COMMITS, RELEASE_COMMITS, readPrimaryFacts } from './semi-sync.ts';
import { admitWrites, endSessions } from './sessions.ts';
import { chooseStandby } from './standby-choice.ts';
import { forgetRestart, mustWaitForCopy } from './strict-copy.ts';

function drawServerId(position: Position): number {
  const id = drawId();
  return listTimelines(position).some(timeline => timeline.id === id) ? drawServerId(position) : id;
}

function setWasPrimary({ instance }: Context, wasPrimary: boolean): void {
  writeStamp(instance, { ...expectDefined(readStamp(instance), 'the stamp of a running copy'), wasPrimary });
}

/** A crash between the confirmation of a commit and its application must not leave it behind. */
async function applyRelayLog(context: Context, client: Client): Promise<void> {
  if (await drain(context, client, 200)) return;

  // A dump or a long query can hold a lock that the relay log needs.
  await endSessions(client);
  if (!(await drain(context, client, 0.9 * context.timeoutMs)))
    throw new Error('the server has not applied its relay log');
}

/** The record must name this node as the primary. */
async function beginTimeline(
  context: Context,
  client: Client,
  { generation, position }: { readonly generation: number; readonly position: Position },
): Promise<void> {
  const { lsn } = position;
  setWasPrimary(context, true);
  context.run.update({
    generation,
    isServing: false,
    samples: { older: lsn, newer: lsn, newerAt: uptime() },
    setbacks: [],
  });

  // With its old id, or without a commit of its own, the server could give the GTID of a transaction that only another copy has to a
  // different one. That copy would then replicate without an error (rule 5).
  const id = drawServerId(position);
  await client.query([
    RELEASE_COMMITS,
    `SET GLOBAL server_id = ${id}`,
    `SET SESSION server_id = ${id}`,
    'SET GLOBAL rpl_semi_sync_slave_enabled = OFF',
  ]);
  await commitProbe(client);
}

/** Admits the clients, and invites a standby. */
async function beginService(context: Context, client: Client, reading: Reading): Promise<void> {
  if (context.isStrict) await client.query(HOLD_COMMITS);
  const waitsForCopy = mustWaitForCopy(context, reading);
  if (!waitsForCopy) await admitWrites(client);

  const facts = await readPrimaryFacts(client);
  context.run.update({ isServing: true, waitsForCopy, promotedAt: facts.position });

  // The replicas connect in the notification after this action, so the first monitor can enter the standby.
  const { node } = await chooseStandby(context, reading, { facts });
  await announceStandby(context, client, reading, node);
  await publish(context, { state: describePrimary(context, reading, facts), score: SCORES.primary });

  // A promotion that is interrupted before this line must find the reason for its wait again.
  forgetRestart(context);
}

export async function promoteServer(context: Context, client: Client): Promise<void> {
  const { instance, cluster, resource } = context;
  await applyRelayLog(context, client);

  const reading = await readCluster(context);
  const { local, facts } = await observeReplica(context, client, reading);
  const steps = planPromotion({ ...reading, local });
  if (isExpectedFailure(steps)) throw new Error(steps.message);

  const { record } = expectDefined(
    steps.find(step => step.kind === 'write'),
    'the write of a promotion',
  );
  log(
    instance,
    `promotion: ${reading.record ? `it is in the record (${formatRecord(reading.record)})` : 'it has the transactions of all nodes'}`,
  );
  await cluster.writeRecord(createRecordWrite(reading.properties, resource, record));

  await beginTimeline(context, client, { generation: record.generation, position: facts.position });
  await beginService(context, client, { ...reading, record });
}

/** Waits for the running commits, and holds back all others, also those of root. Returns the statement that ends this. */
async function blockCommits(client: Client): Promise<string> {
  try {
    // Unlike the other lock, this one does not wait for long statements.
    await client.query(['SET STATEMENT lock_wait_timeout = 0 FOR BACKUP STAGE START']);
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    // A backup is running.
    await client.query('FLUSH TABLES WITH READ LOCK');
    return 'UNLOCK TABLES';
  }
  await client.query('BACKUP STAGE BLOCK_COMMIT');
  return 'BACKUP STAGE END';
}

/**
 * Returns the final position, up to which the standby has confirmed all. Throws if commits wait for a standby that does not answer. Only a
 * kill of the server ends those without confirming them.
 */
export async function demoteServer(context: Context, client: Client): Promise<Position> {
  const { isSemiSync, accounts, position } = await readPrimaryFacts(client);
  context.run.update({ isServing: false });
  await client.query(['SET GLOBAL TRANSACTION READ ONLY', 'SET GLOBAL event_scheduler = OFF']);

  const unblock = isSemiSync ? [await blockCommits(client)] : [];
  await endSessions(client);
  await client.query([...unblock, 'SET GLOBAL read_only = ON']);

  // As a replica, the server must wait for no confirmation, and must not skip its own old transactions.
  const final = (await readPrimaryFacts(client)).position;
  await client.query([RELEASE_COMMITS, `SET GLOBAL server_id = ${drawServerId(position)}`]);
  await changeAccounts(context.instance, client, { present: accounts, wanted: [] });

  context.run.update({ generation: undefined });
  setWasPrimary(context, false);
  return final;
}
