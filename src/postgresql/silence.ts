/** Decides when a server hangs: it has neither answered nor refused a connection for a minute, or stalled-wal.ts has failed it. */
import { uptime } from 'node:os';
import { ClusterSilence } from '../agents/cluster-link.ts';
import type { Context } from './context.ts';
import { hasFullQueue } from './direct-query.ts';
import { ProgramTimeout } from './programs.ts';
import { QUERY_TIMEOUT_MS } from './queries.ts';
import { findPostmaster } from './server.ts';

export const HANG_SECONDS = 60;

/** A server that has recovered needs some time for its answer. */
const MIN_PATIENCE_MS = 1000;

/** Nothing unless the server hangs. */
export function describeHang({ run, instance }: Context): string | undefined {
  const { silentSince, stall } = run.state ?? {};
  const isSilent = silentSince !== undefined && uptime() > silentSince + HANG_SECONDS;
  if (!(isSilent || stall?.isFatal) || findPostmaster(instance) === undefined) return undefined;

  return `${isSilent ? 'PostgreSQL' : 'the disk of the WAL'} has not answered for ${HANG_SECONDS} s`;
}

export const isHung = (context: Context): boolean => describeHang(context) !== undefined;

/** The timeout for the query of a monitor. The last one of a silence ends with its minute. */
export function findPatienceMs({ run }: Context): number {
  const since = run.state?.silentSince;
  if (since === undefined) return QUERY_TIMEOUT_MS;

  const remainingMs = Math.ceil((since + HANG_SECONDS - uptime()) * 1000);
  return Math.min(Math.max(remainingMs, 0) + MIN_PATIENCE_MS, QUERY_TIMEOUT_MS);
}

/** The clients of a frozen server fill the queue of its socket. From then on, each connection fails at once. */
async function isSilence({ instance }: Context, error: unknown): Promise<boolean> {
  if (error instanceof ProgramTimeout) return true;

  const postmaster = findPostmaster(instance);
  return postmaster !== undefined && hasFullQueue({ host: postmaster.socketFolder, port: postmaster.port });
}

/** Runs after an error of the work that began at the uptime `begin`. Returns whether the server was silent. */
export async function recordSilence(context: Context, error: unknown, begin: number): Promise<boolean> {
  const { run } = context;
  // The server was not queried. A host that is overloaded by its hung server must not begin the minute again and again.
  if (error instanceof ClusterSilence) return false;

  const isSilent = await isSilence(context, error);
  run.update({ silentSince: isSilent ? (run.state?.silentSince ?? begin) : undefined });
  return isSilent;
}
