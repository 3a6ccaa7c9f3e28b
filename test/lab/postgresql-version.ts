/** Gives the hosts the PostgreSQL of a folder of programs on this machine. */
import { execFileSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Hosts } from './hosts.ts';
import { isInRoot, POSTGRESQL_VERSION } from './hosts-root.ts';
import { CREATE_RUN_FOLDER, DATA, MAIN_CLUSTER } from './postgresql.ts';

/** Hosts with another root lack the machine's folders. The programs need their own path, because it is compiled into them. */
async function shareInstallation(hosts: Hosts, prefix: string): Promise<void> {
  const copy = join(hosts.sharedFolder, 'postgresql');
  execFileSync('cp', ['-a', `${prefix}/.`, copy]);
  chmodSync(hosts.sharedFolder, 0o755);
  await hosts.executeOnAll(`mkdir -p ${dirname(prefix)} && ln -s ${copy} ${prefix}`);
}

/** Installs it beside Debian's, without a database. Returns its major version. */
export async function addVersion(hosts: Hosts, folder: string): Promise<string> {
  if (!isInRoot(folder)) await shareInstallation(hosts, dirname(folder));

  const [version] = /\d+/.exec(execFileSync(`${folder}/postgres`, ['--version']).toString());
  await hosts.executeOnAll(
    `set -e; cd /usr/lib/postgresql; [ -e ${version} ] || { mkdir ${version}; ln -s ${folder} ${version}/bin; }`,
  );
  return version;
}

/** Puts it in the place of Debian's, and returns the data folder. Without a folder, the hosts stay as they are. */
export async function installChosenVersion(hosts: Hosts, folder: string | undefined): Promise<string> {
  if (folder === undefined) return DATA;

  const version = await addVersion(hosts, folder);
  await hosts.executeOnAll(`set -e; cd /; ${CREATE_RUN_FOLDER}; pg_dropcluster ${MAIN_CLUSTER}
    pg_createcluster ${version} main -o ssl=off -o wal_level=logical`);
  return DATA.replace(POSTGRESQL_VERSION, version);
}
