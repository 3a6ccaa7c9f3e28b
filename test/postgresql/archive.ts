/** A WAL archive in a folder of the site. Its command never overwrites a file. */
import { chmodSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Host, insert, type Site } from './site.ts';

export const locateArchive = ({ folder }: Site, name = ''): string => join(folder, 'archive', name);

export const setArchive = (site: Site, state: 'works' | 'fails' | 'hangs'): void =>
  writeFileSync(join(site.folder, 'archive-state'), state, { mode: 0o644 });

export function addArchive(site: Site, mode = 'on'): void {
  const archive = locateArchive(site);
  mkdirSync(archive);
  chmodSync(archive, 0o777);
  setArchive(site, 'works');
  const reach = `while grep -q hangs ${archive}-state; do sleep 1; done; grep -q works ${archive}-state`;
  const store = `cp %p ${archive}/.$$ && ln ${archive}/.$$ ${archive}/%f && rm ${archive}/.$$`;
  site.settings = `archive_mode = ${mode}
archive_command = '${reach} && { ${store} || cmp %p ${archive}/%f; }'
restore_command = '${reach} && cp ${archive}/%f %p'`;
}

/** Returns the name of the complete WAL file with the row. */
export function fillSegment(host: Host, id: number): string {
  insert(host, id);
  return host.sql('SELECT pg_walfile_name(pg_switch_wal() - 1)');
}

export const awaitArchived = (site: Site, name: string): Promise<void> =>
  site.monitorUntil(() => existsSync(locateArchive(site, name)));

export const makeBackup = (host: Host): string =>
  host.shell(`pg_basebackup ${host.address} -N -c fast -D backup`);

/** Only the files, as a backup tool restores them. */
export const restoreBackup = (host: Host, settings = ''): string =>
  host.shell(
    `rm -r data; cp -a backup data; touch data/recovery.signal; echo "${settings}" >>data/postgresql.auto.conf`,
  );

/** Leaves the server running. */
export function recoverByHand(host: Host): void {
  host.control('start');
  host.shell(
    `until psql ${host.address} -Atc 'SELECT pg_is_in_recovery()' postgres >answer || exit; grep -q f answer; do sleep 0.2; done`,
  );
}
