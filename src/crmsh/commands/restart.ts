/** `crm resource restart`. */
import { type Failure, failWith } from '../../core/base/failure.ts';
import { resolveNodeNameInCib } from '../../core/cib/cluster-nodes.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { hostTime } from '../../system/clock.ts';
import { admitCommand } from '../cib/admit.ts';
import { runTool } from '../cib/tool.ts';
import { auditPrimaries } from '../hosts/postgresql-jobs.ts';
import { tryStandbyFirst } from '../postgresql/restart.ts';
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
  const names = words.filter(word => word !== '--force' && word !== '-F');
  if (names.length === 0) return session.error('usage: restart {RSC … | RSC NODE}');
  const isForced = session.options.force || names.length < words.length;
  const targets = session.accept(await readTargets(session, names));
  if (targets === undefined) return false;
  const { ids, node } = targets;

  // A refusal must not show only after the first restart.
  for (const id of ids)
    if (!(await admitCommand(session, { verb: 'restart', subject: stripInstanceNumber(id), node })))
      return false;

  // While one copy restarts, the others keep running.
  const primaries = node === undefined ? await auditPrimaries(session, ids) : [];
  for (const id of ids) {
    const database = primaries.find(primary => id === primary.id || id === primary.server);
    if (database !== undefined && !(await tryStandbyFirst(session, database, { isForced }))) return false;

    const place = node === undefined ? [] : ['--node', node];
    if (!(await runTool(session, 'crm_resource', ['--restart', '--resource', id, ...place]))) return false;
  }
  return true;
}
