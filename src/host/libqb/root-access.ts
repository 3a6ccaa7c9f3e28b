/**
 * SELinux runs dlm_controld as root, but without the capability to override file permissions. The shared memory of a connection
 * belongs to hacluster, which cannot give files away. So an access control list names root. The group gets no access, because its
 * members could then send requests in the name of root.
 */
import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setAccessList } from '../service/access-list.ts';

const SHARED_MEMORY_FOLDER = '/dev/shm';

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
  const setLists = (folder: string): boolean =>
    (['access', 'default'] as const).every(kind => setAccessList(folder, kind, { mode: 0o700, root: 0o7 }));
  const folders = listConnectionFolders(clientPid);
  return folders.length > 0 && folders.every(setLists);
}
