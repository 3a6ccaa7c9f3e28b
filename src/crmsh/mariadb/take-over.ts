/**
 * `crm script run mariadb-takeover`: a person promotes a copy that the agent refuses, or a backup. A backup begins a new database, so
 * no former copy can follow it.
 */
import { type Failure, failWith, failWithAny, isExpectedFailure } from '../../core/base/failure.ts';
import { nameCopyAttributes } from '../../core/cib/copy-attributes.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import { AGENT } from '../../core/mariadb/attributes.ts';
import { STAMP_FILE } from '../../core/mariadb/files.ts';
import type { Report } from '../../core/mariadb/report.ts';
import { holds, type Position } from '../../core/replication/position.ts';
import { findRecord, listRecordedNodes } from '../../core/replication/record.ts';
import { attribute } from '../../core/xml/element.ts';
import { REPLACE_FILE } from '../../databases/mariadb/data-folder.ts';
import { type DatabaseFacts, findPromotedNode } from '../../planning/procedures/databases/facts.ts';
import {
  decideTakeover,
  findClusterObstacle,
  isPrepared,
} from '../../planning/procedures/databases/mariadb-takeover.ts';
import { refuseSilentCopies } from '../../planning/procedures/databases/prepare-copies.ts';
import { deleteMark, observeHosts, runDatabaseSteps } from '../databases/procedure.ts';
import {
  askForConsent,
  describeLostCommits,
  LOSS_OF_OWN_COMMITS,
  writeRecord,
} from '../databases/replicated.ts';
import { type Request, readRequest } from '../databases/request.ts';
import { canStartService } from '../databases/request-checks.ts';
import type { Session } from '../session/session.ts';
import {
  auditData,
  type Copy,
  createCopyAccess,
  describeReplacement,
  NEW_SYSTEM,
  selectOnlineHosts,
  watchCopies,
} from './hosts.ts';
import { repeatSetUp } from './later-run.ts';

const SCRIPT = 'mariadb-takeover';

interface Plan {
  /** The database after the takeover. */
  readonly system: string;
  /** The last step on the new primary. */
  readonly step: 'lead' | 'drop-mark' | undefined;
  /** Absent if no confirmed commit is known that the new primary lacks. */
  readonly loss: string | undefined;
}

/** Only a running server has a position. It includes the relay log. */
async function queryPosition(
  session: Session,
  { server }: Request,
  node: string,
): Promise<Position | undefined> {
  const name = nameCopyAttributes(server).report;
  const reply = await session.request({ kind: 'attribute', operation: 'query', name, node: 'all' });
  const entry = reply.ok
    ? reply.output?.children.find(entry => attribute(entry, 'host') === node)
    : undefined;
  const report: Report | null = JSON.parse((entry && attribute(entry, 'value')) || 'null');
  return report?.state === 'standby' ? report.position : undefined;
}

const listKeptCopies = ({ request, servers }: DatabaseFacts<Copy>, target: Copy): readonly Copy[] =>
  servers.filter(copy => copy !== target && !request.replaced.includes(copy.name));

/** `step` is absent if an interrupted takeover has adopted the backup. */
function planNewDatabase(facts: DatabaseFacts<Copy>, target: Copy, plan: Omit<Plan, 'loss'>): Plan | Failure {
  const { request, servers } = facts;
  const { name } = target;
  const former = listKeptCopies(facts, target).filter(copy => copy.hasData || copy.mark !== undefined);
  const names = [...request.replaced, ...former.map(copy => copy.name)].join();
  const remedy = `the data of ${name} begin a new database, which no other copy can follow; add replace=${names}`;

  const absent = request.hosts.filter(host => !servers.some(copy => copy.name === host.name));
  const loss = [
    'Its data are no copy that the agent has written: each commit that they lack is lost.',
    ...absent.map(host => `If ${host.name} returns with a copy, that needs replace=${host.name}.`),
  ].join(' ');
  const obstacles = [
    ...target.dataProblems.map(text => `${name}: ${text}`),
    ...(former.length > 0 ? [remedy] : []),
  ];
  return failWithAny(obstacles) ?? { ...plan, loss };
}

/** Nothing if the record names the target, and no disk contradicts it. */
function describeLoss(
  { request, servers }: DatabaseFacts<Copy>,
  { name, mark }: Copy,
  position: Position,
): string | undefined {
  const record = findRecord(request.status, request.server);
  if (record === undefined) return describeLostCommits(name, ['another node']);

  const recorded = listRecordedNodes(record);
  if (!recorded.includes(name)) return describeLostCommits(name, recorded);

  // The record is about the former data of this node.
  if (record.system !== position.system || !holds(position, mark)) return LOSS_OF_OWN_COMMITS;

  // If the target is from a snapshot, only the disks of the absent nodes would show that.
  const ahead = servers.filter(copy => !holds(position, copy.mark)).map(copy => copy.name);
  const absent = recorded.filter(node => !servers.some(copy => copy.name === node));
  const holders = [...ahead, ...absent];
  return holders.length > 0 ? describeLostCommits(name, holders) : undefined;
}

