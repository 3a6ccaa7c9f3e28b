/**
 * The changes of `crm script run mariadb-takeover`.
 *
 * 1. The record is first. Its write fails if a node has been promoted since the plan, and after it no other copy is promoted.
 * 2. The new primary is prepared last, because its promotion can follow at once.
 */
import { findRecord } from '../../../core/replication/record.ts';
import { act, done, stop } from '../decision.ts';
import {
  type DatabaseDecision,
  type DatabaseFacts,
  type DatabasePast,
  findPromotedNode,
  hasTried,
  type Request,
  runOnce,
  stopWith,
} from './facts.ts';
import { refuseSilentCopies } from './prepare-copies.ts';

type Step = 'give-up' | 'lead' | 'drop-mark';

interface TakeoverGoal {
  readonly primary: string;
  /** The database after the takeover. */
  readonly system: string;
  readonly givenUp: readonly { readonly name: string }[];
  /** The step on the new primary, if it needs one. */
  readonly step: Step | undefined;
}

export function findClusterObstacle(request: Request): string | undefined {
  const { id, status } = request;
  const lost = status.nodes.find(({ unclean }) => unclean);
  if (lost !== undefined) return `${lost.name} is not fenced yet, and can still be the primary`;

  const promoted = findPromotedNode(request);
  return (
    promoted &&
    `${promoted} runs as the primary; "crm resource switchover" moves it without a loss. To serve other data, first run "crm resource stop ${id}"`
  );
}

const findNextStep = ({ primary, givenUp, step }: TakeoverGoal, past: DatabasePast<unknown>) =>
  runOnce(past, 'give-up', givenUp) ?? (step && runOnce(past, step, [{ name: primary }]));

export const isPrepared = (goal: TakeoverGoal, past: DatabasePast<unknown>): boolean =>
  hasTried(past, 'record') && findNextStep(goal, past) === undefined;

export function decideTakeover(
  goal: TakeoverGoal,
  facts: DatabaseFacts<unknown>,
  past: DatabasePast<unknown>,
): DatabaseDecision<Step> {
  const { request } = facts;
  const { id, server, parameters, status } = request;
  const next = findNextStep(goal, past);
  const isRecorded = hasTried(past, 'record');
  if (isRecorded && next === undefined) return done();

  if (parameters === undefined) return stop(`another command has deleted ${id}`);
  if (!status.quorate) return stop('the cluster has no quorum');
  const silence = refuseSilentCopies(facts);
  if (silence !== undefined) return stopWith(silence);

  if (!isRecorded) {
    const obstacle = findClusterObstacle(request);
    return obstacle === undefined ? act({ kind: 'record', node: goal.primary }) : stop(obstacle);
  }

  // A copy of `replace=` can be the primary of another takeover by now. And a database that runs must never be adopted again.
  const record = findRecord(status, server);
  const hasOtherRecord = record?.primary !== goal.primary || record.system !== goal.system;
  const isPromotedEarly = goal.step !== undefined && findPromotedNode(request) !== undefined;
  return hasOtherRecord || isPromotedEarly ? stop(`another command has taken ${id} over`) : (next ?? done());
}
