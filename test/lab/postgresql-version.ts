/** Puts the PostgreSQL of a folder of programs in the place of Debian's. */
import { execFileSync } from 'node:child_process';
import type { Hosts } from './hosts.ts';
import { CREATE_RUN_FOLDER, DATA } from './postgresql.ts';

/** Returns the data folder. Without a folder, the hosts stay as they are. */
export async function installChosenVersion(hosts: Hosts, folder: string | undefined): Promise<string> {
  if (folder === undefined) return DATA;

  const [version] = /\d+/.exec(execFileSync(`${folder}/postgres`, ['--version']).toString());
  await hosts.executeOnAll(`set -e; cd /usr/lib/postgresql; ${CREATE_RUN_FOLDER}; pg_dropcluster 15 main
    [ -e ${version} ] || { mkdir ${version}; ln -s ${folder} ${version}/bin; }
    pg_createcluster ${version} main -o ssl=off -o wal_level=logical`);
  return DATA.replace('15', version);
}
