/**
 * The set-up of PostgreSQL, and the later runs of that of MariaDB. The *source* has the data at the first run, and is the running primary later.
 *
 * 1. All copies are judged again before each action: a person can promote one, and the cluster can move the primary.
 * 2. At the first run, no server stops before all hosts admit their peers, and the source stops last.
 * 3. A later run never stops the primary.
 */
import { type Failure, failWithAny, isExpectedFailure } from '../../../core/base/failure.ts';
import { done, stop } from '../decision.ts';
import { type Creation, checkCluster, createResources } from './creation.ts';
import {
  type DatabaseDecision,
  type DatabaseFacts,
  type DatabasePast,
  listStepNodes,
  runOnce,
  stopWith,
} from './facts.ts';

/**
 * - `admit` stores the password of the replication, and admits the peers.
 * - `hand-over` takes the server from systemd, stops it, and accepts its data or gives them up. Only the first run has it.
 * - `stop` and `give-up` are its parts for a later run.
 */
export type CopyStep = 'admit' | 'hand-over' | 'stop' | 'give-up';

interface CopyState {
  readonly name: string;
  readonly role: 'stopped' | 'standby' | 'primary';
  readonly password?: string | undefined;
}

export interface CopiesGoal<Copy> {
  readonly source: string;
  /** Pure. Returns the copies to give up, or why the set-up must not continue. */
  readonly judge: (facts: DatabaseFacts<Copy>) => readonly Copy[] | Failure;
}

export const refuseSilentCopies = ({ silences }: DatabaseFacts<unknown>): Failure | undefined =>
  failWithAny(silences.map(({ message }) => message));

export function decideFirstRun<Copy extends CopyState>(
  goal: CopiesGoal<Copy> & Creation,
  facts: DatabaseFacts<Copy>,
  past: DatabasePast<unknown>,
): DatabaseDecision<CopyStep> {
  const end = checkCluster(goal, facts.request, past);
  if (end !== undefined) return end;

  const judged = refuseSilentCopies(facts) ?? goal.judge(facts);
  if (isExpectedFailure(judged)) return stopWith(judged);

  const { servers } = facts;
  // A standby that receives the last checkpoint of the source would seem to have commits that the stopped source lacks.
  const others = servers.filter(({ name }) => name !== goal.source);
  const next =
    runOnce(past, 'admit', servers) ??
    runOnce(past, 'hand-over', others) ??
    runOnce(past, 'hand-over', servers);
  if (next !== undefined) return next;

  // Its clients would write to data that are given up, or that the agent rewinds.
  const restarted = servers.find(({ role }) => role !== 'stopped');
  if (restarted !== undefined) return stop(`${restarted.name}: something has started PostgreSQL again`);
  return createResources(goal, past);
}

export function decideLaterRun<Copy extends Omit<CopyState, 'role'>>(
  { source, judge }: CopiesGoal<Copy>,
  facts: DatabaseFacts<Copy>,
  past: DatabasePast<unknown>,
): DatabaseDecision<Exclude<CopyStep, 'hand-over'>> {
  // The agent has begun the new copy, whose state the checks below would refuse.
  if (hasGivenUp(past)) return done();

  const { request, servers } = facts;
  if (request.parameters === undefined) return stop(`another command has deleted ${request.id}`);
  if (!request.status.quorate) return stop('the cluster has no quorum');
  const replaced = refuseSilentCopies(facts) ?? judge(facts);
  if (isExpectedFailure(replaced)) return stopWith(replaced);

  // Only the missing password shows that a host is new. With the password first, a kill would leave its unit enabled for good.
  const newcomers = servers.filter(({ name, password }) => name !== source && password === undefined);
  return (
    runOnce(past, 'stop', newcomers) ??
    runOnce(past, 'admit', servers) ??
    runOnce(past, 'give-up', replaced) ??
    done()
  );
}

export const hasGivenUp = (past: DatabasePast<unknown>): boolean => listStepNodes(past, 'give-up').length > 0;
