/** The overview from the view of a person who has a service or a node in mind. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { HealingCluster } from '../support/clusters/healing-cluster.ts';
import { inspect, skip, waitUntilComplete } from './browsing.ts';
import { openSimulatedPage } from './simulated-page.ts';

const MONITOR = 'op monitor interval=10s';
const CONFIGURATION = `primitive shop-ip ocf:heartbeat:IPaddr2 params ip=192.0.2.9 ${MONITOR}
primitive shop-unit systemd:store meta check-url="http://127.0.0.1/health?token=swordfish" ${MONITOR}
group shop shop-ip shop-unit
location home shop 50: n2
location never shop -inf: n3
primitive db ocf:pacemaker:Stateful ${MONITOR} op monitor interval=11s role=Promoted
clone database db meta promotable=true
primitive front ocf:heartbeat:IPaddr2 params ip=192.0.2.10 ${MONITOR}
colocation with-primary inf: front database:Promoted
order after-primary Mandatory: database:promote front:start
node 1: n1 attributes master-db=5
node 2: n2 attributes master-db=5
node 3: n3 attributes master-db=10`;

interface Scene {
  readonly page: Page;
  readonly cluster: HealingCluster;
}

const SCENARIOS: Readonly<Record<string, (scene: Scene) => Promise<void>>> = {
  'the panel of a member has the address, the check, the nodes and the downtime of its service': showService,
  'the search for an address opens the database that has it': findAddress,
};

test('services and nodes in the overview', { skip, timeout: 900_000 }, async context => {
  const cluster = new HealingCluster('');
  cluster.change(CONFIGURATION);
  cluster.run(60_000);
  const page = await openSimulatedPage(context, cluster);
  const { origin } = new URL(page.url());

  for (const [title, run] of Object.entries(SCENARIOS))
    await context.test(title, async () => {
      await page.goto(origin);
      await page.getByRole('treegrid').waitFor();
      try {
        await run({ page, cluster });
      } catch (cause) {
        throw new Error(`The page shows: ${await page.textContent('body')}`, { cause });
      }
      assert.deepEqual(await page.pageErrors(), []);
    });
});

const findFact = (page: Page, title: string): Locator => page.locator(`.facts dt:text-is("${title}") + dd`);

const expectFact = (page: Page, title: string, hasText: RegExp): Promise<void> =>
  findFact(page, title).filter({ hasText }).waitFor();

async function showService({ page, cluster }: Scene): Promise<void> {
  const ids = await page.locator('.id.top').allInnerTexts();
  assert.deepEqual(ids, ['shop', 'database', 'front', 'power']);

  await page.keyboard.type('/store.service\n');
  await expectFact(page, 'State', /^Running since \d/);
  await expectFact(page, 'Address', /^192.0.2.9 on n2$/);
  await expectFact(page, 'Check', /^http:\/\/127.0.0.1\/health\?token=\*{6}Serves on n2$/);
  await expectFact(page, 'Nodes', /n1: could run here.*n2: runs here.*n3: may not run here/);
  await expectFact(page, 'Downtime', /^NoneRecorded since \d+ \w+ \d{4}/);
  assert.doesNotMatch(await page.content(), /swordfish/);

  cluster.kill('shop-unit');
  cluster.run(90_000);
  await expectFact(page, 'Downtime', /^[\d.]+ s \(at most\) in 1 interruption/);
  await page.keyboard.press('Escape');
  await page.getByRole('button', { name: 'shop', exact: true }).click();
  await inspect(page, 'service');

  cluster.world.programs.afflict({ service: 'shop-unit', symptom: 'erring', durationMs: 60_000 });
  cluster.run(50_000);
  await expectFact(page, 'State', /^Running, but not serving since \d/);
  await expectFact(page, 'Check', /Fails on n2 since .*answers with the status 503/);
  await inspect(page, 'service-not-serving');
  cluster.change('cleanup shop');
  cluster.run(60_000);
}

async function findAddress({ page }: Scene): Promise<void> {
  await page.keyboard.type('/192.0.2.10\n');
  await expectFact(page, 'Service', /^database$/);
  await expectFact(page, 'Nodes', /n1, n2: replica.*n3: primary/);
  await waitUntilComplete(page);
  await inspect(page, 'database');
}
