/**
 * In maintenance, a person may restart a server by hand, also after a reboot, and so without the settings of the agent. Commits must still
 * wait for the standby: the record promises that, and no monitor could change it. So postgresql.conf includes a file with the role.
 *
 * That file is in a folder that the backup tools leave empty, so a restored server has no role. A stop by the agent deletes it.
 */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { deleteDurably, prependDurably, readText, writeDurably } from '../agents/files.ts';
import type { Instance } from './instance.ts';
import { formatSettings, readSettingsFile } from './settings-file.ts';

const ROLE_FILE = 'pg_stat_tmp/pacemaker.conf';

export const isRoleFile = (path: string): boolean => path.endsWith(`/${ROLE_FILE}`);

/** A tool that writes postgresql.conf from a template drops the line. */
export function lacksRoleInclude({ configuration, data }: Instance): boolean {
  const path = join(configuration, 'postgresql.conf');
  const included = new Set<string>();
  readSettingsFile(path, included);
  return existsSync(path) && !included.has(join(data, ROLE_FILE));
}

/** As the first line, so that the administrator's `listen_addresses` wins. */
export function includeRoleFile(instance: Instance): void {
  if (!lacksRoleInclude(instance)) return;
  const { configuration, data } = instance;
  // A backup has a postgresql.conf in the data folder, and can be restored beside the primary.
  const target = configuration === data ? ROLE_FILE : join(data, ROLE_FILE);
  prependDurably(join(configuration, 'postgresql.conf'), formatSettings({ include_if_exists: target }));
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
