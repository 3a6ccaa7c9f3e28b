/**
 * Compares this project with Debian's Pacemaker on lab hosts. The two are measured in turn, each time on new hosts, because
 * the load of the machine changes. Prints the median of each figure.
 *
 *   npm run compare -- [--hosts 3] [--resources 100] [--rounds 1] [--only pacemaker|pacemaker-ts]
 *   npm run compare -- --outages [--rounds 9] [--only pacemaker|pacemaker-ts|early-monitor]
 *   npm run compare -- --grey [--rounds 9] [--only pacemaker|pacemaker-ts]
 *   npm run compare -- --small [--rest 60] [--release VERSION]
 *
 * The processor time of a start and of small changes, without Pacemaker. `--release` adds a column for that release:
 *
 *   npm run compare -- --costs [--hosts 3] [--resources 100] [--rounds 1] [--release VERSION]
 *
 * The recoveries of the demo cluster need no root, and Pacemaker has no such cluster:
 *
 *   npm run compare -- --demo [--rounds 9]
 */

import { existsSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { findObstacle, Hosts } from '../test/lab/hosts.ts';
import { buildPresentPackage, sharePackage } from '../test/lab/lab-test.ts';
import { buildReleasedPackage, PREVIOUS } from '../test/lab/releases.ts';
import { measureDemo } from './demo-workload.ts';
import { GreyWorkload } from './grey-workload.ts';
import { type Figures, LabWorkload } from './lab-workload.ts';
import { median } from './median.ts';
import { OutageWorkload } from './outage-workload.ts';
import { measureSmallCluster } from './small-workload.ts';

const { values } = parseArgs({
  options: {
    outages: { type: 'boolean', default: false },
    grey: { type: 'boolean', default: false },
    demo: { type: 'boolean', default: false },
    small: { type: 'boolean', default: false },
    costs: { type: 'boolean', default: false },
    release: { type: 'string' },
    rest: { type: 'string', default: '60' },
    hosts: { type: 'string', default: '3' },
    resources: { type: 'string', default: '100' },
    rounds: { type: 'string' },
    only: { type: 'string' },
  },
});

if ([values.demo, values.outages, values.grey, values.small, values.costs].filter(Boolean).length > 1)
  throw new Error('--demo, --outages, --grey, --small and --costs exclude each other');
if (values.release !== undefined && (values.demo || values.release !== PREVIOUS.version))
  throw new Error('--release needs the version of the release before, and lab hosts');
/** The rounds of a fault share one cluster. */
const repeatsFaults = values.outages || values.grey || values.demo;

function readCount(name: 'hosts' | 'resources' | 'rounds' | 'rest', minimum: number): number {
  const count = Number(values[name] ?? (repeatsFaults ? 9 : 1));
  if (!Number.isInteger(count) || count < minimum) throw new Error(`--${name} must be at least ${minimum}`);
  return count;
}

const hostCount = values.small ? 2 : readCount('hosts', 3);
const resourceCount = values.small ? 10 : readCount('resources', hostCount);
const rounds = readCount('rounds', 1);
/** `early-monitor` is this project with that option. */
const allManagers = [
  ...(values.demo || values.costs ? [] : ['pacemaker']),
  ...(values.release === undefined ? [] : [values.release]),
  'pacemaker-ts',
  ...(values.outages ? ['early-monitor'] : []),
];
const managers = allManagers.filter(name => name === (values.only ?? name));
if (managers.length === 0) throw new Error(`--only must be ${allManagers.join(' or ')}`);
const obstacle = values.demo ? undefined : findObstacle();
if (obstacle !== undefined) throw new Error(obstacle);
if ((values.outages || values.grey) && !existsSync('/usr/sbin/nginx'))
  throw new Error('nginx is not installed');
if (values.grey && !existsSync('/usr/sbin/fence_ipmilan')) throw new Error('fence_ipmilan is not installed');

async function runWorkload(hosts: Hosts, manager: string): Promise<readonly Figures[]> {
  if (values.outages)
    return [await new OutageWorkload(hosts, { rounds, hasEarlyMonitor: manager === 'early-monitor' }).run()];
  if (values.grey)
    return [await new GreyWorkload(hosts, { rounds, hasShortPings: manager === 'pacemaker-ts' }).run()];
  if (values.small)
    return [
      await measureSmallCluster(hosts, {
        hasSwitchover: manager !== 'pacemaker',
        restSeconds: readCount('rest', 0),
      }),
    ];
  if (!values.costs) return [await new LabWorkload(hosts, resourceCount).run()];
  const runs: Figures[] = [];
  while (runs.length < rounds - 1) runs.push(await new LabWorkload(hosts, resourceCount).runStart());
  return [...runs, await new LabWorkload(hosts, resourceCount).runCosts()];
}

async function measure(manager: string): Promise<readonly Figures[]> {
  console.error(`measuring ${manager}, which takes some minutes`);
  if (values.demo) return [await measureDemo(rounds)];
  const hosts = await Hosts.start(hostCount);
  try {
    if (manager === values.release)
      await hosts.executeOnAll(`dpkg -i ${sharePackage(hosts, buildReleasedPackage(PREVIOUS))}`);
    else if (manager !== 'pacemaker') await hosts.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}`);
    else if (!(await hosts.succeeds('node1', 'test -x /usr/lib/pacemaker/pacemaker-controld')))
      throw new Error("Debian's package pacemaker is not installed: add --only pacemaker-ts");
    return await runWorkload(hosts, manager);
  } catch (error) {
    console.error(hosts.saveLogs());
    throw error;
  } finally {
    await hosts.stop();
  }
}

const results = new Map(managers.map((name): [string, Figures[]] => [name, []]));
for (let run = 0; run < (repeatsFaults || values.costs ? 1 : rounds); run += 1) {
  for (const [manager, figures] of results) figures.push(...(await measure(manager)));
}

const printRow = (title: string, cells: readonly string[]): void =>
  console.log(`${title.padEnd(72)}${cells.map(cell => cell.padStart(14)).join('')}`);
printRow(
  repeatsFaults ? `median of ${rounds} rounds` : `${hostCount} hosts, ${resourceCount} resources`,
  managers,
);
for (const title of [...results.values()][0]?.at(-1)?.keys() ?? []) {
  const medians = [...results.values()].map(runs => median(runs.flatMap(run => run.get(title) ?? [])));
  printRow(
    title,
    medians.map(value => value.toFixed(repeatsFaults ? 2 : 1)),
  );
}
