/** The first screen during an outage names the services that are down, the cause and the next step. */
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { serve } from '@hono/node-server';
import { HealingCluster } from '../../src/testing/healing-cluster.ts';
import { KEY, startServer } from '../../src/testing/simulated-server.ts';
import { createPageFolder, launchBrowser, openPage, photograph, press, skip } from './browsing.ts';

const SERVICES = ['web', 'shop', 'jobs', 'mail'];
const CONFIGURATION = `${[...SERVICES, 'db'].map(id => `primitive ${id} Dummy op monitor interval=10s`).join('\n')}
clone database db meta promotable=true
node 3: n3 attributes master-db=10
location home { ${SERVICES.join(' ')} } 50: n2`;

async function expectOnFirstScreen(page, texts) {
  for (const viewport of [
    { width: 390, height: 700 },
    { width: 1440, height: 900 },
  ]) {
    await page.setViewportSize(viewport);
    for (const text of texts) {
      const { y, height } = await page
        .getByRole('region', { name: 'Problems' })
        .getByText(text)
        .boundingBox();
      assert.ok(y + height < viewport.height, `${text} at ${viewport.width} pixels`);
    }
  }
}

test('the page shows the services that are down, each cause once, and the next step', {
  skip,
  timeout: 900_000,
}, async context => {
  const cluster = new HealingCluster('');
  cluster.change(CONFIGURATION);
  cluster.run(60_000);
  const repair = cluster.inject({ service: new RegExp(SERVICES.join('|')) });
  for (const id of SERVICES) cluster.kill(id);
  cluster.run(110_000);
  const { app, folder } = await startServer(context, cluster);
  cpSync(join(await createPageFolder(), 'page'), folder, { recursive: true });
  const browser = await launchBrowser(context);
  const { port } = await new Promise(resolve => {
    const server = serve({ fetch: app.fetch, hostname: '127.0.0.1', port: 0 }, resolve);
    context.after(() => void server.close());
  });
  const page = await openPage(browser, `http://127.0.0.1:${port}/?key=${KEY}`);

  await expectOnFirstScreen(page, [
    /^web, shop, jobs, mail are down since/,
    /The start returned 'error'.* Attempt 4 follows at/,
    'Try now',
  ]);
  await photograph(page, 'many-failures');
  assert.equal(
    await page.getByRole('button', { name: 'Undo…' }).count(),
    0,
    'the services have run since their creation',
  );
  repair();
  const [response] = await Promise.all([page.waitForResponse(/v1\/changes/), press(page, 'Try now')]);
  assert.equal(response.status(), 200);
  cluster.run(6000);
  for (const id of SERVICES) assert.equal(cluster.locate(id).length, 1, id);

  cluster.breakFencing();
  cluster.destroy('n3');
  cluster.run(120_000);
  await expectOnFirstScreen(page, [
    /database.* may be down since/,
    /n3 is lost.*The last attempt failed/,
    'Fence…',
  ]);
  await photograph(page, 'primary-lost');
});
