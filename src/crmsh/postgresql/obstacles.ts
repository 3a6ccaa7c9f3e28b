/** The reasons for which the scripts refuse to change the hosts. */
import { assert } from '../../core/base/assert.ts';
import { formatFinish, formatScript } from '../../core/postgresql/restore-ban.ts';
import { holds, withoutEnd } from '../../core/replication/position.ts';
import { listRecordedNodes } from '../../core/replication/record.ts';
import { describeUnusableCopy } from '../../planning/procedures/database-copies.ts';
import { describeStarter } from './audits.ts';
import type { Copy, Database } from './database.ts';

type Request = Pick<Database, 'id' | 'keepsOld' | 'record' | 'replaced' | 'parameters'>;

const OLDEST_VERSION = 15;
/** The primary knows a standby by its `application_name`, which PostgreSQL shortens to this. */
const MAX_NAME_LENGTH = 63;

export const describeRefusedLogin = ({ name, refusedLogin }: Copy): readonly string[] =>
  refusedLogin === undefined ? [] : [`${name}: ${refusedLogin}`];

/** `source` has the data at the first run, and is the running primary later. */
export function listSetupObstacles(
  request: Request,
  source: Copy,
  copies: readonly Copy[],
): readonly string[] {
  const { record, replaced, parameters } = request;
  const { name, position, version } = source;
  if (version < OLDEST_VERSION)
    return [`${name} has PostgreSQL ${version}; the agent needs ${OLDEST_VERSION} or newer`];
  if (replaced.includes(name)) return [`${name} is the primary, so its data cannot be replaced`];
  // A new copy brings its login rules only if they are in the data folder.
  const refusals = copies
    .filter(copy => copy.hasSeparateSettings || !replaced.includes(copy.name))
    .flatMap(describeRefusedLogin);
  if (refusals.length > 0) return refusals;
  if (position === undefined) return [`${name} has no database in ${source.pgdata}`, ...source.problems];
  // With the generation 0, no node has been promoted yet.
  if (
    record?.system === position.system &&
    record.generation > 0 &&
    !listRecordedNodes(record).includes(name)
  )
    return [`${record.primary} was the last primary of this database, so ${name} can lack commits`];
  const held = source.role === 'primary' ? withoutEnd(position) : position;
  return copies.flatMap(copy => {
    if (copy.version !== version)
      return `${copy.name} has PostgreSQL ${copy.version}, and ${name} has ${version}`;
    const ofHost = listHostObstacles(request, source, copy).map(problem => `${copy.name}: ${problem}`);
    if (replaced.includes(copy.name)) return ofHost;
    // The agent would replay past the target of that recovery.
    if (parameters === undefined && copy.needsRecovery)
      return `${copy.name} is in the recovery of a restore: start PostgreSQL there, and promote it`;
    const remedy = `replace=${copy.name} lets a copy of ${name} replace its data`;
    if ((copy.position ?? position).system !== position.system)
      return `${copy.name} has another database in ${copy.pgdata}, perhaps the empty one of the installation; ${remedy}`;
    // Before the first run there are no marks, so the agent would rewind any change.
    const isAhead = copy.role === 'primary' || !holds(held, copy.position);
    if (parameters === undefined && copy !== source && isAhead)
      return `${copy.name} can have commits that ${name} lacks: check which was the primary last; ${remedy}`;
    return [...copy.problems.map(problem => `${copy.name}: ${problem}`), ...ofHost];
  });
}

/** The set-up takes the server of this copy from systemd. */
export const isUnprepared = ({ parameters }: Request, { password }: Copy): boolean =>
  parameters === undefined || password === undefined;

/** A repetition of the first command must not replace the copies that it has made. */
export function selectReplaced(
  { replaced, parameters, primary, keepsOld }: Database,
  source: Copy,
  copies: readonly Copy[],
): readonly Copy[] {
  const isRepetition = parameters !== undefined && primary !== undefined;
  return copies.filter(({ name, position, hasData, mark, isGivenUp }) => {
    if (!replaced.includes(name)) return false;
    assert(name !== source.name, 'the data of the primary are never given up');
    // Data that wait for their copy get the new choice, whether they are kept.
    if (!hasData && (!keepsOld || (isGivenUp && !isRepetition))) return true;
    if (isRepetition) return hasData && position?.system !== source.position?.system;
    // The mark of deleted data can still be a conflict.
    return hasData || mark !== undefined;
  });
}

