/**
 * An agent can be wrong for some seconds, as while MariaDB recovers from a crash. So real services meet faults and ordinary jobs here, one in
 * each *cell*. The judge reads the hosts' kernels, the clients' acknowledged writes and the log of the power switch. Debian's Pacemaker is the
 * reference: our defaults may cause no fencing, ban, second copy, lost write or longer outage that it lacks. With the options of the recipes,
 * no second copy and no lost write is allowed at all. The services meet their faults side by side, so their gaps are no benchmark.
 *
 * MATRIX_CELLS is a pattern that selects cells, such as "mariadb: .*killed". MATRIX_RESULTS is a folder that keeps the reference.
 */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { REDIS } from '../../src/core/crm-language/recipes/redis.ts';
import { TEMPLATES } from '../../src/core/crm-language/recipes/templates.ts';
import { Cluster } from './cluster.ts';
import type { Hosts } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import { type Cell, describeCell, listHarms, type Moment, runCells, stopAndStart } from './matrix/cells.ts';
import { configure, type Manager, PACEMAKER_FILE, startCluster } from './matrix/managers.ts';
import { findThreshold, formatPrimitive, NEEDED_FILES, SERVICES, type Service } from './matrix/services.ts';
import { Site } from './matrix/site.ts';
import { listFalseStatements, startSampling } from './matrix/statements.ts';

const WITH_PACEMAKER = [...NEEDED_FILES, PACEMAKER_FILE];
const ORDINARY_STOPS = 20;

const pattern = new RegExp(process.env.MATRIX_CELLS ?? '');
const services = SERVICES.map(service => ({
  ...service,
  faults: Object.fromEntries(
    Object.entries(service.faults).filter(([name]) => pattern.test(`${service.id}: ${name}`)),
  ),
})).filter(({ faults }) => Object.keys(faults).length > 0);

/** The options of `stateless` are unsafe for a service with data. */
const RECIPE_LINES = Object.values({ ...TEMPLATES, redis: REDIS })
  .filter(template => template !== TEMPLATES.stateless)
  .flatMap(({ text }) => text.replaceAll('\\\n', '').split('\n'));

/** The meta attributes that the recipes give to the agent. One without a recipe gets what the manual advises. */
function findRecipeOptions({ definition }: Service): string {
  const [agent] = definition.split(' ');
  const lines = RECIPE_LINES.filter(line => line.includes(` ${agent} `));
  if (lines.length === 0) return 'verify-stop=true';
  return [...new Set(lines.flatMap(line => / meta((?: \S+=\S+)+)/.exec(line)?.[1].split(' ') ?? []))].join(
    ' ',
  );
}

async function startSite(hosts: Hosts, manager: Manager, findOptions = (_: Service) => ''): Promise<Site> {
  const site = new Site(hosts);
  await startCluster(site.nodes, manager);
  await site.prepare(services);
  if (manager === 'pacemaker-ts') await startSampling(site);
  await site.nodes.executeOnAll(`cd /usr/lib/ocf/resource.d; mkdir stock
    for agent in mysql pgsql redis apache nginx IPaddr2 Filesystem; do mv heartbeat/$agent stock; cp /matrix/timed-agent heartbeat/$agent; done`);
  const primitives = services.map(
    service =>
      `${formatPrimitive(service)} meta migration-threshold=${findThreshold(service)} ${findOptions(service)}`,
  );
  await configure(site.nodes, ['primitive power stonith:fence_lab', ...primitives].join('\n'));
  await Promise.all(services.map(service => site.startClient(service)));
  return site;
}

const referenceFile = process.env.MATRIX_RESULTS && join(process.env.MATRIX_RESULTS, 'pacemaker.json');
const reference: Record<string, Cell> =
  referenceFile && existsSync(referenceFile) ? JSON.parse(readFileSync(referenceFile, 'utf8')) : {};

function recordReference(cell: Cell): void {
  reference[cell.name] = cell;
  if (referenceFile) writeFileSync(referenceFile, JSON.stringify(reference));
}

function compare(cell: Cell): string[] {
  assert.ok(reference[cell.name], `the first test of this file has not run "${cell.name}"`);
  return listHarms(cell, reference[cell.name]);
}

/** A slow machine lengthens a gap, and lets a regular monitor meet a short fault. */
const isSlow = (cell: Cell): boolean =>
  compare(cell).some(harm => harm === 'gapSeconds' || harm === 'isBanned');
const isWorse = (cell: Cell): boolean => compare(cell).length > 0;
const isUnsafe = (cell: Cell): boolean => cell.hasSecondCopy || cell.lostWrites > 0;

interface Judge {
  isReference?: boolean;
  isWrong: (cell: Cell) => boolean;
  isSlow?: (cell: Cell) => boolean;
  record?: (cell: Cell) => void;
}

async function runMatrix(site: Site, moment: Moment, judge: Judge): Promise<void> {
  const wrongCells: string[] = [];
  function record(cell: Cell): void {
    judge.record?.(cell);
    const isWrong = judge.isWrong(cell);
    if (isWrong) wrongCells.push(describeCell(cell));
    console.log(`${describeCell(cell)}${isWrong ? ' (wrong)' : ''}`);
  }
  await runCells(site, services, moment, { record, isSlow: judge.isSlow ?? (() => false) });
  const falseStatements = judge.isReference ? [] : await listFalseStatements(site, services);
  assert.deepEqual([...wrongCells, ...falseStatements], []);
}

testOnHosts(
  "Debian's Pacemaker gives the reference, and recovers from each kill of all processes",
  3,
  async hosts =>
    runMatrix(await startSite(hosts, 'pacemaker'), 'after', {
      isReference: true,
      record: recordReference,
      isWrong: cell => cell.name.endsWith('all killed') && cell.staysDown,
    }),
  WITH_PACEMAKER,
);

testOnHosts(
  'with the defaults of init, no cell is worse than the reference',
  3,
  async hosts => runMatrix(await startSite(hosts, 'pacemaker-ts'), 'after', { isSlow, isWrong: isWorse }),
  WITH_PACEMAKER,
);

testOnHosts(
  "with the recipes' options, no cell is worse than the reference, or has a second copy or a lost write",
  3,
  async hosts =>
    runMatrix(await startSite(hosts, 'pacemaker-ts', findRecipeOptions), 'after', {
      isSlow,
      isWrong: cell => isWorse(cell) || isUnsafe(cell),
    }),
  WITH_PACEMAKER,
);

testOnHosts(
  "with the recipes' options, a fault just before a monitor causes no second copy and no lost write",
  3,
  async hosts =>
    runMatrix(await startSite(hosts, 'pacemaker-ts', findRecipeOptions), 'before', { isWrong: isUnsafe }),
  NEEDED_FILES,
);

testOnHosts(
  `with the recipes' options, ${ORDINARY_STOPS} ordinary stops of each service succeed`,
  3,
  async hosts => {
    const site = await startSite(hosts, 'pacemaker-ts', findRecipeOptions);
    await Promise.all(
      services.map(async service => {
        for (let round = 0; round < ORDINARY_STOPS; round += 1) await stopAndStart(site, service);
      }),
    );
    assert.deepEqual(hosts.readFencedHosts(), []);
    assert.doesNotMatch(await new Cluster(site.nodes).readStatus(), /<failure /);
  },
  NEEDED_FILES,
);
