/**
 * A person frees a disk by `RESET MASTER` on the primary, which then counts its transactions from 1 again. The replicas would seem to have
 * commits that it lacks, although it has the newest data. Or the person deletes the file that it writes, and no replica gets more.
 * Only a start can give a server a history, so its monitor fails.
 */

import { attempt } from '../../../agents/action.ts';
import { expectDefined } from '../../../core/base/assert.ts';
import { formatGtids, toState } from '../../../core/mariadb/gtid.ts';
import { holds } from '../../../core/replication/position.ts';
import { type Client, quote } from '../client.ts';
import { readStamp, writeStamp } from '../data-folder.ts';
import { findRemainingLogs } from './binary-logs.ts';
import { type Context, ServerFault } from './context.ts';
import { readPrimaryFacts } from './semi-sync.ts';

/** More transactions than a replica can have received since the last monitor. Each replica then lacks some, and gets a new copy. */
const GAP = 1_000_000_000;

/** Throws if the history is lost. */
export async function checkHistory({ instance, run }: Context, client: Client): Promise<void> {
  const { promotedAt, samples } = run.state ?? {};
  if (promotedAt === undefined) return;

  // A replica that needs a missing file would connect again for ever. After the purge, it is refused, and gets a new copy.
  const remaining = findRemainingLogs(instance);
  const [oldest] = remaining ?? [];
  if (oldest !== undefined) await attempt(() => client.query(`PURGE BINARY LOGS TO ${quote(oldest)}`));

  const lacksPresentLog = remaining?.length === 0;
  if (!lacksPresentLog && holds((await readPrimaryFacts(client)).position, promotedAt)) return;

  const restored = { ...promotedAt, lsn: (samples?.newer ?? promotedAt.lsn) + GAP };
  const stamp = expectDefined(readStamp(instance), 'the stamp of a running copy');
  writeStamp(instance, { ...stamp, initialState: formatGtids(toState(restored)) });
  throw new ServerFault(
    'the binary log was reset or deleted, so the server needs a restart, and each replica a new copy',
  );
}
