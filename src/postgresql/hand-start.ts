/**
 * In maintenance, a person may restart the primary by hand, and so without the settings of the agent. Its commits must still wait for
 * the standby: the record promises that, and no monitor could change it. So postgresql.conf includes a pointer to those settings.
 *
 * The settings are under /run, and end with the next stop or boot. The pointer is in a folder that the backup tools leave empty, so a
 * restored server waits for no standby.
 */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Context } from './context.ts';
import { readText, writeDurably } from './files.ts';
import type { Instance } from './instance.ts';
import { formatSettings } from './settings-file.ts';

const POINTER = 'pg_stat_tmp/pacemaker.conf';
const SETTINGS = 'hand-start.conf';

/** As the first line, so that the administrator's `listen_addresses` wins. */
export function includePointer({ configuration, data }: Instance): void {
  const path = join(configuration, 'postgresql.conf');
  const text = readText(path, 'latin1');
  // A backup has a postgresql.conf in the data folder, and can be restored beside the primary.
  const line = Buffer.from(
    formatSettings({ include_if_exists: configuration === data ? POINTER : join(data, POINTER) }),
  );
  if (text === undefined || text.includes(line.toString('latin1'))) return;
  writeDurably(
    realpathSync(path),
    Buffer.concat([line, Buffer.from(text, 'latin1')]),
    statSync(path).mode & 0o777,
  );
}

/** On the primary. `standbyNames` is empty if its commits wait for no standby. */
export function prepareHandStart({ instance, run }: Context, standbyNames: string): void {
  const settings = { listen_addresses: '*', wal_log_hints: 'on', synchronous_standby_names: standbyNames };
  run.write(SETTINGS, standbyNames === '' ? '' : formatSettings(settings));
  const path = join(instance.data, POINTER);
  const text = formatSettings({ include_if_exists: join(run.path, SETTINGS) });
  if (existsSync(dirname(path)) && readText(path) !== text) writeDurably(path, text);
}
