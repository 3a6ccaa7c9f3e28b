/** The tasks by which a planned move is seen from outside: one node lists the ports of a service, and another one connects to them. */

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { connect, isIP } from 'node:net';
import { promisify } from 'node:util';
import { describeError } from '../../core/base/failure.ts';
import {
  type NodeTask,
  refuseTask,
  TASK_TIMEOUTS_MS,
  type TaskAnswer,
} from '../../core/messages/node-tasks.ts';

/** `ss` prints each worker that shares a socket. */
const MAX_OUTPUT_BYTES = 16 * 1024 * 1024;

/** Returns the TCP ports on which these processes listen, at any address. Never rejects. */
export async function listPorts(
  processes: Promise<readonly { readonly pid: number }[]>,
): Promise<TaskAnswer> {
  const words = ['--listening', '--tcp', '--numeric', '--processes', '--no-header'];
  const limits = { timeout: TASK_TIMEOUTS_MS['list-ports'].host, maxBuffer: MAX_OUTPUT_BYTES };
  try {
    const [members, { stdout }] = await Promise.all([processes, promisify(execFile)('ss', words, limits)]);
    return { kind: 'ports', ports: selectPorts(stdout, new Set(members.map(({ pid }) => pid))) };
  } catch (error) {
    return refuseTask('failed', describeError(error));
  }
}

/**
 * Reads lines such as `LISTEN 0 511 [::]:80 [::]:* users:(("nginx",pid=12,fd=6))`. A socket without a process belongs to the
 * kernel, which serves NFS and iSCSI for their resources. So it counts for each resource.
 */
export function selectPorts(sockets: string, pids: ReadonlySet<number>): readonly number[] {
  const ports = sockets.split('\n').flatMap(line => {
    const port = /:(\d+)\s/.exec(line)?.[1];
    const owners = [...line.matchAll(/,pid=(\d+),/g)].map(([, pid]) => Number(pid));
    const isOfResource = owners.length === 0 || owners.some(pid => pids.has(pid));
    return port !== undefined && isOfResource ? Number(port) : [];
  });
  return [...new Set(ports)].sort((left, right) => left - right);
}

/** Returns the ports that accept a connection. No data are sent. Never rejects. */
export async function connectToPorts({
  address,
  ports,
}: NodeTask & { kind: 'connect' }): Promise<TaskAnswer> {
  // A name would need the name service, which can hang.
  if (isIP(address) === 0) return refuseTask('unsupported', `${address} is no IP address`);

  const accepted = await Promise.all(ports.map(port => isAccepted(address, port).catch(() => false)));
  return { kind: 'ports', ports: ports.filter((_, i) => accepted[i]) };
}

async function isAccepted(host: string, port: number): Promise<boolean> {
  const socket = connect({ host, port });
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(TASK_TIMEOUTS_MS.connect.host) });
    return true;
  } finally {
    socket.destroy();
  }
}
