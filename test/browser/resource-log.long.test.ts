/** The dialog with the log of a failed service. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TaskAnswer } from '../../src/core/messages/node-tasks.ts';
import { HealingCluster } from '../support/clusters/healing-cluster.ts';
import { inspect, skip } from './browsing.ts';
import { openSimulatedPage } from './simulated-page.ts';

const CONFIGURATION = `primitive address Dummy
primitive shop systemd:shop op monitor interval=10s meta migration-threshold=1
group site address shop
location home site 50: n2`;

const MARKUP = '<img src=x onerror="document.title=1"><b>bold</b> &amp;';
const TEXTS = [
  ...Array.from({ length: 40 }, (_, i) => `GET /orders/${i} 200`),
  MARKUP,
  'a bell \x07 rings',
  `\tat ${'org.example.shop.'.repeat(12)}Settings.read(Settings.java:12)`,
  'line 12 has the unknown word colour',
];

/** The executor of n2 has the journal of the unit, and the others refuse. */
function supplyLogs(cluster: HealingCluster): void {
  const lines = TEXTS.map((text, i) => ({ time: 1_767_225_600_000 + 400 * i, text }));
  for (const { executor, member } of cluster.world.nodes) {
    const answer: TaskAnswer =
      member.name === 'n2'
        ? { kind: 'log', unit: 'shop.service', lines, isCut: true }
        : { kind: 'refused', refusal: 'timeout', reason: 'the journal hangs' };
    const handle = executor.handle.bind(executor);
    executor.handle = event => handle(event.kind === 'task-ended' ? { ...event, answer } : event);
  }
}

test('one key leads from the banner of a failure to its log, which is text and is requested only by the user', {
  skip,
  timeout: 600_000,
}, async context => {
  const cluster = new HealingCluster('');
  cluster.change(CONFIGURATION);
  cluster.run(60_000);
  cluster.kill('shop');
  cluster.run(30_000);
  supplyLogs(cluster);
  const page = await openSimulatedPage(context, cluster);
  const requests: string[] = [];
  page.on('request', request => requests.push(...(/resources\/.*\/log.*/.exec(request.url()) ?? [])));

  const button = page.getByRole('region', { name: 'Problems' }).getByRole('button', { name: /^Log of shop/ });
  await button.press('Enter');
  const dialog = page.getByRole('dialog', { name: 'Log of shop' });
  const lines = dialog.getByRole('region', { name: 'Lines of the log' });
  await dialog.getByText('The end of the journal of shop.service on n2').waitFor();
  assert.deepEqual((await lines.locator('code').allTextContents()).slice(40, 42), [MARKUP, 'a bell � rings']);
  assert.equal(await lines.locator('img, b').count(), 0);
  assert.ok(await lines.evaluate(box => box.scrollTop > 0), 'the last lines are visible');
  await inspect(page, 'resource-log');

  cluster.kill('address');
  cluster.change('property batch-limit=7');
  cluster.run(30_000);
  await page.waitForResponse(/v1\/session/);
  assert.equal(requests.length, 1, 'neither time nor a change of the cluster repeats the request');

  await dialog.getByLabel('Node').press('ArrowDown');
  await dialog.getByRole('alert').getByText('No log: the journal hangs.').waitFor();
  await inspect(page, 'resource-log-refused');
  await page.keyboard.press('Tab');
  await Promise.all([page.waitForResponse(/\/log\?/), page.keyboard.press('Enter')]);
  assert.deepEqual(requests.slice(1), Array(2).fill('resources/shop/log?node=n3'));

  await page.keyboard.press('Escape');
  await dialog.waitFor({ state: 'detached' });
  assert.ok(await button.evaluate(element => element === document.activeElement), 'the focus returns');
});
