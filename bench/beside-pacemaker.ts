/**
 * Compares this project with Debian's Pacemaker on lab hosts. The two are measured in turn, each time on new hosts, because
 * the load of the machine changes. Prints the median of each figure.
 *
 *   npm run compare -- [--hosts 3] [--resources 100] [--rounds 1] [--only pacemaker|pacemaker-ts]
 */
import { parseArgs } from 'node:util';
import { findObstacle, Hosts } from '../test/lab/hosts.ts';
import { buildPresentPackage } from '../test/lab/lab-test.ts';
import { type Figures, LabWorkload } from './lab-workload.ts';
import { median } from './median.ts';

const MANAGERS = ['pacemaker', 'pacemaker-ts'];

const { values } = parseArgs({
  options: {
    hosts: { type: 'string', default: '3' },
    resources: { type: 'string', default: '100' },
    rounds: { type: 'string', default: '1' },
    only: { type: 'string' },
  },
});

function readCount(name: 'hosts' | 'resources' | 'rounds', minimum: number): number {
  const count = Number(values[name]);
  if (!Number.isInteger(count) || count < minimum) throw new Error(`--${name} must be at least ${minimum}`);
  return count;
}

const hostCount = readCount('hosts', 3);
const resourceCount = readCount('resources', hostCount);
const rounds = readCount('rounds', 1);
const managers = MANAGERS.filter(name => name === (values.only ?? name));
if (managers.length === 0) throw new Error(`--only must be ${MANAGERS.join(' or ')}`);
const obstacle = findObstacle();
if (obstacle !== undefined) throw new Error(obstacle);

async function measure(manager: string): Promise<Figures> {
  console.error(`measuring ${manager}, which takes some minutes`);
  const hosts = await Hosts.start(hostCount);
  try {
    if (manager === 'pacemaker-ts') await hosts.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}`);
    else if (!(await hosts.succeeds('node1', 'test -x /usr/lib/pacemaker/pacemaker-controld')))
      throw new Error("Debian's package pacemaker is not installed: add --only pacemaker-ts");
    return await new LabWorkload(hosts, resourceCount).run();
  } finally {
    await hosts.stop();
  }
}

const results = new Map(managers.map((name): [string, Figures[]] => [name, []]));
for (let round = 0; round < rounds; round += 1) {
  for (const [manager, figures] of results) figures.push(await measure(manager));
}

const printRow = (title: string, cells: readonly string[]): void =>
  console.log(`${title.padEnd(72)}${cells.map(cell => cell.padStart(14)).join('')}`);
printRow(`${hostCount} hosts, ${resourceCount} resources`, managers);
for (const title of [...results.values()][0]?.[0]?.keys() ?? []) {
  const medians = [...results.values()].map(runs => median(runs.map(run => run.get(title) ?? Number.NaN)));
  printRow(
    title,
    medians.map(value => value.toFixed(1)),
  );
}
