import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { listClientServices } from '../../planning/services/service-list.ts';
import { hostTime } from '../../system/clock.ts';
import type { Session } from '../session/session.ts';

/** Completes the first operand with the id of a service. */
export async function completeService(
  session: Session,
  words: readonly string[],
): Promise<readonly string[]> {
  const cib = words.length === 1 ? await session.queryCib() : undefined;
  return cib === undefined
    ? []
    : listClientServices(readClusterStatus({ cib, ...hostTime() })).map(({ id }) => id);
}
