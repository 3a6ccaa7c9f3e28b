/**
 * `pacemakerd` is started by root, opens what only root can open, and then continues as the user hacluster. Only the
 * executor stays root, because it runs the agents.
 */
import { chmodSync, chownSync, lchownSync, lstatSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { libc } from './libc.ts';
import { linuxNumbers } from './linux-numbers.ts';

const CLUSTER_USER = 'hacluster';
const CLUSTER_GROUP = 'haclient';

const FOLDER_MODE = 0o750;

export interface ClusterAccount {
  readonly uid: number;
  readonly gid: number;
}

/** The account of the cluster's files and of `pacemakerd`. Throws if it does not exist. */
export function findClusterAccount(): ClusterAccount {
  const account = libc().findAccount(CLUSTER_USER);
  if (account === undefined) {
    throw new Error(
      `the user ${CLUSTER_USER} does not exist; create it with: groupadd -r ${CLUSTER_GROUP}; useradd -r -g ${CLUSTER_GROUP} -d /var/lib/pacemaker -s /usr/sbin/nologin ${CLUSTER_USER}`,
    );
  }
  return account;
}

/** Creates the folders if they are missing, and gives them to the cluster's account. */
export function prepareFolders(folders: readonly string[], { uid, gid }: ClusterAccount): void {
  for (const folder of folders) {
    if (mkdirSync(folder, { recursive: true }) !== undefined) chmodSync(folder, FOLDER_MODE);
    if (lstatSync(folder).uid !== uid) chownSync(folder, uid, gid);
  }
}

/** Gives the files in a folder to the cluster's account. Root owns files that it has restored from a backup. */
export function takeOverFiles(folder: string, { uid, gid }: ClusterAccount): void {
  for (const name of readdirSync(folder)) {
    const file = join(folder, name);
    if (lstatSync(file).uid !== uid) lchownSync(file, uid, gid);
  }
}

/**
 * Continues as the cluster's user. Only the permissions to restart the host and to kill a hanging executor are kept. Throws
 * if others would remain.
 */
export function dropPrivileges({ gid }: ClusterAccount): void {
  const { prctl, initgroups, capget, capset } = libc();
  const { PR_SET_KEEPCAPS, _LINUX_CAPABILITY_VERSION_3, CAP_KILL, CAP_SYS_BOOT } = linuxNumbers();
  checkCall('prctl', prctl(PR_SET_KEEPCAPS, 'unsigned long', 1));
  checkCall('initgroups', initgroups(CLUSTER_USER, gid));
  process.setgid?.(gid);
  process.setuid?.(CLUSTER_USER);
  const header = Uint32Array.of(_LINUX_CAPABILITY_VERSION_3, 0);
  // Effective, permitted and inheritable capabilities 0 to 31, then 32 to 63.
  const sets = new Uint32Array(6);
  checkCall('capget', capget(header, sets));
  // In a container, root may lack some. A request for one of these would fail, and leave all others permitted.
  const kept = (sets[1] ?? 0) & ((1 << CAP_KILL) | (1 << CAP_SYS_BOOT));
  checkCall('capset', capset(header, Uint32Array.of(kept, kept, 0, 0, 0, 0)));
}

function checkCall(name: string, result: number): void {
  if (result !== 0) throw new Error(`cannot continue as the user ${CLUSTER_USER}: ${name} has failed`);
}
