/**
 * Counts the work of a simulated cluster for the start of all resources, a failover, a rejoin and a standby:
 * `node bench/large-cluster.ts [NODES] [RESOURCES] [NAME_LENGTH]`. The processor time is that of the simulator, for all nodes together.
 */
import { LargeCluster, type Work } from '../src/sim/large-cluster.ts';

const [nodes = 32, resources = 2000, nameLength = 0] = process.argv.slice(2).map(Number);
if (!Number.isInteger(nodes) || nodes < 3 || !Number.isInteger(resources) || resources < 1) {
  console.error('usage: large-cluster.ts [NODES (3 or more)] [RESOURCES] [NAME_LENGTH]');
  process.exit(2);
}

function addProcessorTime(measure: () => Work): Work & { readonly 'processor seconds': number } {
  const start = process.cpuUsage();
  const work = measure();
  const { user, system } = process.cpuUsage(start);
  return { ...work, 'processor seconds': Math.round((user + system) / 1e4) / 100 };
}

const cluster = new LargeCluster({ nodes, nameLength });
console.log(`${nodes} nodes, ${resources} resources`);
console.table({
  start: addProcessorTime(() => cluster.measureStart(resources)),
  failover: addProcessorTime(() => cluster.measureFailover()),
  rejoin: addProcessorTime(() => cluster.measureRejoin()),
  standby: addProcessorTime(() => cluster.measureStandby()),
});
console.log(`fenced: ${cluster.fenced.join(' ')}`);
