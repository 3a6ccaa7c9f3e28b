/** Lets a running copy follow the primary, and publishes whether it can take over. */
import { isExpectedFailure } from '../../../core/base/failure.ts';
import type { Report, View } from '../../../core/mariadb/report.ts';
import { type Course, chooseCourse, planPromotion } from '../../../core/replication/decision.ts';
import { formatState, NOT_CONNECTED, SCORES } from '../../../core/replication/states.ts';
import { waitUntil } from '../../../system/wait-until.ts';
import type { Client } from '../client.ts';
import { isGivenUp } from '../data-folder.ts';
import {
  createReport,
  findPrimary,
  moveMark,
  type Primary,
  publish,
  type Reading,
  readCluster,
} from './cluster.ts';
import type { Context } from './context.ts';
import { connect, describeDeadEnd, drain, isWantedLink, leadsTo } from './link.ts';
import { logDecision } from './log.ts';
import type { Occasion } from './primary.ts';
import { requestRepair, withFailedRepair } from './repair.ts';
import { type ReplicaFacts, readReplicaFacts } from './replica-facts.ts';
import { restoreSettings } from './settings.ts';

export interface Observation {
  readonly local: Report;
  readonly facts: ReplicaFacts;
  readonly course: Course;
}

/** A longer backlog is left to the next action. */
const DRAIN_MS = 500;
const CONNECT_MS = 500;
const MIN_LAG_SECONDS = 16;

export async function observeReplica(
  context: Context,
  client: Client,
  reading: Reading,
): Promise<Observation> {
  const facts = await readReplicaFacts(context, client);
  const { port, position, isAtEnd } = facts;
  const report = await createReport(context, reading, { state: 'standby', port });
  const isStuck = describeDeadEnd(context, facts) !== undefined;

  let local: Report = { ...report, position, isAtEnd };
  // To the shared decisions, this is a recovery that makes no progress. Only a new copy ends that (rule 8).
  if (isStuck) local = { ...local, state: 'starting', isAtEnd: true };
  if (isGivenUp(context.instance)) local = { ...report, state: 'empty' };
  const course = chooseCourse({ ...reading, local });

  // With a stray write in its position, a stuck standby would count as newer than its primary, and neither would be promoted.
  return { local: isStuck ? { ...local, position: undefined } : local, facts, course };
}

/** Returns whether it has changed the link. */
async function tendLink(
  context: Context,
  client: Client,
  reading: Reading,
  { course, facts }: Observation,
): Promise<boolean> {
  const primary = findPrimary(reading);
  if (course.kind === 'follow' && primary !== undefined && isWantedLink(context, facts.link, primary))
    return false;

  // The report of a primary is missing while its daemons restart, and its commits still need this link.
  const isHealthy = facts.link?.isConnected === true && facts.link.isApplying;
  if (course.kind === 'wait' && isHealthy && reading.record !== undefined) return false;

  if (!(await drain(context, client, DRAIN_MS))) return true;

  // The relay log can have had transactions that this primary lacks.
  const drained = await observeReplica(context, client, reading);
  if (drained.course.kind !== 'follow' || primary === undefined) return true;

  await connect(context, client, primary);
  await waitUntil(
    async () => (await readReplicaFacts(context, client)).link?.isConnected === true,
    CONNECT_MS,
  );
  return true;
}

/** A replica also follows while it applies its relay log before a change of its account. */
function findSource({ link, hasBacklog }: ReplicaFacts, primary: Primary | undefined): string | undefined {
  if (link === undefined || primary === undefined || !link.isApplying || !leadsTo(link, primary))
    return undefined;
  const isChangingAccount = !link.isReceiving && hasBacklog;
  return link.isConnected || isChangingAccount ? primary.node : undefined;
}

/** In coarse steps, because each change of the text causes a run of the scheduler. */
const describeLag = (seconds: number): string | undefined =>
  seconds < MIN_LAG_SECONDS ? undefined : `over ${2 ** Math.floor(Math.log2(seconds))} s behind`;

function describeDisconnection({ link, hasBacklog }: ReplicaFacts, { node, address }: Primary): string {
  if (link?.isApplying && hasBacklog && !link.isReceiving)
    return `${NOT_CONNECTED} ${node} until it has applied its relay log`;
  const cause = link?.failure ?? link?.connectionError;
  return `${NOT_CONNECTED} ${node}${cause ? ` at ${address?.host}: ${cause}` : ''}`;
}

function judge(
  view: View,
  { course, facts }: Observation,
): { readonly score: string; readonly state: string } {
  const { record, local } = view;
  const { never } = SCORES;
  if (course.kind === 'conflict') return { score: never, state: formatState('conflict', course.reason) };
  if (!local.hasRoom) return { score: never, state: formatState('hindered', 'its disk is full') };

  if (local.state === 'empty')
    return {
      score: never,
      state: formatState(
        'waiting',
        `the data of ${local.node} are given up, and there is no primary to copy`,
      ),
    };
  // Its relay log can have confirmed commits.
  if (local.state !== 'standby')
    return { score: never, state: formatState('waiting', `${local.node} cannot apply its relay log`) };

  const promotion = planPromotion(view);
  const recorded = record?.primary === local.node ? SCORES.stoppedPrimary : SCORES.recorded;
  const score = isExpectedFailure(promotion) ? never : recorded;
  const condition = record?.standby === local.node ? 'synchronous standby' : 'standby';
  if (course.kind === 'wait')
    return {
      score,
      state: isExpectedFailure(promotion)
        ? formatState('waiting', promotion.message)
        : formatState(condition),
    };

  if (local.source === undefined)
    return { score, state: formatState(condition, describeDisconnection(facts, course.primary)) };

  // A switchover waits until its target has applied all.
  const lag = describeLag(facts.link?.lagSeconds ?? 0);
  return {
    score: score === never && lag === undefined ? SCORES.streaming : score,
    state: formatState(condition, lag),
  };
}

/** Returns the report that it has published. */
export async function tendReplica(context: Context, client: Client, occasion: Occasion): Promise<Report> {
  await restoreSettings(client);
  const reading = await readCluster(context);
  let observation = await observeReplica(context, client, reading);
  if (await tendLink(context, client, reading, observation))
    observation = await observeReplica(context, client, reading);

  const { course, facts } = observation;
  const primary = course.kind === 'follow' ? findPrimary(reading) : undefined;
  const source = findSource(facts, primary);
  const receivedPlace = source === undefined ? undefined : facts.link?.receivedPlace;
  const report = moveMark(context, { ...observation.local, source, receivedPlace }, primary?.mark);

  if (course.kind === 'copy' || course.kind === 'rewind') {
    const reason =
      describeDeadEnd(context, facts) ??
      (report.state === 'empty'
        ? 'its data are given up'
        : `it has transactions that ${course.primary.node} lacks`);
    await requestRepair(context, reading, {
      report,
      primary: course.primary,
      reason,
      mayBegin: occasion.isMonitor === true,
    });
    return report;
  }

  if (source !== undefined) context.run.update({ attempts: undefined });
  const { score, state } = judge({ ...reading, local: report }, observation);
  logDecision(context, 'state', state);
  await publish(context, {
    report,
    score,
    state: withFailedRepair(context, state),
    unsafeObjects: undefined,
  });
  return report;
}
