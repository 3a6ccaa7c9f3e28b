/** The recipe `stateless` with a real HAProxy and a client: harmless work must not move the address, and a planned move must refuse no connection. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { formatCrash } from './cluster.ts';
import { assertNoWarning } from './health.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { findLongestGap, PROXY_FILES, ProxySite, WITNESS } from './proxy-site.ts';

/** node1 wins a tie, so the address would move if node2 lost its preference or its stickiness. */
const ACTIVE = 'node2';
const SPARE = 'node1';
/** Longer than the check needs to change its attribute. */
const REACTION_MS = 8000;
const MAX_GAP_MS = 15_000;

type Work = (site: ProxySite) => Promise<unknown>;

const run =
  (host: string, command: string): Work =>
  ({ hosts }) =>
    hosts.execute(host, `exec 2>&1 </dev/null; ${command}`);

async function failBackend(site: ProxySite, durationMs: number): Promise<void> {
  await site.hosts.execute(WITNESS, 'systemctl stop haproxy');
  await wait(durationMs);
  await site.hosts.execute(WITNESS, 'systemctl start haproxy');
}

/** A second installation of the same package replaces the daemons, too. */
async function upgrade(site: ProxySite): Promise<void> {
  const file = buildPresentPackage(site.hosts);
  for (const server of [SPARE, ACTIVE]) {
    await site.hosts.execute(server, `dpkg -i ${file}`);
    await site.waitForCluster();
  }
}

const HARMLESS_WORK: Readonly<Record<string, Work>> = {
  'a reload of pacemakerd': run(ACTIVE, 'systemctl reload pacemaker'),
  'a crash of pacemakerd': run(ACTIVE, formatCrash(['pacemaker'])),
  'a restart of the executor': run(ACTIVE, 'systemctl restart pacemaker-execd'),
  'an upgrade of both nodes': upgrade,
  'a cleanup and a refresh': run(
    ACTIVE,
    'crm resource cleanup proxy && crm --wait resource refresh proxy && crm resource refresh',
  ),
  'a maintenance of the cluster': run(ACTIVE, 'crm --wait maintenance on && sleep 8 && crm maintenance off'),
  'a maintenance of the node': run(
    ACTIVE,
    `crm --wait node maintenance ${ACTIVE} && sleep 8 && crm node ready ${ACTIVE}`,
  ),
  'a restart of the cluster services in a maintenance': run(
    ACTIVE,
    'crm --wait maintenance on && systemctl restart pacemaker && until crm_resource --wait; do sleep 1; done && crm maintenance off',
  ),
  'a node that leaves and joins': run(SPARE, 'crm cluster stop && crm cluster start'),
  'a backend that fails for both nodes, briefly and for long': async site => {
    for (const durationMs of [1000, 1500, 2000, 3000, 10_000]) {
      await failBackend(site, durationMs);
      await wait(REACTION_MS);
    }
  },
};

async function record(site: ProxySite, work: Work) {
  await site.waitForCluster();
  if (site.findServer() !== ACTIVE)
    await site.hosts.execute(ACTIVE, `crm resource switchover proxy-ip ${ACTIVE}`);
  await site.waitUntilServed(ACTIVE);

  site.beginRecord();
  const from = Date.now();
  await work(site);
  await wait(REACTION_MS);
  await site.waitUntilServed();

  const outcomes = site.readOutcomes();
  return {
    holders: site.holdings.map(({ servers }) => servers.join()),
    refusals: outcomes.filter(({ result }) => result === 'ECONNREFUSED').length,
    gapMs: findLongestGap(outcomes, { from, to: Date.now() }),
  };
}

const readProcess = ({ hosts }: ProxySite) => hosts.execute(ACTIVE, 'systemctl show -P MainPID haproxy');

async function expectNoMove(site: ProxySite, work: Work): Promise<void> {
  const process = await readProcess(site);
  const { holders } = await record(site, async () => {
    await work(site);
    await site.waitForCluster();
  });

  assert.deepEqual(holders, [ACTIVE]);
  assert.equal(await readProcess(site), process, 'the proxy was restarted');
}

async function expectCleanMove(site: ProxySite, work: Work): Promise<void> {
  const { holders, refusals, gapMs } = await record(site, work);
  console.log(`the longest gap was ${gapMs} ms`);

  assert.deepEqual(holders.filter(Boolean), [ACTIVE, SPARE]);
  assert.equal(refusals, 0);
  assert.ok(gapMs < MAX_GAP_MS);
}

async function setUp(hosts: Hosts, address?: string): Promise<ProxySite> {
  const site = new ProxySite(hosts, address);
  await site.installProxies();
  await site.createCluster();
  assert.doesNotMatch(await site.runRecipe({ path: '/shared' }), /WARNING/);
  await site.startClient();
  await site.waitUntilServed();
  await assertNoWarning(site.servers);
  return site;
}

testOnHosts(
  'an IPv4 address that follows a serving proxy',
  3,
  async (hosts, context) => {
    const site = await setUp(hosts);

    for (const [title, work] of Object.entries(HARMLESS_WORK))
      await context.test(`${title} moves nothing`, () => expectNoMove(site, work));

    await context.test('a drain refuses no connection', async () => {
      await expectCleanMove(site, run(SPARE, `crm node drain ${ACTIVE}`));
      await hosts.execute(SPARE, `crm node online ${ACTIVE}`);
    });
    await context.test('a reboot refuses no connection', () =>
      expectCleanMove(site, () => hosts.succeeds(ACTIVE, 'systemctl reboot')),
    );
  },
  PROXY_FILES,
);

const ENABLE_IPV6 = `sysctl -qw net.ipv6.conf.eth0.disable_ipv6=0
  ip address add fd00::$(hostname | tr -dc 0-9)/64 dev eth0 nodad`;

testOnHosts(
  'an IPv6 address that follows a serving proxy',
  3,
  async (hosts, context) => {
    await hosts.executeOnAll(ENABLE_IPV6);
    const site = await setUp(hosts, 'fd00:0000:0000:0000:0000:0000:0000:0190');

    await context.test('it leaves a proxy that answers with errors', async () => {
      await expectCleanMove(site, () => site.setErrors(ACTIVE, true));
      await site.setErrors(ACTIVE, false);
    });

    await context.test('it starts while a node whose Corosync hangs still has it', async () => {
      const { holders, gapMs } = await record(site, async () => {
        await hosts.execute(ACTIVE, 'systemctl kill --signal=STOP corosync');
        await waitUntil('the node is reset', async () => site.holdings.at(-1)?.servers.join() === SPARE);
      });
      console.log(`holders: ${holders.join(' | ')}; the longest gap was ${gapMs} ms`);

      assert.deepEqual(holders, [ACTIVE, `${SPARE},${ACTIVE}`, SPARE]);
      assert.doesNotMatch(await hosts.execute(SPARE, 'crm_mon -1'), /proxy-ip.*(?:FAILED|start on)/);
      assert.ok(gapMs < MAX_GAP_MS);
    });
  },
  PROXY_FILES,
);