function planPromotion(facts: DatabaseFacts<Copy>, target: Copy, position: Position): Plan | Failure {
  const obstacles = listKeptCopies(facts, target).flatMap(({ name, hasData, system, mark }) => {
    const remedy = `promote ${name}, or give them up with replace=${name} in this command`;
    if (hasData && system !== position.system)
      return `${name} has data of another database, as from a backup: ${remedy}`;
    return holds(position, mark) ? [] : `${name} has confirmed commits that ${target.name} lacks: ${remedy}`;
  });

  const step = holds(position, target.mark) ? undefined : 'drop-mark';
  return (
    failWithAny(obstacles) ?? { system: position.system, step, loss: describeLoss(facts, target, position) }
  );
}

async function createPlan(
  session: Session,
  facts: DatabaseFacts<Copy>,
  target: Copy,
): Promise<Plan | Failure> {
  const { request } = facts;
  const { name, system, dataFolder } = target;
  if (target.isGivenUp)
    return failWith(
      `the data of ${name} were given up with replace=, but are still there: to use them, delete ${dataFolder}/${REPLACE_FILE} on ${name}`,
    );
  if (!target.hasData) return failWith(`${name} has no tables in ${dataFolder}`);

  if (system === undefined) {
    if (target.isRunning) return failWith(`${name}: MariaDB was started outside of the cluster; stop it`);
    const plan = planNewDatabase(facts, target, { system: NEW_SYSTEM, step: 'lead' });
    return isExpectedFailure(plan) ? plan : ((await auditData(session, request, target)) ?? plan);
  }
  if (target.isUnstarted) return planNewDatabase(facts, target, { system, step: undefined });

  const position = target.isRunning ? await queryPosition(session, request, name) : undefined;
  if (position !== undefined) return planPromotion(facts, target, position);
  return failWith(
    `the cluster runs no usable server on ${name}, so its commits are unknown: see "crm cluster health". If its files are from a snapshot, "rm ${dataFolder}/${STAMP_FILE}" there makes them a backup for this command`,
  );
}

function findRequestObstacle(request: Request, primary: string): string | undefined {
  const { id, parameters, replaced, status } = request;
  if (parameters === undefined) return `there is no database ${id}; name its clone with id=`;
  if (replaced.includes(primary)) return `the data of ${primary} cannot be promoted and replaced`;

  const offline = [primary, ...replaced].find(name => !status.nodeByName.get(name)?.online);
  if (offline !== undefined) return `${offline} is offline`;
  return canStartService(request, primary)
    ? findClusterObstacle(request)
    : `${primary} cannot start a service now`;
}

async function takeOver(session: Session, request: Request, isPlan: boolean): Promise<boolean | Failure> {
  const { id, primary, replaced } = request;
  if (primary === undefined) return failWith(`${SCRIPT} needs values for: primary (node to promote)`);
  // The repetition of a takeover that was interrupted.
  if (findPromotedNode(request) === primary) return repeatSetUp(session, request, {}, isPlan);
  const obstacle = findRequestObstacle(request, primary);
  if (obstacle !== undefined) return failWith(obstacle);

  const hosts = selectOnlineHosts(request);
  const facts = await observeHosts({ access: createCopyAccess(session), request }, hosts);
  const target =
    refuseSilentCopies(facts) ??
    facts.servers.find(({ name }) => name === primary) ??
    failWith(`a constraint keeps ${id} away from ${primary}`);
  if (isExpectedFailure(target)) return target;
  const plan = await createPlan(session, facts, target);
  if (isExpectedFailure(plan)) return plan;

  const givenUp = facts.servers.filter(({ name }) => replaced.includes(name));
  session.writeLine(
    `${primary} becomes the primary. ${plan.loss ?? 'No confirmed commit is known that it lacks.'}`,
  );
  for (const copy of givenUp) session.writeLine(describeReplacement(copy));
  if (isPlan) return true;
  const refused = await askForConsent(session, plan.loss);
  if (refused !== undefined) return refused;

  // The write compares the record with that of the plan: the loss is the one that the person has accepted.
  const record = () => writeRecord(session, request, { system: plan.system, primary });
  const access = { ...createCopyAccess(session), script: SCRIPT, record };
  const goal = { primary, givenUp, system: plan.system, step: plan.step };
  const isDone = await runDatabaseSteps(
    session,
    { access, request },
    {
      selectHosts: (_, past) => (isPrepared(goal, past) ? [] : hosts),
      decide: (present, past) => decideTakeover(goal, present, past),
      advice: `the takeover is unfinished, and ${id} can stay without a primary. No data are deleted: repeat the command`,
    },
  );
  if (!isDone) return false;

  return watchCopies(session, request, [primary, ...replaced]);
}

export async function runTakeover(
  session: Session,
  values: Values,
  { isPlan }: { readonly isPlan: boolean },
): Promise<boolean> {
  const request = session.accept(await readRequest(session, [AGENT], values));
  if (request === undefined) return false;

  const result = await takeOver(session, request, isPlan);
  if (result === true && isPlan) session.writeLine('Nothing has been changed.');
  if (result === true && !isPlan) await deleteMark(session, SCRIPT, request);
  return session.accept(result) ?? false;
}
