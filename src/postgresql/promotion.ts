import { attempt } from '../agents/action.ts';
import { NEXT_STAMP_PREFIX } from '../core/replication/position.ts';
import { waitUntil } from '../system/wait-until.ts';
import type { Context } from './context.ts';
import { readControl } from './data-folder.ts';
import { borrowTimelines, endBorrowing } from './free-timeline.ts';
import type { Instance } from './instance.ts';
import { log } from './log.ts';
import { addAccepted, createStamp } from './manual-work.ts';
import { runProgram } from './programs.ts';
import { query, readRows, readServerFacts } from './queries.ts';
import { findPostmaster } from './server.ts';
import { takeOverArchive } from './wal-consumers.ts';

/** The server does not show for which lock, snapshot or buffer the replay waits. It can be that of any open transaction. */
const END_BLOCKERS = `SELECT client.pid, pg_terminate_backend(client.pid)
FROM pg_stat_get_activity(NULL) replay, pg_stat_get_activity(NULL) client
WHERE replay.backend_type = 'startup' AND client.backend_type = 'client backend' AND client.state <> 'idle'
  AND (replay.wait_event_type = 'Lock' OR replay.wait_event ~ '^(RecoveryConflict|BufferPin)')`;

/** With `max_standby_streaming_delay`, the replay waits for a query, perhaps for ever (rule 14). */
function endBlockingQueries(instance: Instance, timeoutMs: number): void {
  for (const pid of query(instance, END_BLOCKERS, timeoutMs).match(/^\d+/gm) ?? [])
    log(instance, `the promotion ends the session ${pid}: an open transaction holds up the replay`);
}

/** A crashed primary becomes a standby only at the end of its own WAL. Before that, pg_ctl refuses to promote it. */
async function awaitCrashRecovery({ instance, timeoutMs }: Context): Promise<void> {
  const isRecovering = (): boolean =>
    findPostmaster(instance)?.isReady === false && readControl(instance).wasPrimary;
  if (!(await waitUntil(() => !isRecovering(), timeoutMs)))
    throw new Error('PostgreSQL has not ended its crash recovery');
}

/** The server first applies all WAL that it has. */
export async function endRecovery(context: Context): Promise<void> {
  const { instance, run, timeoutMs } = context;
  await awaitCrashRecovery(context);
  await borrowTimelines(context);
  run.update({ isPromotionOrdered: true });
  run.write('stamp', `${NEXT_STAMP_PREFIX}${createStamp()}\n`);
  runProgram(instance, ['pg_ctl', 'promote', '--no-wait', '-D', instance.data]);
  const endOfPatience = performance.now() + 1000;
  const isPromoted = (): boolean => {
    if (findPostmaster(instance)?.isReady === false) return false;
    if (performance.now() > endOfPatience) endBlockingQueries(instance, timeoutMs);
    // `IDENTIFY_SYSTEM` has no valid timeline in a connection from before the promotion.
    return readRows(instance, 'SELECT pg_is_in_recovery()', timeoutMs).trim() === 'f';
  };
  if (!(await waitUntil(isPromoted, timeoutMs))) throw new Error('PostgreSQL has not ended its recovery');
  run.delete('stamp');
  const facts = readServerFacts(instance, timeoutMs);
  // A server that cannot reload its settings may write no stamp. Its timeline must not count as a person's work.
  addAccepted(instance, [facts.position.timeline]);
  endBorrowing(instance);
  await attempt(() => takeOverArchive(context, facts));
}
