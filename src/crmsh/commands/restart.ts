/** `crm resource restart`. */
import { type Failure, failWith } from '../../core/base/failure.ts';
import { resolveNodeNameInCib } from '../../core/cib/cluster-nodes.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { hostTime } from '../../system/clock.ts';
import { admitCommand } from '../cib/admit.ts';
import { runTool } from '../cib/tool.ts';
import { auditPrimaries } from '../postgresql/audits.ts';
import { tryStandbyFirst } from '../postgresql/restart.ts';
import { checkTablesForRestart, MAY_EMPTY } from '../postgresql/unlogged-tables.ts';
import type { Session } from '../session/session.ts';

interface Targets {
  readonly ids: readonly string[];
  /** Only the copy on this node is restarted. */
  readonly node?: string;
}

/** A wrong word must not show only after the first restart. `crm_resource` reports a missing cluster, and a single wrong id. */
async function readTargets(session: Session, words: readonly string[]): Promise<Targets | Failure> {
  if (words.length === 1) return { ids: words };
  const reply = await session.request({ kind: 'cib', operation: 'query' });
  if (!reply.ok || reply.output === undefined) return { ids: words };

  const { resourceById, nodeByName } = readClusterStatus({ cib: reply.output, ...hostTime() });
  const unknown = words.find(id => !resourceById.has(id) && !resourceById.has(`${id}:0`));
  if (unknown === undefined) return { ids: words };

  const node = resolveNodeNameInCib(reply.output, unknown);
  const isNodeOfOne = words.length === 2 && unknown !== words[0] && nodeByName.has(node);
  return isNodeOfOne
    ? { ids: words.slice(0, 1), node }
    : failWith(`resource ${unknown} does not exist; nothing was restarted`);
}

export async function restartResources(session: Session, words: readonly string[]): Promise<boolean> {
  const mayEmpty = words.includes(MAY_EMPTY);
  const operands = words.filter(word => word !== MAY_EMPTY);
  const names = operands.filter(word => word !== '--force' && word !== '-F');
  if (names.length === 0) return session.error('usage: restart {RSC … | RSC NODE}');
  const isForced = session.options.force || names.length < operands.length;
  const targets = session.accept(await readTargets(session, names));
  if (targets === undefined) return false;
  const { ids, node } = targets;

  // The restart of a standby leaves the tables of its primary alone.
  const primaries = (await auditPrimaries(session, ids)).filter(
    ({ primary }) => primary === (node ?? primary),
  );
  for (const primary of primaries)
    if (!(await checkTablesForRestart(session, primary, { mayEmpty }))) return false;

  for (const id of ids) {
    if (!(await admitCommand(session, { verb: 'restart', subject: id, node }))) return false;
    // While one copy restarts, the others keep running.
    const database =
      node === undefined ? primaries.find(primary => id === primary.id || id === primary.server) : undefined;
    if (database !== undefined && !(await tryStandbyFirst(session, database, { isForced }))) return false;

    const place = node === undefined ? [] : ['--node', node];
    if (!(await runTool(session, 'crm_resource', ['--restart', '--resource', id, ...place]))) return false;
  }
  return true;
}
