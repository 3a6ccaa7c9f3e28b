/** The address that a primary announces to its standbys: that of its first link in the running Corosync. */
import { networkInterfaces, uptime } from 'node:os';
import { queryCorosync } from '../agents/addresses.ts';
import type { Context } from './context.ts';
import { readSideFile } from './data-folder.ts';

/** A link can change under a running server. A query in each monitor would cost more than the monitor. */
const VALID_SECONDS = 60;

/** The file travels with a cloned disk, and outlasts a change of the addresses. A standby would then stream from itself, or from nowhere. */
function readSavedAddress({ instance }: Context): string | undefined {
  const saved = readSideFile(instance, 'address')?.trim();
  const isLocal = Object.values(networkInterfaces())
    .flat()
    .some(entry => entry?.address === saved);
  return isLocal ? saved : undefined;
}

export function findOwnAddress(context: Context): string {
  const { run, node } = context;
  const last = run.state?.address;
  if (last !== undefined && uptime() < last.until) return last.host;

  // Each change makes the standbys connect again, so a silent Corosync changes nothing.
  const host = queryCorosync(node) ?? last?.host ?? readSavedAddress(context) ?? node;
  run.update({ address: { host, until: uptime() + VALID_SECONDS } });
  return host;
}
