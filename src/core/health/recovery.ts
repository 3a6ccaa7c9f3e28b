/** Whether an unstable service keeps failing, or runs again and only has to pass its probation. */

import type { Probation } from '../cib/service-notes.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { isWorkingCopy } from './copies.ts';
import { findProbationMs, indexUnstable, listCopiesOn } from './probations.ts';
import { listCheckedCopies } from './serving.ts';

/** Times are milliseconds since 1970. */
export interface Recovery {
  readonly lastFailure: number;
  /** Absent while the service keeps failing. */
  readonly run: Run | undefined;
}

interface Run {
  readonly since: number;
  readonly stableAt: number;
}

/** A program that ends after each start counts as started until its next monitor. So a URL check, if there is one, must have succeeded. */
function findRun(status: ClusterStatus, probation: Probation): Run | undefined {
  const copy = listCopiesOn(status, probation).find(isWorkingCopy);
  if (copy === undefined || probation.until === 0) return undefined;

  const note = listCheckedCopies(status).find(({ resource }) => resource === copy.resource)?.note;
  if (note !== undefined && note.state !== 'serves') return undefined;
  return { since: probation.until - findProbationMs(copy.resource), stableAt: probation.until };
}

const compareRuns = (left: Run, right: Run): number => left.stableAt - right.stableAt;

/** `ids` are top-level resources. Absent if the DC has noted no time for their failures. */
export function judgeRecovery(status: ClusterStatus, ids: readonly string[]): Recovery | undefined {
  const probations = ids.flatMap(id => indexUnstable(status).get(id) ?? []);
  const lastFailure = Math.max(0, ...probations.map(({ at }) => at));
  if (lastFailure === 0) return undefined;

  // Each primitive needs one stable copy. A replica cannot stand in for a primary, whose note has no node.
  const parts = [...Map.groupBy(probations, ({ resource }) => resource).values()];
  const runs = parts.flatMap(own => {
    const { single, instances = [] } = Object.groupBy(own, ({ node }) =>
      node === '' ? 'single' : 'instances',
    );
    const running = (single ?? instances).flatMap(probation => findRun(status, probation) ?? []);
    return running.sort(compareRuns).slice(0, 1);
  });
  return { lastFailure, run: runs.length === parts.length ? runs.sort(compareRuns).at(-1) : undefined };
}
