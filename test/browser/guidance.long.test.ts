/** The manual and the dialog "Add a service", on the real server of a simulated cluster. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { getPagePath } from '../../src/page/manual-paths.ts';
import type { SteeredCluster } from '../../src/sim/steered-cluster.ts';
import { PAGES } from '../manual/pages.ts';
import { startCluster } from '../support/clusters/simulated-server.ts';
import { assertNoViolations, goTo, inspect, PHONE, press, skip, TIMEOUT_MS } from './browsing.ts';
import { openSimulatedPage } from './simulated-page.ts';

const POLL_MS = 500;

interface Scene {
  readonly page: Page;
  readonly cluster: SteeredCluster;
}

const SCENARIOS: Readonly<Record<string, (scene: Scene) => Promise<void>>> = {
  'the manual needs no other server, obeys the policy, and leads back to the cluster': readManual,
  'each page of the manual fits a phone, and passes axe-core': checkAllPages,
  'a form opens its section of the manual, and keeps its values': followLink,
  'the form of a resource begins with the options for its kind': orderOptions,
  'the dialog shows the configuration while the user types, and names each wrong field': typeMistakes,
  'one dialog and one commit add an application for all hosts': addStateless,
  'a slow unit gets its time, as a service and as a resource': addSlowUnits,
  'a cancelled dialog leaves no draft, and an existing draft is not committed unseen': keepDraft,
};

test('the page guides a new user', { skip, timeout: 900_000 }, async context => {
  const cluster = startCluster();
  const page = await openSimulatedPage(context, cluster);
  const { origin } = new URL(page.url());

  for (const [title, run] of Object.entries(SCENARIOS))
    await context.test(title, async () => {
      await page.goto(origin);
      await page.getByRole('treegrid').waitFor();
      await run({ page, cluster });
      assert.deepEqual(await page.pageErrors(), []);
    });
});

/** The committed one, in crm syntax. */
const readConfiguration = (page: Page): Promise<string> =>
  page.evaluate("fetch('api/v1/configuration').then(reply => reply.text())");

async function openTab(page: Page, click: () => Promise<void>): Promise<Page> {
  const [tab] = await Promise.all([page.waitForEvent('popup'), click()]);
  await tab.waitForLoadState();
  return tab;
}

async function readManual({ page }: Scene): Promise<void> {
  const { origin } = new URL(page.url());
  const manual = await openTab(page, () => goTo(page, 'Manual'));
  await inspect(manual, 'manual-index');

  // Chromium reports a missing file and a violation of the policy on its console.
  const complaints: string[] = [];
  manual.on('console', message => complaints.push(message.text()));
  manual.on('request', request => request.url().startsWith(origin) || complaints.push(request.url()));
  for (const name of ['Your own application', 'Web page', 'Problems', 'changelog']) {
    await manual.getByRole('link', { name: 'Manual of' }).click();
    await manual.getByRole('link', { name, exact: true }).click();
    await manual.waitForURL(url => !url.pathname.endsWith('README.html'));
    await inspect(manual, `manual-${name.toLowerCase().replaceAll(' ', '-')}`);
  }
  await manual.getByRole('link', { name: 'the rules for Prometheus' }).first().click();
  await manual.getByRole('link', { name: 'Download this file' }).waitFor();
  await inspect(manual, 'manual-example');
  assert.deepEqual(complaints, []);

  await manual.getByRole('link', { name: 'To the cluster' }).click();
  await manual.getByRole('treegrid').waitFor();
  await manual.close();
}

async function checkAllPages({ page }: Scene): Promise<void> {
  const phone = await page.context().browser().newPage({ viewport: PHONE });
  for (const path of [...PAGES.keys()].filter(path => path.startsWith('docs/'))) {
    await phone.goto(new URL(getPagePath(path), page.url()).href);
    assert.equal(await phone.evaluate('document.documentElement.scrollWidth'), PHONE.width, path);
    await assertNoViolations(phone, path);
  }
  await phone.close();
}

async function followLink({ page }: Scene): Promise<void> {
  await goTo(page, 'Configuration');
  await press(page, /^location /);
  const dialog = page.getByRole('dialog');
  await dialog.getByText(/^location .* 100: /).waitFor();
  await dialog.getByLabel('Runs').selectOption('never');

  const manual = await openTab(page, () => dialog.getByRole('link', { name: 'Manual' }).click());
  assert.match(await manual.locator(':target').textContent(), /location/);
  await dialog.getByText(/^location .* -inf: /).waitFor();
}

async function orderOptions({ page }: Scene): Promise<void> {
  await goTo(page, 'Draft');
  await press(page, 'Form');
  await page.getByRole('combobox', { name: /^Resource/ }).selectOption('res-Www-IP');
  await page.locator('h4:text("Options for the cluster") + .field').getByLabel('reset-connections').waitFor();

  await page.getByRole('combobox', { name: /^Resource/ }).selectOption('res-Apache');
  await page.getByLabel('check-url', { exact: true }).waitFor();
  await inspect(page, 'resource-form');
}

