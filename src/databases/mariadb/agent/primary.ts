/** The work of a running primary: its standby and the record, its mark, and its report. */
import { attempt } from '../../../agents/action.ts';
import { isExpectedFailure } from '../../../core/base/failure.ts';
import type { Report } from '../../../core/mariadb/report.ts';
import { planReplication, type Step } from '../../../core/replication/decision.ts';
import type { Mark } from '../../../core/replication/position.ts';
import { createRecordWrite } from '../../../core/replication/record.ts';
import { COMMITS_WAIT, formatState, SCORES } from '../../../core/replication/states.ts';
import type { Client } from '../client.ts';
import { createReport, moveMark, publish, type Reading, readCluster } from './cluster.ts';
import type { Context } from './context.ts';
import { serveCopyRequests } from './donors.ts';
import { logDecision } from './log.ts';
import { checkHistory } from './lost-history.ts';
import { commitProbe } from './probe-commit.ts';
import { catchUp, HOLD_COMMITS, invite, type PrimaryFacts, readPrimaryFacts } from './semi-sync.ts';
import { findUnsafeObjects, restoreSettings } from './settings.ts';
import { type Choice, chooseStandby } from './standby-choice.ts';
import { checkCopyIsPossible, endWaitForCopy } from './strict-copy.ts';

export interface Occasion {
  /** A recurring monitor, for which no transition waits. */
  readonly isMonitor?: boolean;
  /** The node that the present transition promotes next. */
  readonly successor?: string | undefined;
}

/** One standby leaves, the next one enters, and the result is published. */
const ROUNDS = 3;
const SUCCESSOR_PATIENCE_MS = 10_000;
const MARK_PATIENCE_MS = 1000;

async function reportPrimary(context: Context, reading: Reading, facts: PrimaryFacts): Promise<Report> {
  const { position, port, hasTls, invited } = facts;
  return { ...(await createReport(context, reading, { state: 'primary', port })), position, hasTls, invited };
}

/** Invites the replica, and publishes that. */
export async function announceStandby(
  context: Context,
  client: Client,
  reading: Reading,
  node: string | undefined,
): Promise<void> {
  await invite(context, client, { node, peers: reading.peers });
  await publish(context, { report: await reportPrimary(context, reading, await readPrimaryFacts(client)) });
}

/** Returns whether all steps were confirmed. */
async function performSteps(
  context: Context,
  client: Client,
  {
    reading,
    steps,
    choice,
    patienceMs,
  }: {
    readonly reading: Reading;
    readonly steps: readonly Step[];
    readonly choice: Choice;
    readonly patienceMs: number;
  },
): Promise<boolean> {
  for (const step of steps) {
    if (step.kind === 'write')
      await context.cluster.writeRecord(createRecordWrite(reading.properties, context.resource, step.record));
    if (step.kind === 'wait-for') await announceStandby(context, client, reading, step.standby);
    if (step.kind !== 'catch-up') continue;

    const standby = reading.peers.find(({ node }) => node === step.standby);
    if (standby === undefined || !choice.isReady) return false;
    if (!(await catchUp(context, client, { standby, patienceMs }))) return false;
  }
  return true;
}

/** The server counts a transaction before it is on any disk. With a mark beyond the disks, no copy would be promoted after a crash. */
async function findConfirmed(
  client: Client,
  { record, peers }: Reading,
  { local, facts }: { readonly local: Report; readonly facts: PrimaryFacts },
): Promise<Mark | undefined> {
  // The primary sends only synced transactions.
  if (facts.isSemiSync) return peers.find(({ node }) => node === record?.standby)?.position;

  const hasNewCommits = facts.position.lsn > (local.mark?.lsn ?? 0);
  const isAlone = record?.primary === local.node && record.standby === undefined;
  if (!hasNewCommits || !isAlone || !local.hasRoom) return undefined;

  const gtid = await commitProbe(client, MARK_PATIENCE_MS);
  return gtid && { ...facts.position, lsn: gtid.sequence + 1 };
}

async function tendMark(
  context: Context,
  client: Client,
  reading: Reading,
  facts: PrimaryFacts,
): Promise<void> {
  const local = await reportPrimary(context, reading, facts);
  const confirmed = await findConfirmed(client, reading, { local, facts });
  const { position } = await readPrimaryFacts(client);
  await publish(context, { report: moveMark(context, { ...local, position }, confirmed) });
}

export function describePrimary(
  { isStrict, run }: Context,
  { record }: Pick<Reading, 'record'>,
  facts: PrimaryFacts,
): string {
  if (!facts.isWritable && !run.state?.waitsForCopy)
    return formatState('hindered', 'read_only is set on the primary');
  if (record?.standby !== undefined) return formatState('primary');
  if (facts.hasStranger)
    return formatState(
      'primary',
      'no synchronous standby, because a replica outside of the cluster confirms commits',
    );
  return formatState('primary', isStrict ? COMMITS_WAIT : 'no synchronous standby');
}

/** Returns whether it has completed a change, after which another one can be due. */
async function tendStandby(
  context: Context,
  client: Client,
  reading: Reading,
  { successor }: Occasion,
): Promise<boolean> {
  const facts = await readPrimaryFacts(client);
  const local = await reportPrimary(context, reading, facts);

  // With a stranger, a confirmed commit can be missing on each node but this one.
  const chosen = await chooseStandby(context, reading, { facts, successor });
  const choice = facts.hasStranger
    ? { node: undefined, isReady: false, reason: 'another replica confirms commits' }
    : chosen;
  logDecision(
    context,
    'synchronous standby',
    `${(choice.isReady && choice.node) || 'none'}, because ${choice.reason}`,
  );

  const steps = planReplication(
    { ...reading, local },
    {
      system: facts.position.system,
      generation: context.run.state?.generation ?? 0,
      awaited: facts.isSemiSync ? facts.invited : undefined,
      wanted: choice.node,
    },
  );
  if (isExpectedFailure(steps)) throw new Error(steps.message);

  // Also without a change, a new node needs its account.
  if (steps.length === 0) await announceStandby(context, client, reading, choice.node);
  const patienceMs = successor === undefined ? 0 : SUCCESSOR_PATIENCE_MS;
  return steps.length > 0 && performSteps(context, client, { reading, steps, choice, patienceMs });
}

export async function tendPrimary(context: Context, client: Client, occasion: Occasion): Promise<void> {
  await checkHistory(context, client);
  await restoreSettings(client);
  // The parameter can have changed.
  if (context.isStrict) await client.query(HOLD_COMMITS);

  let reading = await readCluster(context);
  for (let round = 1; round <= ROUNDS && (await tendStandby(context, client, reading, occasion)); round += 1)
    reading = await readCluster(context);

  await endWaitForCopy(context, client, reading);
  const facts = await readPrimaryFacts(client);
  await publish(context, { state: describePrimary(context, reading, facts), score: SCORES.primary });
  if (!occasion.isMonitor) return;

  checkCopyIsPossible(context, reading, facts);
  await attempt(() => serveCopyRequests(context, reading));
  await attempt(async () => publish(context, { unsafeObjects: await findUnsafeObjects(context, client) }));
  await attempt(() => tendMark(context, client, reading, facts));
}
