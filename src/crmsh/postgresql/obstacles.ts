/** The reasons for which the scripts refuse to change the hosts. */
import { holds, withoutEnd } from '../../core/postgresql/position.ts';
import { listRecordedNodes } from '../../core/postgresql/record.ts';
import type { Copy, Database } from './database.ts';

type Request = Pick<Database, 'record' | 'replaced' | 'parameters'>;

const OLDEST_VERSION = 15;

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
    if (replaced.includes(copy.name)) return [];
    const remedy = `replace=${copy.name} lets a copy of ${name} replace its data`;
    if ((copy.position ?? position).system !== position.system)
      return `${copy.name} has another database in ${copy.pgdata}, perhaps the empty one of the installation; ${remedy}`;
    // Before the first run there are no marks, so the agent would rewind any change.
    const isAhead = copy.role === 'primary' || !holds(held, copy.position);
    if (parameters === undefined && copy !== source && isAhead)
      return `${copy.name} can have commits that ${name} lacks: check which was the primary last; ${remedy}`;
    return copy.problems.map(problem => `${copy.name}: ${problem}`);
  });
}

export function listTakeoverObstacles(
  { replaced }: Request,
  target: Copy,
  copies: readonly Copy[],
): readonly string[] {
  const { name, position } = target;
  const primary = copies.find(({ role }) => role === 'primary');
  if (primary !== undefined)
    return [`${primary.name} runs as the primary; "crm resource switchover" moves it without a loss`];
  if (replaced.includes(name)) return [`the data of ${name} cannot be promoted and replaced`];
  if (position === undefined) return [`${name} has no usable data`, ...target.problems];
  return copies
    .filter(copy => copy !== target && !replaced.includes(copy.name) && !holds(position, copy.mark))
    .map(
      copy =>
        `${copy.name} has confirmed commits that ${name} lacks: promote ${copy.name}, or give them up with replace=${copy.name}`,
    );
}
