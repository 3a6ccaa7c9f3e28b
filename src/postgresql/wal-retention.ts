/**
 * Keeps WAL for a standby that is away, so that it needs no new copy.
 *
 * The primary raises its default `wal_keep_size` once for an absence. That limit holds without a monitor, as in maintenance.
 * A slot would keep growing there, and would take one of the slots that the backups need.
 */
import { join } from 'node:path';
import { MEGABYTE, measureDisk, RESERVE_BYTES } from '../agents/files.ts';
import type { Reading } from './cluster.ts';
import type { Context } from './context.ts';
import { log } from './log.ts';
import type { ServerFacts } from './queries.ts';
import { findUsualKeepBytes } from './settings.ts';
import { findFlushed } from './standby-choice.ts';

/** Without a change of the configuration, a node that only votes costs a monitor no run of the scheduler. */
export async function listAllowedNodes({ run, cluster }: Context): Promise<readonly string[]> {
  const epoch = await cluster.readEpoch();
  const last = run.state?.allowed;
  if (last !== undefined && last.epoch === epoch) return last.nodes;
  const cib = await cluster.readCib();
  const { listCopyNodes } = await import('../agents/succession.ts');
  const nodes = cib === undefined ? [] : listCopyNodes(cib, cluster.resource);
  run.update({ allowed: { epoch, nodes } });
  return nodes;
}

/** A standby that still catches up is among them. */
async function listAwayNodes(
  context: Context,
  { peers, absent }: Reading,
  facts: ServerFacts,
): Promise<readonly string[]> {
  const away = [...absent, ...peers.map(({ node }) => node)].filter(node => findFlushed(facts, node) < 0);
  if (away.length === 0) return [];
  const allowed = await listAllowedNodes(context);
  return away.filter(node => allowed.includes(node));
}

/** Stores the raise for the next writing of the settings, and returns its change. */
export async function adjustRetention(
  context: Context,
  reading: Reading,
  facts: ServerFacts,
): Promise<'raised' | 'lowered' | 'disk-low' | undefined> {
  const { instance, run } = context;
  const raise = run.state?.walRaiseBytes;
  const { free, size } = measureDisk(join(instance.data, 'pg_wal'));
  const store = (walRaiseBytes: number | undefined, text: string): void => {
    run.update({ walRaiseBytes });
    log(instance, `the default of wal_keep_size ${text}`);
  };
  // The kept WAL alone leaves as much room as the raise. So other files have taken half of that.
  if (raise && free < Math.max(raise / 2, RESERVE_BYTES)) {
    store(0, `is the usual one again, because only ${Math.floor(free / MEGABYTE)} MB are free`);
    return 'disk-low';
  }
  const away = await listAwayNodes(context, reading, facts);
  if (away.length === 0 && raise !== undefined) {
    store(undefined, 'is the usual one, because all standbys stream');
    return 'lowered';
  }
  if (away.length === 0 || raise !== undefined || free < RESERVE_BYTES) return undefined;
  const bytes = Math.min(free / 2, size / 4 - findUsualKeepBytes(size));
  if (bytes < MEGABYTE) return undefined;
  store(bytes, `rises by ${Math.floor(bytes / MEGABYTE)} MB for ${away.join(', ')}`);
  return 'raised';
}
