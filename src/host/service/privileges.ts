/**
 * `pacemakerd` is started by root, opens the files and connections that only root can open, and then continues as the user hacluster. Only the
 * executor stays root, because it runs the agents.
 */

import {
  closeSync,
  constants,
  existsSync,
  fchmodSync,
  fchownSync,
  fstatSync,
  lchownSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
} from 'node:fs';
import { join } from 'node:path';
import { CLUSTER_GROUP } from '../../core/cib/access/permissions.ts';
import { hasTrustedOwner } from '../../system/private-file.ts';
import { CLUSTER_USER, readClusterGroupIds } from '../ipc/accounts.ts';
import { libc } from '../process/libc.ts';
import { linuxNumbers } from '../process/linux-numbers.ts';
import { setAccessList } from './access-list.ts';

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

/**
 * Creates the folder if it is missing, and gives it to the cluster's account. Other accounts lose the permission to write, which
 * Pacemaker's packages give to haclient: root uses the names in the folder. `withFiles`: root owns files that it has restored.
 * `admitsRoot`: root can enter the folder even without its capabilities.
 */
export function prepareFolder(
  path: string,
  { uid, gid }: ClusterAccount,
  { withFiles = false, admitsRoot = false } = {},
): void {
  const isNew = !existsSync(path) && mkdirSync(path, { recursive: true }) !== undefined;
  const entry = lstatSync(path);
  const noLink = entry.isSymbolicLink() && hasTrustedOwner(entry) ? 0 : constants.O_NOFOLLOW;
  if (entry.isSymbolicLink() && noLink !== 0) throw new Error('it is a link that root does not own');
  const folder = openSync(path, constants.O_DIRECTORY | noLink);
  try {
    const status = fstatSync(folder);
    if (status.uid !== uid) fchownSync(folder, uid, gid);
    if (isNew || (status.mode & 0o022) !== 0) fchmodSync(folder, isNew ? FOLDER_MODE : status.mode & 0o7755);
    // By the descriptor, because the name can have become a link.
    const opened = `/proc/self/fd/${folder}`;
    if (admitsRoot) setAccessList(`${opened}/.`, 'access', { mode: fstatSync(folder).mode, root: 0o5 });
    for (const file of withFiles ? readdirSync(opened).map(name => join(opened, name)) : [])
      if (lstatSync(file).uid !== uid) lchownSync(file, uid, gid);
  } finally {
    closeSync(folder);
  }
}

/**
 * Continues as the cluster's user. Only the permissions to restart the host and to kill a hanging executor are kept. Throws
 * if others would remain.
 */
export async function dropPrivileges({ uid, gid }: ClusterAccount): Promise<void> {
  process.setgroups?.(await readClusterGroupIds(gid));
  const { prctl, capget, capset } = libc();
  const { PR_SET_KEEPCAPS, _LINUX_CAPABILITY_VERSION_3, CAP_KILL, CAP_SYS_BOOT } = linuxNumbers();
  checkCall('prctl', prctl(PR_SET_KEEPCAPS, 'unsigned long', 1));
  process.setgid?.(gid);
  process.setuid?.(uid);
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
