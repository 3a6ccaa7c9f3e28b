/** The overview from the view of a person who has a service or a node in mind. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { refuseTask } from '../../src/core/messages/node-tasks.ts';
import { walk } from '../../src/core/xml/element.ts';
import { withObstacle } from '../support/clusters/checked-nodes.ts';
import { HealingCluster } from '../support/clusters/healing-cluster.ts';
import { answerNextTask } from '../support/clusters/task-answers.ts';
import { inspect, press, skip, waitUntilComplete } from './browsing.ts';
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
  'a node has one action to drain it, and commands to copy': drainNode,
  'the panel of a group reloads its unit': reloadUnit,
  'a node that is not ready has its obstacle in both panels, and a button for its check': showObstacle,
  'the focus stays in its place after each step': keepFocus,
  'a lost node has one word, its problem has buttons, and failed attempts are no fencings': loseNode,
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

test('the panel of a job has its last run, its next time, and a button to run it', {
  skip,
}, async context => {
  const cluster = new HealingCluster('');
  cluster.change(`primitive report systemd:report.timer ${MONITOR}\nlocation home report inf: n1`);
  cluster.run(60_000);
  const time = Math.floor(cluster.node('n1').clock());
  const run = { state: 'failed', startedAt: time, endedAt: time, reason: 'report.service has failed' };
  const report = { resource: 'report', time, activeSince: time, next: time + 3_600_000, run };
  cluster.node('n1').supervisor.handle({ kind: 'executor-reply', reply: { kind: 'job', report } });
  cluster.run(5000);

  const page = await openSimulatedPage(context, cluster);
  await page.getByRole('treegrid').waitFor();
  await page.keyboard.type('/report\n');
  await expectFact(page, 'Job', /The last run, .*, failed on n1: report.service has failedNext run: \d/);
  await inspect(page, 'job');

  await press(page, 'Run now…');
  await page.getByRole('dialog').getByText('crm service run report', { exact: true }).waitFor();
  await press(page, 'Run');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  assert.deepEqual(await page.pageErrors(), []);
});

const findFact = (page: Page, title: string): Locator => page.locator(`.facts dt:text-is("${title}") + dd`);

const expectFact = (page: Page, title: string, hasText: RegExp): Promise<void> =>
  findFact(page, title).filter({ hasText }).waitFor();

async function showService({ page, cluster }: Scene): Promise<void> {
  const ids = await page.locator('.id.top').allInnerTexts();
  assert.deepEqual(ids, ['shop', 'database', 'front', 'power']);

  await page.keyboard.type('/store.service\n');
  await expectFact(page, 'State', /^Running since [\d:]+$/);
  await expectFact(page, 'Address', /^192.0.2.9 on n2$/);
  await expectFact(page, 'Check', /^http:\/\/127.0.0.1\/health\?token=\*{6}Serves on n2$/);
  await expectFact(page, 'Nodes', /n1: could run here.*n2: runs here.*n3: may not run here/);
  await expectFact(page, 'Downtime', /^NoneRecorded since \d+ \w+ \d{4}/);
  assert.doesNotMatch(await page.content(), /swordfish/);

  cluster.kill('shop-unit');
  cluster.run(90_000);
  await expectFact(page, 'Downtime', /^[\d.]+ s \(at most\) in 1 interruption/);
  await page.keyboard.press('Escape');
  await page
    .getByRole('region', { name: 'Problems' })
    .getByRole('button', { name: 'Log of shop-unit on n2' })
    .click();
  await page.getByRole('dialog', { name: /shop-unit/ }).waitFor();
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
  await expectFact(page, 'State', /^Running since [\d:]+ or earlier$/);
}

async function findAddress({ page }: Scene): Promise<void> {
  await page.keyboard.type('/192.0.2.10\n');
  await expectFact(page, 'Service', /^database$/);
  await expectFact(page, 'Nodes', /n1, n2: replica.*n3: primary/);
  await waitUntilComplete(page);
  await inspect(page, 'database');
}

async function drainNode({ page }: Scene): Promise<void> {
  const dialog = page.getByRole('dialog');
  await press(page, /^n2.* active$/);
  await page.getByRole('heading', { name: 'Check of the host' }).waitFor();
  const actions = await page.locator('.panel > .actions').getByRole('button').allInnerTexts();
  assert.deepEqual(actions, ['Drain…', 'Maintenance…', 'Fence…', 'Reboot or stop…', 'Set capacities…']);
  await inspect(page, 'node');

  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await press(page, 'Reboot or stop…');
  await press(page, /^Copy crm cluster roll/);
  assert.equal(await page.evaluate('navigator.clipboard.readText()'), 'crm cluster roll --reboot --node n2');
  await inspect(page, 'node-commands');
  await page.keyboard.press('Escape');

  await press(page, 'Drain…');
  await dialog.getByText('shop-unit moves from n2 to n1').first().waitFor();
  await inspect(page, 'drain');
  await dialog.getByLabel('How').selectOption('standby');
  await dialog.getByText('crm node standby n2').waitFor();
  await inspect(page, 'drain-without-checks');
  await press(page, 'Show the plan');
  await page.getByText(/^Based on revision \d+ of the configuration/).waitFor();
  await press(page, /^Discard/);

  await page.keyboard.type('go');
  await press(page, 'Rebalance…');
  await dialog.getByText(/^Afterwards: the hosts are/).waitFor();
  await inspect(page, 'rebalance');
  await page.keyboard.press('Escape');

  await press(page, 'Hosts…');
  await dialog.getByText('crm cluster join -c n1').waitFor();
  await inspect(page, 'cluster-commands');
}

async function reloadUnit({ page, cluster }: Scene): Promise<void> {
  await page.keyboard.type('/shop\n');
  answerNextTask(cluster.node('n2'), refuseTask('invalid', 'the reload of store.service has failed.'));
  await press(page, 'Reload…');
  await press(page, 'Reload');
  await page.getByRole('alert').getByText('n2: the reload of store.service has failed.').waitFor();
  await page.getByText('The log of shop-unit on n2 can have the reason.').waitFor();
  await inspect(page, 'reload-failed');
  await page.keyboard.press('Escape');

  await press(page, 'Reload…');
  await page.getByText('crm resource reload shop', { exact: true }).waitFor();
  await inspect(page, 'reload');
  await press(page, 'Reload');
  await page.getByText('shop-unit is reloaded on n2.').waitFor();
  await inspect(page, 'reloaded');
  await page.keyboard.press('Escape');
  await expectFocus(page, page.getByRole('button', { name: 'Reload…' }));
}

async function showObstacle({ page, cluster }: Scene): Promise<void> {
  const { cib } = withObstacle(cluster.status, 'shop-unit', 'n1', '/usr/bin/store is missing');
  const input = [...walk(cib)].find(({ name }) => name === 'node_check');
  cluster.send({ kind: 'cib', operation: 'create', section: 'status', input });
  cluster.run(5000);

  await page.keyboard.type('/shop\n');
  await expectFact(page, 'Nodes', /n1: not ready, checked .*store is missing on n1/);
  await inspect(page, 'service-not-ready');
  await press(page, /^n1.* active$/);
  await page.locator('.panel').getByText('n1 is not ready for shop-unit').waitFor();
  await inspect(page, 'node-not-ready');

  const problem = page.getByRole('listitem').filter({ hasText: 'After a repair,' });
  await problem.getByRole('button', { name: 'Check again' }).click();
  // Simulated hosts run no check: test/lab/node-tasks.test.ts has real ones.
  for (const node of ['n1', 'n2', 'n3']) await page.getByText(`${node} has stored no result`).waitFor();
  await inspect(page, 'check');

  cluster.send({ kind: 'cib', operation: 'delete', xpath: '//node_check' });
  cluster.run(5000);
}

const expectFocus = (page: Page, place: Locator): Promise<void> =>
  place.and(page.locator(':focus')).waitFor();

async function keepFocus({ page, cluster }: Scene): Promise<void> {
  const button = (name: string | RegExp): Locator => page.getByRole('button', { name });
  const node = button(/^n1.* active$/);
  await node.press('Enter');
  await expectFocus(page, page.locator('.panel'));
  await button('Reboot or stop…').press('Enter');
  await page.getByRole('dialog').waitFor();
  await page.keyboard.press('Escape');
  await expectFocus(page, button('Reboot or stop…'));
  await page.keyboard.press('Escape');
  await expectFocus(page, node);

  cluster.kill('shop-unit');
  cluster.run(30_000);
  await button('Clear the failure…').press('Enter');
  await page.getByText('The cluster would accept').waitFor();
  await expectFocus(page, page.getByRole('main'));
  await button(/^Commit, /).press('Enter');
  await page.getByRole('region', { name: 'Committed' }).waitFor();
  await page.locator('main:focus-within').waitFor();
  cluster.run(90_000);
}

async function loseNode({ page, cluster }: Scene): Promise<void> {
  cluster.breakFencing();
  cluster.destroy('n2');
  cluster.run(90_000);
  const problem = page.getByRole('listitem').filter({ hasText: 'n2 is lost.' });
  await problem.getByRole('button', { name: 'Confirm as off…' }).waitFor();
  await problem.getByText('A warning in the monitoring.').waitFor();
  assert.match(
    (await problem.getByRole('link', { name: 'Manual' }).getAttribute('href')) ?? '',
    /troubleshooting/,
  );
  await page.getByText(/1 lost node, \d+ failed attempts to fence/).waitFor();

  const expectPlainWords = async (): Promise<void> => {
    await waitUntilComplete(page);
    const text = (await page.getByRole('main').textContent()) ?? '';
    assert.doesNotMatch(text, /unclean|no longer part|crm node fence|stonith_admin|\d fencing/i);
  };
  await press(page, 'n2 is lost.');
  await page.locator('.panel header').getByText('lost', { exact: true }).waitFor();
  await expectPlainWords();
  await inspect(page, 'lost-node');

  await page.getByRole('gridcell', { name: /^shop-unit on n2/ }).click();
  await page.locator('.reasons').getByText('n2 is lost').first().waitFor();
  await expectFact(page, 'State', /^May be down since/);
  await expectFact(page, 'Nodes', /n2: lost/);
  await expectPlainWords();
  await inspect(page, 'service-on-lost-node');
  await page.keyboard.press('Escape');
  await inspect(page, 'problems');

  await page.keyboard.type('/stop front\n');
  await page.locator('.reasons').getByText('n2 is lost').waitFor();
  await expectPlainWords();

  await page.keyboard.type('gw');
  await page.getByRole('treegrid').waitFor();
  await expectPlainWords();
}
