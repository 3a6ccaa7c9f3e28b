/**
 * Identifies the account at the other end of a Unix socket. Node.js has no function for this, so libc is called
 * through `koffi`, which is loaded with the first connection because loading it takes a while.
 */
import type { Socket } from 'node:net';
import type { default as Koffi } from 'koffi';
import { assert } from '../../core/base/assert.ts';
import type { ClientIdentity } from '../../core/messages/client.ts';
import { linuxNumbers } from '../service/linux-numbers.ts';

const CREDENTIAL_BYTES = 12;
const USUAL_GROUP_COUNT = 256;

export interface Credentials {
  readonly pid: number;
  readonly uid: number;
  readonly gid: number;
}

interface Libc {
  readonly getsockopt: (fd: number, level: number, option: number, value: Buffer, length: number[]) => number;
  readonly userOf: (uid: number) => string | undefined;
  readonly groupsOf: (user: string, gid: number) => readonly string[];
}

let libc: Promise<Libc> | undefined;

async function loadLibc(): Promise<Libc> {
  const { default: koffi } = await import('koffi');
  const library = koffi.load('libc.so.6');
  return {
    getsockopt: library.func('int getsockopt(int, int, int, void *, _Inout_ uint32_t *)'),
    ...loadAccountFunctions(koffi, library),
  };
}

function loadAccountFunctions(
  koffi: typeof Koffi,
  library: ReturnType<typeof Koffi.load>,
): Pick<Libc, 'userOf' | 'groupsOf'> {
  // `struct passwd` and `struct group` both start with the name. The other fields are not needed.
  const record = koffi.struct({ name: 'str' });
  const getpwuid = library.func('getpwuid', koffi.pointer(record), ['uint32_t']);
  const getgrgid = library.func('getgrgid', koffi.pointer(record), ['uint32_t']);
  const getgrouplist = library.func('int getgrouplist(const char *, uint32_t, void *, _Inout_ int *)');
  const readName = (pointer: unknown): string | undefined =>
    pointer === null ? undefined : koffi.decode(pointer, record).name;
  return {
    userOf: uid => readName(getpwuid(uid)),
    groupsOf: (user, gid) => {
      let ids = new Uint32Array(USUAL_GROUP_COUNT);
      const count: [number] = [ids.length];
      // The call fails if the user has more groups, and sets their number. A missing group can be one that an ACL restricts.
      while (getgrouplist(user, gid, ids, count) < 0 && count[0] > ids.length)
        ids = new Uint32Array(count[0]);
      return [...ids.subarray(0, count[0])].flatMap(id => readName(getgrgid(id)) ?? []);
    },
  };
}

/** `daemons`: this process's account, root and hacluster. `clients`: also members of the group haclient. */
export type AllowedPeers = 'clients' | 'daemons';

/** Returns the account at the other end of the socket, or `undefined` if it has no permission to connect. */
export async function authenticate(
  socket: Socket,
  allowedPeers: AllowedPeers,
): Promise<ClientIdentity | undefined> {
  libc ??= loadLibc();
  const functions = await libc;
  if (socket.destroyed) return undefined;
  return identify(readCredentials(socket, functions.getsockopt), allowedPeers, functions);
}

/** Like `authenticate`, for a library that reads the credentials itself and cannot wait. */
export async function loadAuthenticator(
  allowedPeers: AllowedPeers,
): Promise<(credentials: Credentials) => ClientIdentity | undefined> {
  libc ??= loadLibc();
  const functions = await libc;
  return credentials => identify(credentials, allowedPeers, functions);
}

function identify(
  { pid, uid, gid }: Credentials,
  allowedPeers: AllowedPeers,
  { userOf, groupsOf }: Libc,
): ClientIdentity | undefined {
  // No ACL applies to root. Agents run as root, and must not wait for a directory service that the cluster may be starting.
  if (uid === 0) return { user: 'root', groups: [], pid };
  const user = userOf(uid) ?? String(uid);
  const groups = groupsOf(user, gid);
  const isDaemon = uid === process.getuid?.() || user === 'hacluster';
  return isDaemon || (allowedPeers === 'clients' && groups.includes('haclient'))
    ? { user, groups, pid }
    : undefined;
}

/** The names of a user's groups. `mainGroup` is the id of one of them. */
export async function readGroups(user: string, mainGroup: number): Promise<readonly string[]> {
  libc ??= loadLibc();
  return (await libc).groupsOf(user, mainGroup);
}

/** Kills the process at the other end of a socket. Does nothing if it has ended, or if its id is unknown. */
export function killProcess(pid: number | undefined): void {
  if (pid === undefined || pid <= 1) return;
  try {
    process.kill(pid, 'SIGKILL');
  } catch {}
}

function readCredentials(socket: Socket, getsockopt: Libc['getsockopt']): Credentials {
  const fd = fileDescriptorOf(socket);
  const value = Buffer.alloc(CREDENTIAL_BYTES);
  const length = [CREDENTIAL_BYTES];
  const { SOL_SOCKET, SO_PEERCRED } = linuxNumbers();
  const failed = getsockopt(fd, SOL_SOCKET, SO_PEERCRED, value, length);
  // The rest of a shorter result would be zero, which is root.
  assert(failed === 0 && length[0] === CREDENTIAL_BYTES, 'getsockopt(SO_PEERCRED) returns the credentials');
  return { pid: value.readInt32LE(0), uid: value.readUInt32LE(4), gid: value.readUInt32LE(8) };
}

/** Node.js has no public function for the descriptor of a socket, so this reads an internal field. */
export function fileDescriptorOf(socket: Socket): number {
  const { _handle: handle } = socket as unknown as { readonly _handle?: { readonly fd?: number } };
  assert(handle?.fd !== undefined && handle.fd >= 0, 'a connected socket has a descriptor');
  return handle.fd;
}

/** The account of this process, named like that of a peer. */
export async function readOwnUser(): Promise<string> {
  libc ??= loadLibc();
  const uid = process.getuid?.() ?? 0;
  return (await libc).userOf(uid) ?? String(uid);
}
