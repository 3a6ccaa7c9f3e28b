/**
 * Compares this project with Debian's Pacemaker on lab hosts. The two are measured in turn, each time on new hosts, because
 * the load of the machine changes. Prints the median of each figure.
 *
 *   npm run compare -- [--hosts 3] [--resources 100] [--rounds 1] [--only pacemaker|pacemaker-ts]
 *   npm run compare -- --outages [--rounds 9] [--only pacemaker|pacemaker-ts|early-monitor]
 *
 * The recoveries of the demo cluster need no root, and Pacemaker has no such cluster:
 *
 *   npm run compare -- --demo [--rounds 9]
 */
import { existsSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { findObstacle, Hosts } from '../test/lab/hosts.ts';
import { buildPresentPackage } from '../test/lab/lab-test.ts';
import { measureDemo } from './demo-workload.ts';
import { type Figures, LabWorkload } from './lab-workload.ts';
import { median } from './median.ts';
import { OutageWorkload } from './outage-workload.ts';

const { values } = parseArgs({
  options: {
    outages: { type: 'boolean', default: false },
    demo: { type: 'boolean', default: false },
    hosts: { type: 'string', default: '3' },
    resources: { type: 'string', default: '100' },
    rounds: { type: 'string' },
    only: { type: 'string' },
  },
});

if (values.demo && values.outages) throw new Error('--demo and --outages exclude each other');
/** The rounds of a fault share one cluster. */
const repeatsFaults = values.outages || values.demo;

function readCount(name: 'hosts' | 'resources' | 'rounds', minimum: number): number {
  const count = Number(values[name] ?? (repeatsFaults ? 9 : 1));
  if (!Number.isInteger(count) || count < minimum) throw new Error(`--${name} must be at least ${minimum}`);
  return count;
}

const hostCount = readCount('hosts', 3);
const resourceCount = readCount('resources', hostCount);
const rounds = readCount('rounds', 1);
/** `early-monitor` is this project with that option. */
const allManagers = [
  ...(values.demo ? [] : ['pacemaker']),
  'pacemaker-ts',
  ...(values.outages ? ['early-monitor'] : []),
];
const managers = allManagers.filter(name => name === (values.only ?? name));
if (managers.length === 0) throw new Error(`--only must be ${allManagers.join(' or ')}`);
const obstacle = values.demo ? undefined : findObstacle();
if (obstacle !== undefined) throw new Error(obstacle);
if (values.outages && !existsSync('/usr/sbin/nginx')) throw new Error('nginx is not installed');

async function measure(manager: string): Promise<Figures> {
  console.error(`measuring ${manager}, which takes some minutes`);
  if (values.demo) return measureDemo(rounds);
  const hosts = await Hosts.start(hostCount);
  try {
    if (manager !== 'pacemaker') await hosts.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}`);
    else if (!(await hosts.succeeds('node1', 'test -x /usr/lib/pacemaker/pacemaker-controld')))
      throw new Error("Debian's package pacemaker is not installed: add --only pacemaker-ts");
    const workload = values.outages
      ? new OutageWorkload(hosts, { rounds, hasEarlyMonitor: manager === 'early-monitor' })
      : new LabWorkload(hosts, resourceCount);
    return await workload.run();
  } catch (error) {
    console.error(hosts.saveLogs());
    throw error;
  } finally {
    await hosts.stop();
  }
}

const results = new Map(managers.map((name): [string, Figures[]] => [name, []]));
for (let run = 0; run < (repeatsFaults ? 1 : rounds); run += 1) {
  for (const [manager, figures] of results) figures.push(await measure(manager));
}

const printRow = (title: string, cells: readonly string[]): void =>
  console.log(`${title.padEnd(72)}${cells.map(cell => cell.padStart(14)).join('')}`);
printRow(
  repeatsFaults
    ? `median ${values.demo ? 'time' : 'gap'} of ${rounds} rounds`
    : `${hostCount} hosts, ${resourceCount} resources`,
  managers,
);
for (const title of [...results.values()][0]?.[0]?.keys() ?? []) {
  const medians = [...results.values()].map(runs => median(runs.map(run => run.get(title) ?? Number.NaN)));
  printRow(
    title,
    medians.map(value => value.toFixed(repeatsFaults ? 2 : 1)),
  );
}
