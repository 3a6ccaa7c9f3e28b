/**
 * The first run of the set-up of Redis or Galera. Their agents copy the first primary, the *leader*, over all other servers.
 *
 * 1. The choice of the leader is repeated before each action: a client can write to an empty server until its stop.
 * 2. No data are moved before all servers are stopped, and the leader is known to be usable.
 * 3. The resources are created only when each other server is empty, or a part of the same database.
 */
import { type Failure, failWithAny, isExpectedFailure } from '../../../core/base/failure.ts';
import type { Values } from '../../../core/crm-language/recipes/parameter-types.ts';
import { act, stop } from '../decision.ts';
import { type Creation, checkCluster, createResources } from './creation.ts';
import {
  type DatabaseDecision,
  type DatabaseFacts,
  type DatabasePast,
  hasTried,
  listStepNodes,
  runOnce,
  stopWith,
} from './facts.ts';

/** `src/databases/job.ts` describes them. */
type PreparingStep = 'persist' | 'stop' | 'lead' | 'follow' | 'replace';

interface ServerState {
  readonly name: string;
  readonly isRunning: boolean;
  readonly hasData: boolean;
}

export interface Choice {
  /** The server from which all others get their data. Absent if the agent can choose it. */
  readonly leader: string | undefined;
  /** Further values for the text of the recipe. */
  readonly values: Values;
}

export interface PreparationGoal<Server> extends Creation {
  readonly leader: string | undefined;
  readonly persistsLeader: boolean;
  /** Pure. Refuses unless the data of each host are served, or the user has given them up. */
  readonly choose: (facts: DatabaseFacts<Server>) => Choice | Failure;
}

/** A host without an answer can have data, which the agent would replace at its return. */
export function refuseSilences({ request, silences }: DatabaseFacts<unknown>): Failure | undefined {
  const absent = silences.filter(({ name }) => !request.status.nodeByName.get(name)?.online);
  return failWithAny([
    ...silences.map(({ message }) => message),
    ...absent.map(
      ({ name }) =>
        `${name} is down, and its data would be replaced at its return: boot it, and repeat the command`,
    ),
  ]);
}

export function decidePreparation<Server extends ServerState>(
  goal: PreparationGoal<Server>,
  facts: DatabaseFacts<Server>,
  past: DatabasePast<unknown>,
): DatabaseDecision<PreparingStep> {
  const end = checkCluster(goal, facts.request, past);
  if (end !== undefined) return end;

  const choice = refuseSilences(facts) ?? goal.choose(facts);
  if (isExpectedFailure(choice)) return stopWith(choice);
  if (choice.leader !== goal.leader) return stop('another server would start first than in the plan');

  return stopServers(goal, facts, past) ?? prepareData(goal, facts, past) ?? createResources(goal, past);
}

/** One at a time, and the leader last: so the last server of a Galera has all commits. */
function stopServers<Server extends ServerState>(
  { program, leader, persistsLeader, recordedNode }: PreparationGoal<Server>,
  { servers }: DatabaseFacts<Server>,
  past: DatabasePast<unknown>,
): DatabaseDecision<PreparingStep> | undefined {
  const stopped = listStepNodes(past, 'stop');
  const restarted = servers.find(({ name, isRunning }) => isRunning && stopped.includes(name));
  if (restarted !== undefined) return stop(`${restarted.name}: something has started ${program} again`);

  const { leaders = [], followers = [] } = Object.groupBy(servers, ({ name }) =>
    name === leader ? 'leaders' : 'followers',
  );
  const running = leaders.filter(({ isRunning }) => isRunning);
  const nextFollower = followers.filter(({ name }) => !stopped.includes(name)).slice(0, 1);
  const next = runOnce(past, 'persist', persistsLeader ? running : []) ?? runOnce(past, 'stop', nextFollower);
  if (next !== undefined) return next;

  // Only while the leader runs can the choice see that the record of an earlier resource is outdated.
  if (recordedNode !== undefined && running.length > 0 && !hasTried(past, 'record'))
    return act({ kind: 'record', node: recordedNode });
  return runOnce(past, 'stop', leaders);
}

function prepareData<Server extends ServerState>(
  { leader }: PreparationGoal<Server>,
  { request, servers }: DatabaseFacts<Server>,
  past: DatabasePast<unknown>,
): DatabaseDecision<PreparingStep> | undefined {
  const selectStep = ({ name }: Server): PreparingStep => {
    if (name === leader) return 'lead';
    return request.replaced.includes(name) ? 'replace' : 'follow';
  };
  const { lead = [], follow = [], replace = [] } = Object.groupBy(servers, selectStep);
  const next =
    runOnce(past, 'lead', lead) ?? runOnce(past, 'follow', follow) ?? runOnce(past, 'replace', replace);
  if (next !== undefined) return next;

  // `replace=` permits to move data aside. The first copy would delete these.
  const refilled = replace.find(({ hasData }) => hasData);
  return refilled && stop(`${refilled.name} has data again, after the old ones were moved aside`);
}
