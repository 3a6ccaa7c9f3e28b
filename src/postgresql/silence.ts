/** Decides when a server hangs: it has neither answered nor refused a connection for a minute. */
import { uptime } from 'node:os';
import { ClusterSilence } from './cluster.ts';
import type { Context } from './context.ts';
import { hasFullQueue } from './direct-query.ts';
import { ProgramTimeout } from './programs.ts';
import { findPostmaster } from './server.ts';

const HANG_SECONDS = 60;

export const HANG_REASON = `PostgreSQL has not answered for ${HANG_SECONDS} s`;

export function isHung({ run, instance }: Context): boolean {
  const since = run.state?.silentSince;
  return since !== undefined && uptime() > since + HANG_SECONDS && findPostmaster(instance) !== undefined;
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
