/** The addresses by which the copies of a store reach each other. */
import { spawnSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { runAsRoot } from './account.ts';

const COROSYNC_TIMEOUT_MS = 2000;

const OWN_ID = 'runtime.votequorum.this_node_id';

interface Entry {
  readonly name: string | undefined;
  /** The address of link 0. It can be a name. */
  readonly address: string | undefined;
}

/** The entry of this host in the node list. Nothing if Corosync does not run or answer. */
export function readOwnEntry(): Entry | undefined {
  const { stdout } = runAsRoot(() =>
    spawnSync('corosync-cmapctl', ['nodelist.', OWN_ID], {
      encoding: 'utf8',
      timeout: COROSYNC_TIMEOUT_MS,
      killSignal: 'SIGKILL',
    }),
  );
  const lines = (stdout ?? '').matchAll(/^(\S+) \(\w+\) = (.*)/gm);
  const values = new Map([...lines].map(([, key = '', value = '']) => [key, value]));

  // After a reload, the position can be that of another node. But an entry need not have an id.
  const idKey = [...values.keys()].find(
    key => key.endsWith('.nodeid') && values.get(key) === values.get(OWN_ID),
  );
  const position = idKey?.split('.')[2] ?? values.get('nodelist.local_node_pos');
  if (position === undefined) return undefined;

  const prefix = `nodelist.node.${position}`;
  return { name: values.get(`${prefix}.name`), address: values.get(`${prefix}.ring0_addr`) };
}

/** The address of the first link of this node. */
export function queryCorosync(node: string): string | undefined {
  const entry = readOwnEntry();
  // A node on the local bus can run beside the Corosync of another cluster.
  if (entry === undefined || (entry.name ?? node).toLowerCase() !== node.toLowerCase()) return undefined;

  // Without a link 0, the set-up has admitted the addresses of the node's name.
  return entry.address ?? node;
}

/** The addresses from which this host connects to a peer. A name in pg_hba.conf would need a reverse lookup that returns just that name. */
export async function listSourceAddresses(peer: string): Promise<readonly string[]> {
  const sources: string[] = [];
  for (const { address, family } of await lookup(peer, { all: true })) {
    // The kernel chooses the route, and sends nothing.
    const socket = createSocket(family === 6 ? 'udp6' : 'udp4');
    socket.connect(1, address);
    const hasRoute = await once(socket, 'connect').catch(() => false);
    if (hasRoute) sources.push(socket.address().address.replace(/%.*/, ''));
    socket.close();
  }
  if (sources.length === 0) throw new Error(`there is no route to ${peer}`);
  return sources;
}
