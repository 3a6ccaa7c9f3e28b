/**
 * A person frees a disk by `RESET MASTER` on the primary, which then counts its transactions from 1 again. The replicas would seem to have
 * commits that it lacks, although it has the newest data. Only a start can give a server a history, so its monitor fails.
 */
import { expectDefined } from '../../../core/base/assert.ts';
import { formatGtids, toState } from '../../../core/mariadb/gtid.ts';
import { holds } from '../../../core/replication/position.ts';
import { readStamp, writeStamp } from '../data-folder.ts';
import { type Context, ServerFault } from './context.ts';
import type { PrimaryFacts } from './semi-sync.ts';

/** More transactions than a replica can have received since the last monitor. Each replica then lacks some, and gets a new copy. */
const GAP = 1_000_000_000;

/** Throws if the history is lost. */
export function checkHistory({ instance, run }: Context, { position }: PrimaryFacts): void {
  const { promotedAt, samples } = run.state ?? {};
  if (promotedAt === undefined || holds(position, promotedAt)) return;

  const restored = { ...promotedAt, lsn: (samples?.newer ?? promotedAt.lsn) + GAP };
  const stamp = expectDefined(readStamp(instance), 'the stamp of a running copy');
  writeStamp(instance, { ...stamp, initialState: formatGtids(toState(restored)) });
  throw new ServerFault(
    'the binary log was reset, so the server needs a restart, and each replica a new copy',
  );
}
