/**
 * Measures writes to the CIB of a running cluster, each client over one connection: rate and time until the reply. Each
 * write changes one cluster option. Run it on a node of a test cluster.
 *
 *   node bench/writes.ts [--clients 1,8] [--seconds 5]
 */
import { parseArgs } from 'node:util';
import type { Connection } from '../src/client/connection.ts';
import { connectToCluster } from '../src/client/open.ts';
import { element } from '../src/core/xml/element.ts';

async function connect(): Promise<Connection> {
  const opened = await connectToCluster({ environment: process.env, name: 'bench' });
  if (!opened.ok) throw new Error(`cannot connect to the cluster: ${opened.error}`);
  return opened.connection;
}

async function write(connection: Connection, id: string, value: number): Promise<void> {
  const option = element('nvpair', { id, name: id, value });
  const reply = await connection.request({
    kind: 'cib',
    operation: 'modify',
    section: 'crm_config',
    allowCreate: true,
    input: element('cluster_property_set', { id: 'bench' }, [option]),
  });
  if (!reply.ok) throw new Error(`the write was refused: ${reply.refusal} ${reply.message ?? ''}`);
}

async function measure(clients: number, seconds: number): Promise<void> {
  const connections = await Promise.all(Array.from({ length: clients }, connect));
  const times: number[] = [];
  const start = performance.now();
  const end = start + seconds * 1000;
  await Promise.all(
    connections.map(async (connection, index) => {
      for (let before = performance.now(); before < end;) {
        await write(connection, `bench-${index}`, before);
        const after = performance.now();
        times.push(after - before);
        before = after;
      }
    }),
  );
  const elapsed = performance.now() - start;
  for (const connection of connections) connection.close();
  times.sort((left, right) => left - right);
  const at = (share: number): string => (times[Math.floor(share * (times.length - 1))] ?? 0).toFixed(1);
  console.log(
    `${clients} clients: ${((1000 * times.length) / elapsed).toFixed(1)} writes per second; median ${at(0.5)} ms, 95% ${at(0.95)} ms`,
  );
}

const { values } = parseArgs({
  options: {
    clients: { type: 'string', default: '1,8' },
    seconds: { type: 'string', default: '5' },
  },
});
for (const clients of values.clients.split(',')) await measure(Number(clients), Number(values.seconds));
