/** `crm script run postgresql-restore`: observes and acts for the decisions of `planning/procedures/database-restore.ts`. */

import { type ProcedureClient, performWrite } from '../../client/procedure.ts';
import { ObservationError, runSteps } from '../../client/procedure-runner.ts';
import { assert } from '../../core/base/assert.ts';
import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import {
  describeOldData,
  describeShortfall,
  describeUncheckedRecovery,
  describeWayBack,
  type RestoreGoal,
} from '../../planning/procedures/database-copies.ts';
import {
  decideRestore,
  describeUnfinishedRestore,
  type RestoreAction,
} from '../../planning/procedures/database-restore.ts';
import { type ActionResult, OK } from '../../planning/procedures/decision.ts';
import { listFailureKeys } from '../../planning/procedures/outlook.ts';
import { markProcedure, reportResult, withClient } from '../cib/client.ts';
import { runSetup } from '../hosts/postgresql-jobs.ts';
import type { Session } from '../session/session.ts';
import {
  type Copy,
  type Database,
  describeReplacement,
  giveUpCopies,
  listOnlineHosts,
  recordPrimary,
  updateDatabase,
  type Values,
} from './database.ts';
import { watchCopies } from './watch-copies.ts';

interface Observation extends Database {
  readonly copies: readonly Copy[];
}

async function observe(session: Session, client: ProcedureClient, database: Database): Promise<Observation> {
  const status = readClusterStatus(await client.readInput());
  const present = updateDatabase(database, { ...database, status });
  const copies = await runSetup(session, listOnlineHosts(present), () => ({ ...database.parameters }), {
    purpose: 'check PostgreSQL',
  });
  if (isExpectedFailure(copies)) throw new ObservationError(copies.message);
  return { ...present, copies };
}

function changeCopy(
  session: Session,
  facts: Observation,
  { kind, node }: RestoreAction & { readonly node: string },
): Promise<unknown> {
  const { parameters, copies } = facts;
  const copy = copies.find(({ name }) => name === node);
  assert(copy !== undefined, 'an action concerns an observed copy');
  if (kind === 'record') return recordPrimary(session, facts, copy);
  if (kind === 'give-up') return giveUpCopies(session, facts, [copy]);
  if (kind === 'archive' || kind === 'recover' || kind === 'stop')
    return runSetup(session, [copy], () => ({ ...parameters, restoreStep: kind }));
  return runSetup(session, [copy], () => ({
    ...parameters,
    seeksFreeTimeline: true,
    givesUp: 'mark',
    accepts: true,
  }));
}

const describeRecovery = ({ node }: RestoreGoal, { copies }: Observation): readonly string[] =>
  copies.flatMap(({ name, recoveryEnd }) =>
    name === node && recoveryEnd ? `${node} ${recoveryEnd.text}.` : [],
  );

function listPlanLines(goal: RestoreGoal, facts: Observation): readonly string[] {
  const { id, node, step } = goal;
  const { copies, hosts } = facts;
  const absent = hosts.filter(host => !copies.some(({ name }) => name === host.name));
  const finish = [
    `${node}: end the recovery, and become the primary; each commit that its data lack is then missing from the database`,
    ...copies.filter(({ name }) => name !== node).map(copy => describeReplacement(copy)),
    ...absent.map(({ name }) => `${name}: is offline, and can return as a conflict`),
  ].map(line => `  ${line}`);
  if (step === 'finish')
    return [
      ...describeRecovery(goal, facts),
      ...describeUncheckedRecovery(goal, facts),
      ...describeShortfall(goal, facts),
      `With ${id} stopped on all nodes:`,
      ...finish,
      ...describeWayBack(goal, facts),
    ];
  return [
    `Now: archive the last WAL if the primary runs, and stop ${id} on all nodes, with the services that need it.`,
    `Then you restore ${node} with your backup tool. ${describeOldData(goal, facts)}`,
    'Later, with step=finish:',
    ...finish,
  ];
}

/** The option for the test of a backup leaves this setting, and each new copy inherits it. */
function warnOfArchiveMode(session: Session, { node }: RestoreGoal, { copies }: Observation): void {
  const copy = copies.find(({ name }) => name === node);
  if (copy?.disablesArchive)
    session.warn(
      `${copy.pgdata}/postgresql.auto.conf on ${node} has archive_mode = off, so no node will archive its WAL: delete that line first`,
    );
}

async function carryOut(
  session: Session,
  client: ProcedureClient,
  goal: RestoreGoal,
  first: Observation,
): Promise<boolean> {
  let facts = first;
  const steps = {
    observe: async () => {
      const isShown = describeRecovery(goal, facts).length > 0;
      facts = await observe(session, client, first);
      if (!isShown) for (const line of describeRecovery(goal, facts)) session.writeLine(line);
      return facts;
    },
    decide: decideRestore.bind(undefined, goal),
    perform: async (action: RestoreAction): Promise<ActionResult> => {
      if ('request' in action) return performWrite(client, action);
      const result = await changeCopy(session, facts, action);
      return isExpectedFailure(result) ? { kind: 'unknown', lines: [result.message] } : OK;
    },
    advice: describeUnfinishedRestore(goal),
  };
  const result = await markProcedure(session, client, 'crm script run postgresql-restore', marked =>
    runSteps(marked, steps),
  );
  if (!reportResult(session, result)) return false;
  if (goal.step === 'begin' || !facts.copies.some(({ role }) => role === 'primary')) return true;
  const watched = await watchCopies(session, facts);
  if (isExpectedFailure(watched))
    return reportResult(session, { outcome: 'failed', lines: watched.message.split('\n') });
  session.writeLine('Check the restored data, and then take a new backup.');
  return true;
}

export async function restoreDatabase(
  session: Session,
  database: Database,
  { step = 'begin' }: Values,
  isPlan: boolean,
): Promise<boolean | Failure> {
  const { id, parameters, status, primary: node = '' } = database;
  if (parameters === undefined) return failWith(`there is no database ${id}; name its clone with id=`);
  if (step !== 'begin' && step !== 'finish') return failWith(`step must be begin or finish, not "${step}"`);
  return withClient(session, async client => {
    const facts = await observe(session, client, database);
    const plannedNodes = facts.copies.map(({ name }) => name);
    const goal = { id, node, step, plannedNodes, knownFailures: listFailureKeys(status) } as const;
    const first = decideRestore(goal, facts, { attempts: [], waitedMs: new Map() });
    if (first.kind === 'stop') return reportResult(session, { outcome: 'refused', lines: first.lines });
    if (first.kind === 'done' && isPlan)
      return reportResult(session, { outcome: 'done', lines: first.lines });
    if (first.kind !== 'done') {
      for (const line of listPlanLines(goal, facts)) session.writeLine(line);
      if (step === 'finish') warnOfArchiveMode(session, goal, facts);
      if (isPlan) return true;
      if (!(await session.confirm('Continue')))
        return session.error('nothing was changed; "crm --yes" confirms the plan');
    }
    return carryOut(session, client, goal, facts);
  });
}
