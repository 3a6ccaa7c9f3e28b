/**
 * Notices that the data have run as a plain MariaDB since the agent stopped them, as between a removal and its undo. Such a server writes
 * no binary log. The other copies would look equal, and the next failover would lose all its changes.
 */
import { hash } from 'node:crypto';
import { closeSync, existsSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { deleteDurably } from '../../../agents/files.ts';
import { STAMP_FILE } from '../../../core/mariadb/files.ts';
import { BINARY_LOG } from '../../../core/mariadb/server-options.ts';
import { readStamp, writeStamp } from '../data-folder.ts';
import type { Instance } from '../instance.ts';
import { readConfiguredOptions } from '../programs.ts';
import { log } from './log.ts';

/** The header of the redo log, with its two checkpoints. */
const HEADER_BYTES = 12_288;

function digestCheckpoints({ data }: Instance): string | undefined {
  const path = join(data, 'ib_logfile0');
  if (!existsSync(path)) return undefined;

  const header = Buffer.alloc(HEADER_BYTES);
  const descriptor = openSync(path, 'r');
  try {
    readSync(descriptor, header);
  } finally {
    closeSync(descriptor);
  }
  return hash('sha256', header);
}

/** The server that the agent has started must have ended. */
export function rememberStop(instance: Instance): void {
  const stamp = readStamp(instance);
  if (stamp !== undefined && stamp.checkpoints === undefined)
    writeStamp(instance, { ...stamp, checkpoints: digestCheckpoints(instance) });
}

/** Makes such data foreign, so that a person decides. */
export function noticePlainRun(instance: Instance): void {
  const checkpoints = readStamp(instance)?.checkpoints;
  if (checkpoints === undefined || checkpoints === digestCheckpoints(instance)) return;

  // With the file of the set-up, that start was read-only.
  if (readConfiguredOptions(instance).log_bin === BINARY_LOG) return;

  log(instance, 'the data have run without the options of the cluster, so they are no longer a copy');
  deleteDurably(join(instance.data, STAMP_FILE));
}
