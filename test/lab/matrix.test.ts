/**
 * Real services meet each fault, under Debian's Pacemaker and with the options of the executor: docs/internals/lab.md.
 * MATRIX_CELLS is a pattern that selects cells, such as "mariadb: .*killed". MATRIX_RESULTS is a folder that keeps the results.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster, formatCorosyncConfiguration } from './cluster.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { describeCell, runCells, stopAndStart } from './matrix/cells.ts';
import { formatPrimitive, NEEDED_FILES, SERVICES } from './matrix/services.ts';
import { Site } from './matrix/site.ts';

const BIN = join(import.meta.dirname, '../../bin');
const WITH_PACEMAKER = [...NEEDED_FILES, '/usr/lib/pacemaker/pacemaker-controld'];
const VERIFIED = 'early-monitor=true verify-stop=true';
const ORDINARY_STOPS = 20;

const pattern = new RegExp(process.env.MATRIX_CELLS ?? '');
const services = SERVICES.map(service => ({
  ...service,
  faults: Object.fromEntries(
    Object.entries(service.faults).filter(([name]) => pattern.test(`${service.id}: ${name}`)),
  ),
})).filter(({ faults }) => Object.keys(faults).length > 0);

/** A service of an agent moves at its first failure, where a second copy does the most harm. A unit has to outlast its dependency. */
const formatConfiguration = options => `property load-threshold=10000% node-action-limit=16
rsc_defaults resource-stickiness=100 ${options}
primitive power stonith:fence_lab
${services.map(service => `${formatPrimitive(service)} ${service.definition.startsWith('ocf:') ? 'meta migration-threshold=1' : ''}`).join('\n')}
`;

/** Without options, the hosts keep Debian's Pacemaker. */
async function startSite(hosts, options?: string) {
  const site = new Site(hosts);
  await site.prepare(services);
  await site.nodes.executeOnAll(`cd /usr/lib/ocf/resource.d; mkdir stock
    for agent in mysql pgsql redis apache IPaddr2 Filesystem; do mv heartbeat/$agent stock; cp /matrix/timed-agent heartbeat/$agent; done`);
  const configuration = formatCorosyncConfiguration(site.nodes.names).replace('token: 1000', 'token: 5000');
  await new Cluster(site.nodes).start(options && buildPresentPackage(hosts), { configuration });
  await hosts.execute('node1', 'cibadmin -Q >/matrix/cib.xml');
  const [CIB_file, file] = ['cib.xml', 'services.crm'].map(name => join(hosts.sharedFolder, name));
  writeFileSync(file, formatConfiguration(options ?? ''));
  execFileSync(join(BIN, 'crm'), ['--force', 'configure', 'load', 'update', file], {
    env: { ...process.env, CIB_file },
    stdio: 'pipe',
  });
  await hosts.execute(
    'node1',
    'CIB_file=/matrix/cib.xml cibadmin -Q -o configuration | cibadmin -R -o configuration -p && crm_resource --wait',
  );
  await Promise.all(services.map(service => site.startClient(service)));
  return site;
}

async function runMatrix(site, moment) {
  const cells = [];
  await runCells(site, services, moment, cell => {
    console.log(describeCell(cell));
    cells.push(cell);
  });
  return cells;
}

const assertNone = (cells, isWrong) => assert.deepEqual(cells.filter(isWrong).map(describeCell), []);

const referenceFile = process.env.MATRIX_RESULTS && join(process.env.MATRIX_RESULTS, 'pacemaker.json');
let reference =
  referenceFile && existsSync(referenceFile) ? JSON.parse(readFileSync(referenceFile, 'utf8')) : undefined;

testOnHosts(
  "Debian's Pacemaker gives the reference, and recovers from each kill of all processes",
  3,
  async hosts => {
    reference = await runMatrix(await startSite(hosts), 'after');
    if (referenceFile) writeFileSync(referenceFile, JSON.stringify(reference));
    assertNone(reference, cell => cell.name.endsWith('all killed') && cell.staysDown);
  },
  WITH_PACEMAKER,
);

testOnHosts(
  'with early-monitor alone, no cell is worse than the reference',
  3,
  async hosts => {
    assert.ok(reference, 'the first test of this file has not run');
    const cells = await runMatrix(await startSite(hosts, 'early-monitor=true'), 'after');
    assertNone(cells, cell => {
      const other = reference.find(({ name }) => name === cell.name);
      return ['hasSecondCopy', 'isFenced', 'staysDown', 'lostWrites'].some(
        harm => cell[harm] && !other[harm],
      );
    });
  },
  WITH_PACEMAKER,
);

for (const moment of ['before', 'after'])
  testOnHosts(
    `with verify-stop, a fault just ${moment} a monitor causes no second copy and no lost write`,
    3,
    async hosts => {
      const cells = await runMatrix(await startSite(hosts, VERIFIED), moment);
      assertNone(cells, cell => cell.hasSecondCopy || cell.lostWrites > 0);
    },
    NEEDED_FILES,
  );

testOnHosts(
  `with verify-stop, ${ORDINARY_STOPS} ordinary stops of each service succeed`,
  3,
  async hosts => {
    const site = await startSite(hosts, VERIFIED);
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