const fill = (page: Page, label: string, text: string) => page.getByLabel(label, { exact: true }).fill(text);

async function typeMistakes({ page }: Scene): Promise<void> {
  await press(page, 'Add a service');
  await page.getByText('crm script run postgresql').waitFor();
  await inspect(page, 'add-service-kinds');
  await press(page, /^Your own application/);
  assert.ok(await page.getByRole('radio', { name: /^No\..*local data stay behind/ }).isChecked());

  const preview = page.getByRole('region', { name: 'Its configuration' });
  await fill(page, 'Systemd unit', 'shop');
  await preview.getByText(/systemd:shop.*group shop shop-unit/s).waitFor();
  await fill(page, 'Address', '192.0.2');
  await press(page, 'Next');
  await page.getByRole('alert').getByText('Correct the marked fields: Address').waitFor();
  await page.getByText('Expected an IPv4 or IPv6 address').waitFor();
  await inspect(page, 'add-service-mistake');

  await fill(page, 'Address', '192.0.2.9/24');
  await preview.getByText('ip=192.0.2.9 cidr_netmask=24').waitFor();
  await fill(page, 'Name', 'res-Mail');
  await press(page, 'Next');
  await page.getByRole('alert').getByText('exists already').waitFor();
}

async function addStateless({ page, cluster }: Scene): Promise<void> {
  await press(page, 'Add a service');
  await press(page, /^Your own application/);
  await fill(page, 'Systemd unit', 'proxy');
  await fill(page, 'Address', '192.0.2.9');
  await page.getByRole('radio', { name: /^Yes/ }).check();
  await fill(page, 'URL to check', 'http://127.0.0.1:8404/');
  await page.getByText('clone proxy proxy-unit').waitFor();
  await inspect(page, 'add-service-fields');

  await press(page, 'Next');
  await page.getByText('Let the program listen on all addresses').waitFor();
  await inspect(page, 'add-service-conditions');

  await press(page, 'Show the plan');
  await page.getByText('The cluster would accept').waitFor();
  await inspect(page, 'add-service-plan');
  assert.doesNotMatch(await readConfiguration(page), /proxy/);

  await press(page, 'Commit, interrupting nothing');
  for (const end = Date.now() + TIMEOUT_MS; await page.getByRole('dialog').isVisible(); await wait(POLL_MS)) {
    assert.ok(Date.now() < end, 'the commit has not closed the dialog');
    cluster.run(POLL_MS);
  }
  assert.match(await readConfiguration(page), /clone proxy proxy-unit/);
  await page.locator('.panel:focus').getByRole('heading', { name: 'proxy', exact: true }).waitFor();
}

async function addSlowUnits({ page }: Scene): Promise<void> {
  await goTo(page, 'Configuration');
  await page.getByRole('searchbox', { name: 'Find an agent' }).fill('systemd:echo');
  await press(page, /^echo systemd/);
  await fill(page, 'Name', 'plain');
  await fill(page, 'word', 'hello');
  await press(page, 'Add to draft');
  const changes = page.getByRole('region', { name: 'Changes' });
  await changes.filter({ hasText: /primitive plain .*timeout=310s/s }).waitFor();

  await goTo(page, 'Overview');
  await press(page, 'Add a service');
  await press(page, /^Your own application/);
  await fill(page, 'Systemd unit', 'echo@shop');
  await fill(page, 'Address', '192.0.2.11');
  await press(page, 'Next');
  await press(page, 'Add to draft');
  await changes.filter({ hasText: /systemd:echo@shop [^:]*timeout=310s/ }).waitFor();
  await press(page, /^Discard/);
}

async function keepDraft({ page }: Scene): Promise<void> {
  const fillAddress = async (): Promise<void> => {
    await press(page, 'Add a service');
    await press(page, /^An address alone/);
    await fill(page, 'Address', '192.0.2.10');
    await press(page, 'Next');
  };
  await fillAddress();
  await page.getByText('The cluster would accept').waitFor();
  await press(page, 'Cancel');
  await goTo(page, 'Draft');
  await page.getByText('no changes').first().waitFor();

  await page.getByRole('searchbox').fill('unmanage res-Mail');
  await page.keyboard.press('Enter');
  await page.getByText('The cluster would accept').waitFor();
  await goTo(page, 'Overview');
  await fillAddress();
  await press(page, 'Add to draft');
  await page.getByText('2 changes, nothing is committed yet').waitFor();
  assert.doesNotMatch(await readConfiguration(page), /virtual-ip|is-managed/);
}
