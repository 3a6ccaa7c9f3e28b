/** What the planned actions do to the primary of a replicated PostgreSQL. The finders of its logical slots and unlogged tables read this. */

import { type Database, listPostgresqlDatabases } from '../../core/health/databases.ts';
import { ONE_SITE } from '../../core/health/postgresql.ts';
import { findProblems, type Problem } from '../../core/health/problems.ts';
import { listRows } from '../../core/health/rows.ts';
import { CibDraft } from '../../core/injection/cib-draft.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import { nameAttributes } from '../../core/postgresql/attributes.ts';
import { type HeldSlot, parseHeldSlots } from '../../core/postgresql/logical-slots.ts';
import { listPlannedActions, type PlannedAction } from '../../core/rehearsal/timeline.ts';
import { findRecord } from '../../core/replication/record.ts';
import { SCORES } from '../../core/replication/states.ts';
import { findPrimaryNode } from '../../core/report/status/resource-properties.ts';
import { type ScheduleInput, schedule } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { readPresentStatus } from '../base/statuses.ts';

/** Plain data, so that it can be passed to another thread. */
export interface PrimaryChange {
  /** The id of the clone. */
  readonly id: string;
  /** The id of the primitive. */
  readonly server: string;
  /** The node of the primary. For a stopped database, that of its last one. */
  readonly primary: string;
  /** `restart`: the plan starts or promotes the same copy again. Absent if the database has no primary now. */
  readonly ending: 'restart' | 'stop' | undefined;
  /** The first other node that is promoted. A later return of the primary brings nothing back. */
  readonly successor: string | undefined;
  /** As of the primary's last monitor. */
  readonly slots: readonly HeldSlot[];
  /** The slots in the meta attribute `may-lose`. */
  readonly mayLose: readonly string[];
  /** The health has a problem for the primary or its host. */
  readonly hasProblem: boolean;
}

interface Outcome {
  /** The actions of the change itself, without those of the unchanged cluster. */
  readonly actions: readonly PlannedAction[];
  /** The status after the last action. */
  readonly settled: ClusterStatus;
  /** The same without the change. */
  readonly settleUnchanged: () => ClusterStatus;
}

export function listPrimaryChanges(input: ScheduleInput, outcome: Outcome): readonly PrimaryChange[] {
  const { actions, settled } = outcome;
  const isConcerned = ({ server }: Database): boolean =>
    actions.some(({ resource }) => resource === server) ||
    settled.nodes.some(({ name }) => readHeldSlots(settled, server, name).length > 0);

  // Most changes concern no database, and need not read the status again.
  if (actions.length === 0 && !listPostgresqlDatabases(settled).some(isConcerned)) return [];

  const status = readPresentStatus(input);
  return listPostgresqlDatabases(status)
    .filter(isConcerned)
    .flatMap(database => {
      const { id, server } = database;
      const running = findPrimary(status, database);
      const primary = running ?? findRecord(status, server)?.primary;
      if (primary === undefined) return [];

      const ending = running === undefined ? undefined : findEnding(actions, server, primary);
      const successor = findSuccessor(input, outcome, database, primary);
      if (ending === undefined && successor === undefined) return [];

      return {
        id,
        server,
        primary,
        ending,
        successor,
        slots: readHeldSlots(status, server, primary),
        mayLose: readMayLose(settled, id),
        hasProblem: hasProblem(status, database, primary),
      };
    });
}

const findPrimary = (status: ClusterStatus, { id }: Database): string | undefined =>
  findPrimaryNode(status.resourceById.get(id));

/** From the changed configuration, so that one change can store the attribute and move the primary. */
function readMayLose(changed: ClusterStatus, id: string): readonly string[] {
  const database = listPostgresqlDatabases(changed).find(other => other.id === id);
  return database?.primitive.meta.get('may-lose')?.match(/\w+/g) ?? [];
}

function findEnding(
  actions: readonly PlannedAction[],
  server: string,
  primary: string,
): PrimaryChange['ending'] {
  const local = actions.filter(({ node }) => node === primary);
  const isFenced = local.some(({ operation }) => operation === 'stonith');
  const operations = local.flatMap(({ resource, operation }) => (resource === server ? operation : []));
  if (!isFenced && !operations.includes('demote')) return undefined;

  return operations.includes('start') || operations.includes('promote') ? 'restart' : 'stop';
}

function findSuccessor(
  input: ScheduleInput,
  { actions, settled, settleUnchanged }: Outcome,
  database: Database,
  primary: string,
): string | undefined {
  const isHandover = ({ operation, resource, node }: PlannedAction): boolean =>
    operation === 'promote' && resource === database.server && node !== primary;

  const planned = actions.find(isHandover);
  if (planned !== undefined) return planned.node;

  // A plan promotes no copy without a score, and its agent can set one a second later. Suppose a constraint prefers node2, whose standby
  // ends: the plan only starts that copy, but the primary moves as soon as it streams.
  const findLater = (status: ClusterStatus): string | undefined => {
    const cib = assumeReadyCopies(status, database, primary);
    return listPlannedActions(schedule({ ...input, cib })).find(isHandover)?.node;
  };
  const later = findLater(settled);
  if (later === undefined) return undefined;

  // A move that is due without the change is an old harm.
  const unchanged = settleUnchanged();
  return later === findPrimary(unchanged, database) || later === findLater(unchanged) ? undefined : later;
}

function assumeReadyCopies(status: ClusterStatus, database: Database, primary: string): XmlElement {
  const running = findPrimary(status, database);
  const standby = findRecord(status, database.server)?.standby;
  const findScore = (node: string): string => {
    if (node === running) return SCORES.primary;
    if (node === primary && running === undefined) return SCORES.stoppedPrimary;
    return node === standby ? SCORES.recorded : SCORES.streaming;
  };

  const draft = new CibDraft(status.cib);
  for (const { name } of status.nodes.filter(({ online }) => online))
    draft.setTransientAttribute(name, nameAttributes(database.server).score, findScore(name));
  return draft.toCib();
}

/** These name the primary or its host, but show no fault there. Each new primary lacks a synchronous standby for some seconds. */
const isNoFault = ({ kind, severity, cause }: Problem): boolean =>
  severity === 'note' ||
  kind === 'node-unchecked' ||
  kind === 'unfinished-procedure' ||
  (kind === 'database-copy' && (cause === 'replication' || cause === ONE_SITE));

/** The failure of another service on the primary's host does not count. */
function hasProblem(status: ClusterStatus, { id, server }: Database, primary: string): boolean {
  const isOfHost = ({ subject, resources }: Problem): boolean =>
    subject === primary || resources.length === 0;
  const isOfDatabase = ({ resources }: Problem): boolean =>
    resources.some(resource => [id, server].includes(stripInstanceNumber(resource)));

  return findProblems(status, { rows: listRows(status), fencing: [] })
    .filter(problem => problem.nodes.includes(primary) && !isNoFault(problem))
    .some(problem => isOfHost(problem) || isOfDatabase(problem));
}

export const readHeldSlots = (status: ClusterStatus, server: string, node: string): readonly HeldSlot[] =>
  parseHeldSlots(status.nodeByName.get(node)?.attributes.get(nameAttributes(server).slots) ?? '');
