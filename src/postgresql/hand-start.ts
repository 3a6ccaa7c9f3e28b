/**
 * In maintenance, a person may restart a server by hand, also after a reboot, and so without the settings of the agent. Commits must still
 * wait for the standby: the record promises that, and no monitor could change it. So postgresql.conf includes a file with the role.
 *
 * That file is in a folder that the backup tools leave empty, so a restored server has no role. A stop by the agent deletes it.
 */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { deleteDurably, readText, writeDurably } from './files.ts';
import type { Instance } from './instance.ts';
import { formatSettings } from './settings-file.ts';

const ROLE_FILE = 'pg_stat_tmp/pacemaker.conf';

/** As the first line, so that the administrator's `listen_addresses` wins. */
export function includeRoleFile({ configuration, data }: Instance): void {
  const path = join(configuration, 'postgresql.conf');
  const text = readText(path, 'latin1');
  // A backup has a postgresql.conf in the data folder, and can be restored beside the primary.
  const line = Buffer.from(
    formatSettings({ include_if_exists: configuration === data ? ROLE_FILE : join(data, ROLE_FILE) }),
  );
  if (text === undefined || text.includes(line.toString('latin1'))) return;
  writeDurably(
    realpathSync(path),
    Buffer.concat([line, Buffer.from(text, 'latin1')]),
    statSync(path).mode & 0o777,
  );
}

type Role = { readonly synchronous_standby_names: string } | { readonly primary_conninfo: string };

export function saveRole({ data }: Instance, role: Role): void {
  const path = join(data, ROLE_FILE);
  // The standby must reach the primary. A standby that a person starts can become a second writer, so it gets no further address.
  const access = 'synchronous_standby_names' in role &&
    role.synchronous_standby_names !== '' && { listen_addresses: '*' };
  const text = formatSettings({ ...access, wal_log_hints: 'on', ...role });
  if (existsSync(dirname(path)) && readText(path) !== text) writeDurably(path, text);
}

export function deleteRole({ data }: Instance): void {
  if (existsSync(join(data, ROLE_FILE))) deleteDurably(join(data, ROLE_FILE));
}
