/**
 * SELinux and hardened units run programs as root, but without the capability to override file permissions. Such a program can use
 * a file of hacluster only if an access control list names root.
 */
import { libc } from '../process/libc.ts';

/** The numbers of linux/posix_acl.h and linux/posix_acl_xattr.h. */
const LIST_VERSION = 2;
const TAGS = { owner: 0x01, user: 0x02, group: 0x04, mask: 0x10, others: 0x20 } as const;

interface Permissions {
  /** The permissions for the owner, the group and others, as for `chmod`. */
  readonly mode: number;
  /** One octal digit. */
  readonly root: number;
}

/** An entry has a tag, permissions and an id, which is 0 for root. */
function encodeEntry(tag: number, permissions: number): Buffer {
  const entry = Buffer.alloc(8);
  entry.writeUInt16LE(tag, 0);
  entry.writeUInt16LE(permissions & 0o7, 2);
  return entry;
}

/** New files inherit the `default` list of their folder. Returns false if, for example, the file system has no such lists. */
export function setAccessList(
  path: string,
  kind: 'access' | 'default',
  { mode, root }: Permissions,
): boolean {
  const list = Buffer.concat([
    Buffer.from([LIST_VERSION, 0, 0, 0]),
    encodeEntry(TAGS.owner, mode >> 6),
    encodeEntry(TAGS.user, root),
    encodeEntry(TAGS.group, mode >> 3),
    encodeEntry(TAGS.mask, (mode >> 3) | root),
    encodeEntry(TAGS.others, mode),
  ]);
  return libc().lsetxattr(path, `system.posix_acl_${kind}`, list, list.length, 0) === 0;
}
