/** The network of the lab does not reach this machine. So a browser uses a tunnel, as an administrator does with `ssh -L`. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import type { TestContext } from 'node:test';
import type { Hosts } from './hosts.ts';

/** Returns a port on this machine's loopback, which leads to `port` on that of `host`. */
export async function openTunnel(
  context: TestContext,
  hosts: Hosts,
  host: string,
  port: number,
): Promise<number> {
  const path = join(hosts.sharedFolder, `tunnel-${host}-${port}`);
  await hosts.execute(
    host,
    `systemd-run --socket-property=ListenStream=${path} /usr/lib/systemd/systemd-socket-proxyd 127.0.0.1:${port}`,
  );

  // The browser sees the end of a connection, so an error needs no further handling.
  const server = createServer(socket => pipeline(socket, connect(path), socket, () => undefined));
  context.after(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}
