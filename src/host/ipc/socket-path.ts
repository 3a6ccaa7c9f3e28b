import { lstatSync, openSync, unlinkSync } from 'node:fs';
import { connect, type Server } from 'node:net';
import { basename, dirname, resolve } from 'node:path';

/** Size of the kernel's buffer for the path of a Unix socket, including the final zero byte. */
const MAX_SOCKET_PATH_BYTES = 108;

/**
 * Path for binding or connecting a Unix socket. A path that is too long for the kernel is shortened to
 * `/proc/self/fd/N/NAME`, where `N` is a descriptor of its folder. The descriptor stays open.
 */
export function socketPath(path: string): string {
  const absolute = resolve(path);
  if (Buffer.byteLength(absolute) < MAX_SOCKET_PATH_BYTES) return absolute;
  return `/proc/self/fd/${openSync(dirname(absolute), 'r')}/${basename(absolute)}`;
}

/** Removes the socket file of an earlier process, which would prevent binding the socket. */
export function removeStaleSocket(path: string): void {
  if (lstatSync(path, { throwIfNoEntry: false }) !== undefined) unlinkSync(path);
}

/** Access of accounts that are neither the owner nor in the group of the socket. */
export const FOR_ALL_ACCOUNTS = { umask: 0 } as const;

/** Opens the socket of a server. Replaces that of an earlier process. */
export function listenAt(server: Server, path: string, access?: typeof FOR_ALL_ACCOUNTS): Promise<void> {
  removeStaleSocket(path);
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    const address = socketPath(path);
    // Not by `chmod`, which follows a link that has replaced the socket.
    const umask = access && process.umask(access.umask);
    server.listen(address, resolve);
    if (umask !== undefined) process.umask(umask);
  });
}

export const isListening = (path: string): Promise<boolean> =>
  new Promise(resolve => {
    const socket = connect(socketPath(path), () => {
      socket.destroy();
      resolve(true);
    });
    socket.on('error', () => resolve(false));
  });
