/**
 * SELinux runs dlm_controld as root, but without the capability to override file permissions. The shared memory of a connection
 * belongs to hacluster, which cannot give files away. So an access control list names root. The group gets no access, because its
 * members could then send requests in the name of root.
 */
import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { libqb } from './library.ts';

const SHARED_MEMORY_FOLDER = '/dev/shm';

/** The numbers of linux/posix_acl.h and linux/posix_acl_xattr.h. */
const LIST_VERSION = 2;
const TAGS = { owner: 0x01, user: 0x02, group: 0x04, mask: 0x10, others: 0x20 } as const;
const ALL_PERMISSIONS = 0o7;

/** An entry has a tag, permissions and an id, which is 0 for root. */
function encodeAccessList(): Buffer {
  const entries = Object.values(TAGS).map(tag => {
    const entry = Buffer.alloc(8);
    entry.writeUInt16LE(tag, 0);
    entry.writeUInt16LE(tag === TAGS.group || tag === TAGS.others ? 0 : ALL_PERMISSIONS, 2);
    return entry;
  });
  return Buffer.concat([Buffer.from([LIST_VERSION, 0, 0, 0]), ...entries]);
}

/** libqb does not reveal the folder of a connection, but its name starts with the ids of both processes. */
function listConnectionFolders(clientPid: number): readonly string[] {
  try {
    return readdirSync(SHARED_MEMORY_FOLDER)
      .filter(name => name.startsWith(`qb-${process.pid}-${clientPid}-`))
      .map(name => join(SHARED_MEMORY_FOLDER, name))
      .filter(path => lstatSync(path, { throwIfNoEntry: false })?.uid === process.getuid?.());
  } catch {
    return [];
  }
}

/**
 * Call it after libqb has created the folder of a connection, and before it creates the files. If it succeeds, the group bits in
 * the mode of these files count for root instead of the group.
 */
export function shareWithRoot(clientPid: number): boolean {
  const list = encodeAccessList();
  const setLists = (folder: string): boolean =>
    ['access', 'default'].every(
      kind => libqb().setFileAttribute(folder, `system.posix_acl_${kind}`, list, list.length, 0) === 0,
    );
  const folders = listConnectionFolders(clientPid);
  return folders.length > 0 && folders.every(setLists);
}
