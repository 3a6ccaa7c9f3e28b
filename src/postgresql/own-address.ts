/** The address that a primary announces to its standbys: that of its first link in the running Corosync. */
import { spawnSync } from 'node:child_process';
import { networkInterfaces, uptime } from 'node:os';
import { runAsRoot } from '../agents/account.ts';
import type { Context } from './context.ts';
import { readSideFile } from './data-folder.ts';

/** A link can change under a running server. A query in each monitor would cost more than the monitor. */
const VALID_SECONDS = 60;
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

function queryCorosync(node: string): string | undefined {
  const entry = readOwnEntry();
  // A node on the local bus can run beside the Corosync of another cluster.
  if (entry === undefined || (entry.name ?? node).toLowerCase() !== node.toLowerCase()) return undefined;

  // Without a link 0, the set-up has admitted the addresses of the node's name.
  return entry.address ?? node;
}

/** The file travels with a cloned disk, and outlasts a change of the addresses. A standby would then stream from itself, or from nowhere. */
function readSavedAddress({ instance }: Context): string | undefined {
  const saved = readSideFile(instance, 'address')?.trim();
  const isLocal = Object.values(networkInterfaces())
    .flat()
    .some(entry => entry?.address === saved);
  return isLocal ? saved : undefined;
}

export function findOwnAddress(context: Context): string {
  const { run, node } = context;
  const last = run.state?.address;
  if (last !== undefined && uptime() < last.until) return last.host;

  // Each change makes the standbys connect again, so a silent Corosync changes nothing.
  const host = queryCorosync(node) ?? last?.host ?? readSavedAddress(context) ?? node;
  run.update({ address: { host, until: uptime() + VALID_SECONDS } });
  return host;
}
