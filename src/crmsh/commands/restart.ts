/** `crm resource restart`. */
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { hostTime } from '../../system/clock.ts';
import { confirmCommand } from '../cib/side-effects.ts';
import { runTool } from '../cib/tool.ts';
import { auditPrimaries } from '../postgresql/audits.ts';
import { tryStandbyFirst } from '../postgresql/restart.ts';
import { checkTablesForRestart, MAY_EMPTY } from '../postgresql/unlogged-tables.ts';
import type { Session } from '../session/session.ts';

/** Such as the name of a node after that of a resource. `crm_resource` reports a missing cluster. */
async function findUnknownId(session: Session, ids: readonly string[]): Promise<string | undefined> {
  if (ids.length === 1) return undefined;
  const reply = await session.request({ kind: 'cib', operation: 'query' });
  if (!reply.ok || reply.output === undefined) return undefined;
  const { resourceById } = readClusterStatus({ cib: reply.output, ...hostTime() });
  return ids.find(id => !resourceById.has(id) && !resourceById.has(`${id}:0`));
}

export async function restartResources(session: Session, words: readonly string[]): Promise<boolean> {
  const mayEmpty = words.includes(MAY_EMPTY);
  const operands = words.filter(word => word !== MAY_EMPTY);
  const ids = operands.filter(word => word !== '--force' && word !== '-F');
  if (ids.length === 0) return session.error('usage: restart RSC …');
  const unknown = await findUnknownId(session, ids);
  if (unknown !== undefined)
    return session.error(`resource ${unknown} does not exist; nothing was restarted`);
  const isForced = session.options.force || ids.length < operands.length;
  const primaries = await auditPrimaries(session, ids);
  for (const primary of primaries)
    if (!(await checkTablesForRestart(session, primary, { mayEmpty }))) return false;
  for (const id of ids) {
    if (!(await confirmCommand(session, { verb: 'restart', subject: id }))) return false;
    const database = primaries.find(primary => id === primary.id || id === primary.server);
    if (database !== undefined && !(await tryStandbyFirst(session, database, { isForced }))) return false;
    if (!(await runTool(session, 'crm_resource', ['--restart', '--resource', id]))) return false;
  }
  return true;
}
