/** A server does not start with settings that exclude its slots. A standby can have other slots, so the trial there proves nothing. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterSettings } from '../core/postgresql/cluster-settings.ts';
import type { Instance } from './instance.ts';
import { unlessUnreadable } from './settings-file.ts';

export const SLOT_DEFAULTS: ClusterSettings = { max_replication_slots: '10', wal_level: 'replica' };

/** In the file of a slot, the id of its database follows a header of 16 bytes and a name of 64. Only a logical slot has one. */
const DATABASE_OFFSET = 80;

const isLogical = (folder: string): boolean =>
  Boolean(unlessUnreadable(() => readFileSync(join(folder, 'state')).readUInt32LE(DATABASE_OFFSET)));

/** Throws the reason of a refusal. It needs no running server. */
export function checkSlots({ data }: Instance, settings: ClusterSettings): void {
  const { max_replication_slots: limit, wal_level: level } = settings;
  const folder = join(data, 'pg_replslot');
  const slots = readdirSync(folder);
  if (limit !== undefined && Number(limit) < slots.length)
    throw new Error(`max_replication_slots must be at least ${slots.length}, the number of its slots`);

  if (level === undefined || /^logical$/i.test(level)) return;
  const logical = slots.filter(name => isLogical(join(folder, name)));
  if (logical.length > 0) throw new Error(`wal_level must be logical for its slots: ${logical.join(', ')}`);
  if (/^minimal$/i.test(level)) throw new Error('wal_level must be at least replica for the replication');
}