/** These also count for a copy whose data are replaced. */
function listHostObstacles(request: Request, source: Copy, copy: Copy): readonly string[] {
  if (copy.name.length > MAX_NAME_LENGTH)
    return [
      `with a name of over ${MAX_NAME_LENGTH} characters, it cannot be the synchronous standby: rename the node`,
    ];
  if (source.hasSeparateSettings && !copy.hasSeparateSettings && isUnprepared(request, copy))
    return [
      `no postgresql.conf in /etc/postgresql has data_directory = '${copy.pgdata}', as that of ${source.name} does`,
    ];
  // Later, the health reports them: a unit must not prevent a repair.
  if (!isUnprepared(request, copy) || copy.audit === undefined) return [];
  return copy.audit.starters.flatMap(starter =>
    describeStarter({ ...starter, isEnabled: starter.isEnabled && !starter.isOwn }),
  );
}

/** The copy has commits on a branch that a takeover or a restore of `holder` has left. */
const isAbandoned = ({ mark }: Copy, { position }: Copy): boolean =>
  mark !== undefined &&
  position !== undefined &&
  mark.timeline.id < position.timeline.id &&
  !holds(position, mark);

/** Without a primary, only a conflict is given up, and only if another node has all commits. */
export function listConflictObstacles(
  { id, record, replaced }: Request,
  copies: readonly Copy[],
): readonly string[] {
  const recorded = record === undefined ? [] : listRecordedNodes(record);
  const holders = copies.filter(
    ({ name, hasData, isManual }) =>
      recorded.includes(name) && !replaced.includes(name) && hasData && !isManual,
  );
  const isConflict = (node: string): boolean =>
    copies.some(
      copy => copy.name === node && (copy.isManual || holders.some(holder => isAbandoned(copy, holder))),
    );
  if (!replaced.every(isConflict)) return [`${id} exists, and has no primary now: see "crm cluster health"`];
  if (holders.length > 0) return [];
  const takeover = formatScript('postgresql-takeover', id, `primary=NODE replace=${replaced.join()}`);
  return [`no other online node is known to have all commits; "${takeover}" promotes one anyway`];
}

export function listTakeoverObstacles(
  { id, record, replaced }: Request,
  target: Copy,
  copies: readonly Copy[],
): readonly string[] {
  const { name, position } = target;
  const primary = copies.find(({ role }) => role === 'primary');
  if (primary !== undefined)
    return [`${primary.name} runs as the primary; "crm resource switchover" moves it without a loss`];
  if (replaced.includes(name)) return [`the data of ${name} cannot be promoted and replaced`];
  if (position === undefined && target.isGivenUp)
    return [
      `the data of ${name} were given up with replace=, but are still there: to use them, delete ${target.side}/replace on ${name}`,
    ];
  if (position === undefined) return describeUnusableCopy(target);
  if (target.needsRecovery)
    return [`${name} has not ended the recovery of its restore; "${formatFinish(id, name)}" does that`];
  return copies
    .filter(copy => copy !== target && !replaced.includes(copy.name))
    .flatMap(copy => {
      const remedy = `promote ${copy.name}, or give them up with replace=${copy.name} in this command`;
      if (copy.isManual) return `${copy.name} has data that were restored or promoted by hand: ${remedy}`;

      // After a restore of the cluster, no record and no mark tell the restored database from the empty one of an installation.
      const isOtherDatabase = copy.position !== undefined && copy.position.system !== position.system;
      if (record === undefined && isOtherDatabase)
        return `${copy.name} has the data of another database than ${name}: ${remedy}`;

      return holds(position, copy.mark)
        ? []
        : `${copy.name} has confirmed commits that ${name} lacks: ${remedy}`;
    });
}
