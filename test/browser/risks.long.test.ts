/** The page of a site that waits for a ticket, on the real server. */

import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { serve } from '@hono/node-server';
import { element } from '../../src/core/xml/element.ts';
import { KEY, startCluster, startServer } from '../support/clusters/simulated-server.ts';
import { createPageFolder, goTo, launchBrowser, openPage, photograph, press, skip } from './browsing.ts';

const SITE = `primitive booth-ip IPaddr2 params ip=10.1.0.9
primitive booth-site ocf:pacemaker:booth-site
group booth booth-ip booth-site
primitive ledger ocf:test:Echo params word=jo passwd=one
property redis_replication: cache_REPL_INFO=punnet
node 3: hamper attributes standby=on`;
/** booth's number for 10.2.0.9. */
const OTHER_SITE = 882987954;
const GREEN = 'rgb(18, 122, 88)';

test('the page shows risks first, and nothing green beside them', {
  skip,
  timeout: 900_000,
}, async context => {
  const { app, call, settle, services, folder } = await startServer(context, startCluster());
  cpSync(join(await createPageFolder(), 'page'), folder, { recursive: true });
  const change = async (update: string) => {
    assert.equal((await call('POST changes', { body: { update } })).status, 200);
    await settle();
  };
  const setLease = async (granted: boolean, seconds: number) => {
    const expires = Math.floor(services.cluster.clock().now / 1000) + seconds;
    const tickets = element('tickets', {}, [
      element('ticket_state', { id: 'east', owner: OTHER_SITE, granted, expires }),
    ]);
    await services.cluster.request(
      { kind: 'cib', operation: 'modify', section: 'status', input: element('status', {}, [tickets]) },
      services.account,
    );
    await settle();
  };
  await change(SITE);
  await change('rsc_ticket guard east: ledger');
  await change('primitive ledger ocf:test:Echo params word=al passwd=two');
  await setLease(false, 86_400);
  // The simulated clock is far behind the browser's. The first heartbeat brings it, and is held back here.
  const heartbeat = Promise.withResolvers<void>();
  const readLocalNode = services.cluster.readLocalNode.bind(services.cluster);
  context.mock.method(services.cluster, 'readLocalNode', (...args) =>
    heartbeat.promise.then(() => readLocalNode(...args)),
  );
  const browser = await launchBrowser(context);
  const { port } = await new Promise(resolve => {
    const server = serve({ fetch: app.fetch, hostname: '127.0.0.1', port: 0 }, resolve);
    context.after(() => void server.close());
  });
  const page = await openPage(browser, `http://127.0.0.1:${port}/?key=${KEY}`);

  const expectRisk = async (name: string, text: RegExp) => {
    await page.getByRole('region', { name: 'Risks' }).getByText(text).waitFor();
    await page.getByRole('button', { name: /^Commit, .*despite/, disabled: false }).waitFor();
    await photograph(page, name);
    const colours = await page
      .locator('main .symbol')
      .evaluateAll(symbols => symbols.map(symbol => getComputedStyle(symbol).color));
    assert.ok(colours.length > 0 && !colours.includes(GREEN));
    assert.doesNotMatch(
      await page.getByRole('main').textContent(),
      /(?:interrupt\w+|touches) nothing|all run|would accept|continue/,
    );
    await press(page, 'Discard');
  };
  const importText = async (text: string) => {
    await goTo(page, 'Configuration');
    await page
      .locator('input[type="file"]')
      .setInputFiles({ name: 'a', mimeType: 'text/plain', buffer: Buffer.from(text) });
    await press(page, 'Show the plan');
  };

  await context.test('a waiting site offers no undo, and revokes through booth', async () => {
    await page.getByText('The site 10.2.0.9 has ticket east').waitFor();
    assert.equal(await page.getByRole('button', { name: 'Undo…' }).count(), 0);
    await photograph(page, 'waiting-site');
    await page.getByRole('link', { name: 'Tickets' }).click();
    await page.getByText('not granted').waitFor();
    heartbeat.resolve();
    await page.getByRole('table').getByText('The site 10.2.0.9 has ticket east').waitFor();
    await photograph(page, 'booth-tickets');
    await press(page, 'Revoke…');
    await page.getByText('booth revoke -s 10.1.0.9 east').waitFor();
    await photograph(page, 'booth-revoke');
    await page.keyboard.press('Escape');
  });

  await context.test('an undo names the ticket that it removes, and the password that it keeps', async () => {
    const { body: entries } = await call('GET history');
    for (const [subject, text] of [
      ['guard', /two sites/],
      ['ledger', /passwords of ledger stay/],
    ]) {
      const { id } = entries.findLast(
        ({ kind, subjects }) => kind === 'configuration' && subjects.includes(subject),
      );
      await goTo(page, 'History');
      await page.locator(`a[href$="event=${id}"]`).last().click();
      await press(page, 'Undo…');
      await expectRisk(`undo-${subject}`, text);
    }
  });

  await context.test('an old file names the note that it rewinds', async () => {
    await importText(
      'property redis_replication: cache_REPL_INFO=pannier\nnode 3: hamper\nprimitive booth-ip IPaddr2 params ip=10.1.0.8',
    );
    await expectRisk('old-file', /note cache_REPL_INFO from punnet to pannier/);
  });

  await context.test('an import of 300 resources gets its plan', async () => {
    const session = await page.context().newCDPSession(page);
    await session.send('Performance.enable', { timeDomain: 'threadTicks' });
    const readSeconds = async () =>
      (await session.send('Performance.getMetrics')).metrics.filter(({ name }) =>
        /^(?:Thread|Process)Time$/.test(name),
      );
    const [begin, before] = [Date.now(), await readSeconds()];
    await importText(
      Array.from(
        { length: 300 },
        (_, i) => `primitive r${i} ocf:test:Echo params word=a op monitor interval=10s`,
      ).join('\n'),
    );
    await page.getByRole('button', { name: /^Commit, /, disabled: false }).waitFor();
    const times = (await readSeconds()).map(
      ({ name, value }, i) => `${name} ${(value - before[i].value).toFixed(1)} s`,
    );
    context.diagnostic(`${Date.now() - begin} ms; processor: ${times.join(', ')}`);
    await page.getByText('And 260 further changes').waitFor();
    await photograph(page, 'large-import');
    await press(page, 'Discard');
  });

  await context.test('an expired lease is a failure', async () => {
    await setLease(true, -60);
    await goTo(page, 'Overview');
    await page
      .locator('li.failed')
      .getByText(/its lease has expired/)
      .waitFor();
    await photograph(page, 'expired-lease');
  });
  assert.deepEqual(await page.pageErrors(), []);
});
