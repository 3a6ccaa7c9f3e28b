import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { expectDefined } from '../../src/core/base/assert.ts';
import { formatXml } from '../../src/core/xml/format.ts';
import { readCib } from '../../src/sim/steered-cluster.ts';
import { startCluster } from '../support/clusters/simulated-server.ts';
import { commit, createPageFolder, goTo, inspect, launchBrowser, openPage, press, skip } from './browsing.ts';

test('the playground works from a file, without a network', { skip, timeout: 900_000 }, async context => {
  const url = pathToFileURL(join(await createPageFolder(), 'page/playground.html')).href;
  const page = await openPage(await launchBrowser(context), `${url}?seed=5`, { offline: true });
  const waitForCell = (name: string | RegExp) => page.getByRole('gridcell', { name }).waitFor();
  const open = (text: string) =>
    page
      .locator('input[type="file"]')
      .setInputFiles({ name: 'a', mimeType: 'text/plain', buffer: Buffer.from(text) });

  await context.test(
    'a power failure is followed by fencing and recovery, and the address repeats it',
    async () => {
      const readFencingTime = async () => {
        await press(page, '20×');
        await goTo(page, 'History');
        return page
          .getByRole('link', { name: 'pannier was fenced' })
          .last()
          .locator('time')
          .getAttribute('datetime');
      };
      await waitForCell('res-Mysql on pannier: runs here');
      await press(page, 'Power off pannier');
      const time = await readFencingTime();
      await page.reload();
      assert.equal(await readFencingTime(), time);

      await goTo(page, 'Overview');
      await waitForCell('res-Mysql on punnet: runs here');
      await press(page, 'Pause');
      await inspect(page, 'playground');
    },
  );

  await context.test('a configuration starts a cluster, and a recipe adds to it', async () => {
    await open('primitive db Dummy\nclone dbs db meta promotable=true\nproperty stonith-enabled=false');
    await waitForCell(/^dbs on node\d: promoted/);
    await page.getByRole('searchbox').fill('unmanage dbs');
    await page.keyboard.press('Enter');
    await goTo(page, 'Configuration');
    await press(page, 'Add a service');
    await press(page, /^nginx/);
    await page.getByLabel('Address', { exact: true }).fill('192.0.2.80');
    await press(page, 'Next');
    await page.getByText('The service joins them').waitFor();
    await press(page, 'Add to draft');
    await press(page, 'Graph');
    await page.getByRole('img', { name: 'Order of the actions' }).getByText('start nginx-server').waitFor();
    await commit(page);
    await page.getByText('2 of 2 actions done').waitFor();
  });

  await context.test('in an opened CIB, the harmless part of a draft is committed first', async () => {
    await open(formatXml(expectDefined(readCib(startCluster().world.node(0)), 'CIB')));
    await page.getByText('commits run on paper').waitFor();
    for (const command of ['stop res-Mail', 'unmanage res-Backup']) {
      await page.getByRole('searchbox').fill(command);
      await page.keyboard.press('Enter');
      await page.getByText('The cluster would accept').waitFor();
    }
    await press(page, 'Commit these first…');
    await press(page, 'Commit, interrupting nothing');
    await press(page, 'Commit, stopping 1 resource');
    await goTo(page, 'Overview');
    for (const name of [/res-Mail.*stopped/, /res-Backup.*unmanaged/])
      await page.getByRole('rowheader', { name }).waitFor();
  });

  await context.test('forms add a constraint and move a primary', async () => {
    await goTo(page, 'Configuration');
    await press(page, 'Constraints');
    await page.getByRole('img', { name: 'Constraints' }).getByText('ord-Mysql-before-Www').waitFor();
    if (process.env.SCREENSHOTS !== undefined) await inspect(page, 'constraints');
    await press(page, /^location/);
    for (const [name, value] of Object.entries({
      Resource: 'grp-Www',
      Runs: 'always, if it can',
      On: 'trug',
    }))
      await page.getByRole('combobox', { name, exact: true }).selectOption(value);
    await press(page, 'Add to draft');
    await page.getByText('The cluster would accept').waitFor();
    await goTo(page, 'Overview');
    await press(page, /^ms-Drbd-R0/);
    await press(page, 'Move…');
    await page.getByRole('combobox', { name: 'To', exact: true }).selectOption('punnet');
    await press(page, 'Show the plan');
    await page.getByText('Move the primary of ms-Drbd-R0 to punnet').waitFor();
    await commit(page);
    await goTo(page, 'Overview');
    for (const name of ['ms-Drbd-R0 on punnet: promoted', 'res-Apache on trug: runs'])
      await waitForCell(name);
  });

  assert.deepEqual(await page.pageErrors(), []);
});
