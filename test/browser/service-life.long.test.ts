/** A person adds a service in the page, operates it, and deletes it again. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import type { Locator, Page } from 'playwright-core';
import { formatText } from '../../src/planning/change.ts';
import { Checker } from '../../src/sim/world/checker.ts';
import { HealingCluster } from '../support/clusters/healing-cluster.ts';
import { goTo, press, skip, TIMEOUT_MS } from './browsing.ts';
import { openSimulatedPage } from './simulated-page.ts';

const POLL_MS = 200;

interface Scene {
  readonly page: Page;
  readonly cluster: HealingCluster;
  /** The starts and stops of the agents since the last call, such as `stop shop-unit`. */
  readonly takeActions: () => readonly string[];
}

/** The server waits for the cluster, whose time advances only here. */
async function runUntilGone({ cluster }: Scene, sign: Locator): Promise<void> {
  for (const end = Date.now() + TIMEOUT_MS; await sign.isVisible(); await wait(POLL_MS)) {
    assert.ok(Date.now() < end, 'the commit has not ended');
    cluster.run(2000);
  }
  cluster.run(30_000);
}

/** Returns the function that fills a further field. */
async function openForm(page: Page) {
  const fill = (label: string, text: string) => page.getByLabel(label, { exact: true }).fill(text);
  await goTo(page, 'Overview');
  await press(page, 'Add a service');
  await press(page, /^Your own application/);
  await fill('Systemd unit', 'shop');
  return fill;
}

async function addService(scene: Scene, { isStateless }: { readonly isStateless: boolean }): Promise<void> {
  const { page } = scene;
  const fill = await openForm(page);
  await fill('Address', '192.0.2.9');
  if (isStateless) await page.getByRole('radio', { name: /^Yes/ }).check();
  await fill('URL to check', 'http://127.0.0.1:8080/');
  await press(page, 'Next');
  await press(page, 'Show the plan');
  await press(page, 'Commit, interrupting nothing');
  await runUntilGone(scene, page.getByRole('dialog'));
  assert.ok(scene.takeActions().includes('start shop-unit'));
}

async function openPanel(page: Page): Promise<void> {
  await goTo(page, 'Overview');
  await page.locator('.id.top', { hasText: /^shop$/ }).click();
}

async function commit(scene: Scene, { typesName = false } = {}): Promise<void> {
  const { page } = scene;
  await press(page, /^Commit, /);
  if (typesName) {
    await page.getByLabel('Type “shop”').fill('shop');
    await press(page, 'Delete');
  }
  await runUntilGone(scene, page.getByRole('button', { name: /^Commit(?:, |ting)/ }));
}

async function deleteService(scene: Scene, { typesName }: { readonly typesName: boolean }): Promise<void> {
  await openPanel(scene.page);
  await press(scene.page, 'More');
  await press(scene.page, 'Delete…');
  await commit(scene, { typesName });
}

async function stopAndDelete(scene: Scene): Promise<void> {
  await addService(scene, { isStateless: false });
  await openPanel(scene.page);
  await press(scene.page, 'Stop…');
  await commit(scene);
  assert.deepEqual(scene.takeActions(), ['stop shop-unit', 'stop shop-ip']);

  // The watch of its cable still runs, and needs no confirmation.
  await deleteService(scene, { typesName: false });
  assert.deepEqual([...new Set(scene.takeActions())], ['stop shop-carrier-watch']);
}

async function operateAndDelete(scene: Scene): Promise<void> {
  const { page, cluster } = scene;
  await addService(scene, { isStateless: true });
  const [holder] = cluster.locate('shop-ip');
  const spare = ['n1', 'n2'].find(node => node !== holder) ?? '';

  await openPanel(page);
  await page.locator('.panel .tabs').getByRole('button', { name: spare }).click();
  await press(page, `Restart on ${spare}…`);
  await commit(scene);
  assert.deepEqual(scene.takeActions(), ['stop shop-unit', 'start shop-unit']);

  await openPanel(page);
  await press(page, 'Move…');
  await page.getByRole('dialog').locator('select[name="node"]').selectOption(spare);
  await press(page, 'Show the plan');
  await commit(scene);
  assert.deepEqual(scene.takeActions(), ['stop shop-ip', 'start shop-ip']);
  assert.deepEqual(cluster.locate('shop-ip'), [spare]);

  await deleteService(scene, { typesName: true });
}

async function scaleAndDelete(scene: Scene): Promise<void> {
  const { page, cluster } = scene;
  // The deletion before this scene has left its stops in the list.
  scene.takeActions();

  const fill = await openForm(page);
  await page.getByText('More settings').click();
  await fill('Copies', '1');
  await fill('New variable', 'GREETING');
  await press(page, 'Add the variable');
  await fill('Variable GREETING', 'good day');
  await press(page, 'Next');
  await press(page, 'Show the plan');
  await press(page, 'Commit, interrupting nothing');
  await runUntilGone(scene, page.getByRole('dialog'));
  assert.match(formatText(cluster.status.cib), /env-GREETING="good day"/);
  assert.deepEqual(scene.takeActions(), ['start shop-unit']);

  await openPanel(page);
  await press(page, 'Copies…');
  await page.getByRole('spinbutton', { name: 'Copies' }).fill('2');
  await press(page, 'Show the plan');
  await commit(scene);
  assert.deepEqual(scene.takeActions(), ['start shop-unit']);
  assert.equal(cluster.locate('shop-unit').length, 2);

  await deleteService(scene, { typesName: true });
}

test('the life of a service in the page', { skip, timeout: 900_000 }, async context => {
  const cluster = new HealingCluster('');
  cluster.run(60_000);
  const first = formatText(cluster.status.cib);

  const actions: string[] = [];
  const watcher = new Checker();
  watcher.actionStarted = ({ service, action }) => {
    if (action === 'start' || action === 'stop') actions.push(`${action} ${service}`);
  };
  cluster.world.addChecker(watcher);
  const page = await openSimulatedPage(context, cluster);
  const scene = { page, cluster, takeActions: () => actions.splice(0) };

  for (const [title, run] of [
    ['Delete after a Stop starts nothing, and leaves nothing', stopAndDelete],
    [
      'Restart and Move of a stateless service spare the other copies, and Delete leaves nothing',
      operateAndDelete,
    ],
    ['an application with a variable gets a second copy, and its first one keeps running', scaleAndDelete],
  ])
    await context.test(title, async () => {
      try {
        await run(scene);
      } catch (cause) {
        throw new Error(`The page shows: ${await page.textContent('body')}`, { cause });
      }
      assert.deepEqual(
        ['shop-unit', 'shop-ip', 'shop-carrier-watch'].flatMap(id => cluster.locate(id)),
        [],
      );
      assert.equal(formatText(cluster.status.cib), first);
      assert.deepEqual(await page.pageErrors(), []);
    });
});
