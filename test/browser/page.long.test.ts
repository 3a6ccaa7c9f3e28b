/** The web page, in a browser, against the cluster of `npm start`. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Browser, Locator, Page } from 'playwright-core';
import { RunningDemo } from '../end-to-end/running-demo.ts';
import {
  commit,
  goTo,
  inspect,
  launchBrowser,
  openPage,
  photograph,
  press,
  skip,
  TIMEOUT_MS,
  waitUntilComplete,
} from './browsing.ts';

interface Scene {
  readonly demo: RunningDemo;
  readonly browser: Browser;
  readonly page: Page;
}

const SCENARIOS: Readonly<Record<string, (scene: Scene) => Promise<void>>> = {
  'a killed service is a problem until its cleanup, and its event has a cost': killService,
  'the forecast of a standby equals the transition, and its replay': putInStandby,
  'the second of two users sees the first change, and none is lost': commitTwice,
  'every cell has an explanation, and a committed remedy has its effect': applyRemedies,
  'the keyboard alone searches, explains, changes and commits': useKeyboard,
  'forms and completion come from the metadata of agents': useMetadata,
  'the forms for groups, operations, options, maintenance, tickets and fence devices write the draft':
    useForms,
  'a move is stated as its intent, and its undo offers the move back': moveAndReturn,
  'a reader has no buttons that change the cluster': read,
  'the demo delivers the manual': openManual,
  'assumed failures show the recovery': assumeFailures,
  'fence devices and alerts are tested, and a token is created': administer,
  'an export that is imported into the emptied cluster is exported with the same bytes': exportAndImport,
  'without its node, the page loses its colours and continues on another node': loseServer,
};

test('the web page of the demo', { skip, timeout: 1_800_000 }, async context => {
  const browser = await launchBrowser(context);
  const demo = await RunningDemo.start({ hasPage: true });
  context.after(() => demo.stop().then(() => demo.remove()));
  // A failure that the cluster clears would change the plan of another scenario.
  await demo.runTool('crm', ['configure', 'rsc_defaults', 'self-heal=false']);
  await demo.waitUntil(
    'all servers run',
    async () => JSON.parse(await call(demo, 'session')).peers.length === 2,
    TIMEOUT_MS,
  );
  for (const [title, run] of Object.entries(SCENARIOS)) {
    await context.test(title, async () => {
      await waitUntilIdle(demo);
      const page = await openPage(browser, demo.pageUrl);
      try {
        await run({ demo, browser, page });
        assert.deepEqual(await page.pageErrors(), []);
      } catch (cause) {
        throw new Error(`${await page.pageErrors()} The page shows: ${await page.textContent('body')}`, {
          cause,
        });
      } finally {
        await page.close();
      }
    });
  }
});

/** A request to the API of the first node, with its key. */
async function call(demo: RunningDemo, path: string, body?: object): Promise<string> {
  const { origin, searchParams } = new URL(demo.pageUrl);
  const headers = { Authorization: `Bearer ${searchParams.get('key')}`, Connection: 'close' };
  const response = await fetch(`${origin}/api/v1/${path}`, {
    headers,
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
  });
  return response.text();
}

/** No action is due or running, and the CIB has not changed during that check. */
const waitUntilIdle = (demo: RunningDemo) =>
  demo.waitUntil(
    'the cluster is idle',
    async () => {
      const before = await call(demo, 'status');
      if (before.includes('"busy"') || before.includes('not running"')) return false;
      return (
        JSON.parse(await call(demo, 'plan', {})).actions?.length === 0 &&
        before === (await call(demo, 'status'))
      );
    },
    TIMEOUT_MS,
  );

const region = (page: Page, name: string): Locator => page.getByRole('region', { name, exact: true });
const findActiveCell = (page: Page, place: string): Locator =>
  page.getByRole('gridcell', { name: new RegExp(`^${place}: (runs here|promoted|unpromoted)$`) });

async function appendText(page: Page, text: string): Promise<void> {
  await goTo(page, 'Configuration');
  await page.getByRole('textbox', { name: 'Configuration' }).press('Control+End');
  await page.keyboard.insertText(text);
}

async function undo({ page, demo }: Scene): Promise<void> {
  await waitUntilIdle(demo);
  await goTo(page, 'Draft');
  await press(page, 'Undo…');
  await commit(page);
  await waitUntilIdle(demo);
}

async function killService({ page, demo }: Scene): Promise<void> {
  const problem = page.getByRole('button', { name: /^res-Web failed on / });
  assert.equal(await problem.count(), 0);
  process.kill(demo.findWebServer()?.pid as number, 'SIGKILL');
  await problem.click();
  await page.getByRole('link', { name: /res-Web restarted.* away/ }).waitFor();
  await findActiveCell(page, 'res-Web on \\w+').waitFor();
  await page
    .getByRole('gridcell', { name: /^res-Web on \w+: (could|may)/ })
    .first()
    .click();
  await page.locator('.remedy').waitFor();
  await inspect(page, 'overview');
  await waitUntilIdle(demo);
  await press(page, 'Clear the failure…');
  await commit(page);
  await page.getByText('All is well').waitFor();
}

/** The starts, stops and role changes in the logs of the executors. */
const readExecuted = (demo: RunningDemo): readonly string[] =>
  demo.nodes.flatMap(node =>
    readFileSync(join(demo.nodeFolder(node), 'log/pacemaker-execd.log'), 'utf8')
      .split('\n')
      .filter(line => / (start|stop|promote|demote) of \S+: ok/.test(line))
      .map(line => `${line} on ${node}`),
  );

/** The agent of the replica changes promotion scores, which causes further transitions. So the node has no replica. */
async function putInStandby(scene: Scene): Promise<void> {
  const { page, demo } = scene;
  const label = await page
    .getByRole('gridcell', { name: /^ms-Data-R0 on \w+: (could|may)/ })
    .getAttribute('aria-label');
  const node = / on (\w+)/.exec(label ?? '')?.[1];
  const update = `primitive a ocf:pacemaker:Dummy\nprimitive b ocf:pacemaker:Dummy\ngroup pair a b\nlocation near pair 500: ${node}`;
  // No choice between equal nodes, which could differ after an aborted transition.
  const preferences = ['pair', 'fence-bus'].map(
    id => `\nlocation next-${id} ${id} 200: ${demo.findWebServer()?.node}`,
  );
  await call(demo, 'changes', { update: `${update}${preferences.join('')}` });
  await findActiveCell(page, `b on ${node}`).waitFor();
  await waitUntilIdle(demo);
  await press(page, new RegExp(`^${node}.* active$`));
  await press(page, 'Drain…');
  await page.getByLabel('How').selectOption('standby');
  await press(page, 'Show the plan');
  await page.getByText('The cluster would accept').waitFor();
  await inspect(page, 'draft');
  await press(page, 'List');
  const planned = await region(page, 'What will happen').getByRole('rowheader').allInnerTexts();
  const earlier = new Set(readExecuted(demo));
  await commit(page);
  await page.getByText(`${planned.length} of ${planned.length} actions done`).waitFor();
  await waitUntilIdle(demo);
  const executed = readExecuted(demo)
    .filter(line => !earlier.has(line))
    .map(line => line.replace(/.* (\w+) of (\S+): .* on /, '$1 $2 on '));
  assert.ok(planned.includes(`stop b on ${node}`));
  assert.deepEqual(executed.sort(), planned.sort());
  await goTo(page, 'History');
  await page
    .getByRole('link', { name: /b, a moved/ })
    .last()
    .click();
  await page.getByText(`The scheduler plans the same ${planned.length} actions again.`).waitFor();
  await press(page, 'Show the log');
  await press(page, 'All lines');
  await page.getByText(/ pacemakerd +\[\d+\]/).waitFor();
  await press(page, 'Notices');
  await inspect(page, 'history');
  await press(page, 'Save a report…');
  await photograph(page, 'report');
  const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Save')]);
  assert.match(execFileSync('tar', ['-tzf', await download.path()], { encoding: 'utf8' }), /\/cib\.xml\n/);
  await undo(scene);
  await call(demo, 'changes', {
    steps: ['pair', 'a', 'b', 'next-fence-bus'].map(subject => ({ verb: 'delete', subject })),
  });
}

async function commitTwice({ page, browser, demo }: Scene): Promise<void> {
  const other = await openPage(browser, demo.pageUrl);
  for (const [user, text] of [
    [page, 'tag second res-Web'],
    [other, 'tag first res-Web'],
  ] as const) {
    await appendText(user, text);
    await goTo(user, 'Draft');
    await user.getByText('The cluster would accept').waitFor();
  }
  await commit(other);
  await other.close();
  await region(page, 'Committed meanwhile').getByText('tag first').waitFor();
  await commit(page);
  assert.match(await call(demo, 'configuration'), /tag first.*tag second/s);
}

/** Commits the remedies of two resources; with the environment variable `WEB_ALL_REMEDIES`, all of them. */
async function applyRemedies(scene: Scene): Promise<void> {
  const { page } = scene;
  const cells = await page.getByRole('gridcell').all();
  let committed = 0;
  for (const cell of cells) {
    await cell.click();
    const [place = '', resource = '', node] =
      /^(\S+) on (\w+)/.exec((await cell.getAttribute('aria-label')) ?? '') ?? [];
    const panel = region(page, resource);
    await panel.getByRole('heading', { name: new RegExp(`^Why( not)? on ${node}`) }).waitFor();
    await panel.getByRole('listitem').first().waitFor();
    await waitUntilComplete(page);
    if (!process.env.WEB_ALL_REMEDIES && !['fence-bus', 'res-Web'].includes(resource)) continue;
    if ((await panel.getByText('To run it there').count()) === 0) continue;
    await press(page, 'Show the plan');
    await commit(page);
    await goTo(page, 'Overview');
    await findActiveCell(page, place).waitFor();
    await undo(scene);
    await goTo(page, 'Overview');
    committed += 1;
  }
  assert.ok(cells.length >= 21 && committed >= 2);
}

async function tabTo(page: Page, target: Locator): Promise<void> {
  await target.waitFor();
  for (let count = 0; (await target.and(page.locator(':focus')).count()) === 0; count += 1) {
    assert.ok(count < 200, 'the key Tab does not reach the control');
    await page.keyboard.press('Tab');
  }
}

async function useKeyboard({ page, demo }: Scene): Promise<void> {
  const { keyboard } = page;
  const [first, second] = demo.nodes.toSorted();
  await waitUntilComplete(page);
  await keyboard.type(`/why fence-bus on ${first}\n`);
  await keyboard.press('ArrowRight');
  await page.getByRole('heading', { name: new RegExp(` on ${second}\\?$`) }).waitFor();
  assert.equal(new URL(page.url()).search, `?resource=fence-bus&node=${second}&find=fence-bus`);
  await keyboard.press('Escape');
  const [, address] = / ip=(\S+)/.exec(await call(demo, 'configuration'));
  await keyboard.type(`/${address}\n`);
  await region(page, 'res-Web-IP').waitFor();
  await keyboard.press('Escape');
  for (const verb of ['unmanage', 'manage']) {
    await keyboard.type(`/${verb} res-Web\n`);
    await tabTo(page, page.getByRole('button', { name: 'Commit, interrupting nothing', disabled: false }));
    await keyboard.press('Enter');
    await region(page, 'Committed').waitFor();
    await keyboard.type('go');
    await page
      .getByRole('treegrid')
      .getByText('unmanaged')
      .first()
      .waitFor({ state: verb === 'manage' ? 'detached' : 'visible' });
  }
}

async function openManual({ page }: Scene): Promise<void> {
  const [manual] = await Promise.all([page.waitForEvent('popup'), goTo(page, 'Manual')]);
  await manual.getByRole('link', { name: 'Troubleshooting', exact: true }).click();
  await manual.getByRole('heading', { name: 'Troubleshooting', exact: true }).waitFor();
}

async function useMetadata({ page }: Scene): Promise<void> {
  await appendText(page, 'primitive extra ocf:pacemaker:ping params host_l');
  await page.keyboard.press('Control+Space');
  await page.getByRole('option', { name: /^host_list=/ }).click();
  await page.keyboard.insertText('localhost ');
  await inspect(page, 'configuration');
  await page.getByLabel('Find an agent').fill('pacemaker:Dummy');
  await photograph(page, 'search');
  await press(page, /^Dummy/);
  await page.getByLabel('Name', { exact: true }).fill('added');
  await page.getByText(/\d+ optional/).click();
  await page.getByLabel('fake').fill('one');
  await inspect(page, 'add');
  await press(page, 'Add to draft');
  await press(page, 'Form');
  await page.getByRole('combobox', { name: /^Resource/ }).selectOption('added');
  await page.getByLabel('fake').fill('two');
  await press(page, 'Difference');
  for (const text of ['fake=two', 'host_list=localhost', 'The cluster would accept'])
    await page.getByText(text).waitFor();
}

async function useForms({ page, demo }: Scene): Promise<void> {
  const dialog = page.getByRole('dialog');
  const open = async (name: RegExp, title = 'Configuration'): Promise<void> => {
    await goTo(page, title);
    await press(page, name);
  };
  const submit = async (name: string, action: string): Promise<void> => {
    await photograph(page, name);
    await dialog.getByRole('button', { name: action }).click();
    await dialog.waitFor({ state: 'detached' });
  };
  await goTo(page, 'Configuration');
  await importText(page, ['x', 'y', 'z'].map(id => `primitive ${id} ocf:pacemaker:Dummy\n`).join(''));
  await region(page, 'Changes').waitFor();
  await open(/^group /);
  for (const id of ['x', 'y', 'z']) await dialog.getByLabel('Add a member').selectOption(id);
  await press(page, 'Start z earlier');
  await submit('group', 'Add to draft');
  await open(/^Cluster options /);
  await dialog.getByLabel('no-quorum-policy').fill('freeze');
  await submit('options', 'Show the plan');
  await open(/^Maintenance /);
  await dialog.getByLabel('Of').selectOption('resource res-Web');
  await submit('maintenance', 'Begin maintenance');
  await open(/^ticket /);
  await dialog.getByRole('textbox', { name: 'Ticket' }).fill('north');
  await dialog.getByRole('combobox', { name: /^Resource/ }).selectOption('y-group');
  await submit('ticket', 'Add to draft');
  await press(page, 'Form');
  await page.getByRole('combobox', { name: /^Resource/ }).selectOption('x');
  await press(page, 'Operations…');
  await dialog.getByText('Without a monitor').waitFor();
  for (const _ of ['monitor', 'start']) await press(page, 'Add an operation');
  await submit('operations', 'Show the plan');
  const [node] = demo.nodes;
  // The agent is part of Debian's package fence-agents.
  await open(new RegExp(`^Add a device for ${node}`), 'Fencing');
  await photograph(page, 'fence-agent');
  await press(page, /^fence_ipmilan/);
  for (const [label, value] of Object.entries({ Address: '127.0.0.1', User: 'admin', Password: 'swordfish' }))
    await dialog.getByLabel(label, { exact: true }).fill(value);
  assert.doesNotMatch((await dialog.textContent()) ?? '', /swordfish/);
  await submit('fence-device', 'Add to draft');
  await page.getByText('Put res-Web in maintenance').waitFor();
  await page.getByText('The cluster would accept').waitFor();
  const text = (await region(page, 'Changes').textContent()) ?? '';
  for (const part of [
    'group y-group x z y',
    'no-quorum-policy=freeze',
    'north: y-group',
    'op monitor',
    `pcmk_host_list=${node}`,
  ])
    assert.ok(text.includes(part), part);
  assert.doesNotMatch(text, /swordfish/);
  assert.equal(await page.locator('del').getByText('primitive').count(), 0);
  await photograph(page, 'forms');
}

async function moveAndReturn(scene: Scene): Promise<void> {
  const { page, demo } = scene;
  const [home, other] = demo.nodes;
  const update =
    'primitive site ocf:pacemaker:Dummy meta resource-stickiness=100\nrsc_ticket site-north north: site';
  await call(demo, 'changes', { update: `${update}\nlocation site-home site 10: ${home}` });
  await goTo(page, 'Configuration');
  await press(page, 'Tickets');
  await press(page, 'Grant…');
  await page.getByLabel(/^Type/).fill('north');
  await photograph(page, 'grant');
  await press(page, 'Grant');
  await page.getByRole('button', { name: 'Revoke…' }).waitFor();
  await photograph(page, 'tickets');
  await goTo(page, 'Overview');
  await findActiveCell(page, `site on ${home}`).waitFor();
  await page.keyboard.type(`/move site ${other}\n`);
  await page.getByText(`Move site to ${other} for an hour`).waitFor();
  await commit(page);
  await waitUntilIdle(demo);
  await press(page, 'Undo…');
  await region(page, 'Bring the services back?').getByText(`site ran on ${home} before`).waitFor();
  await photograph(page, 'return');
  await press(page, 'Move it back');
  await page.getByText(`Move site to ${home} for an hour`).waitFor();
  await press(page, 'Commit, moving 1 resource');
  await region(page, 'Committed').waitFor();
  await goTo(page, 'Overview');
  await findActiveCell(page, `site on ${home}`).waitFor();
  await call(demo, 'changes', { steps: [{ verb: 'delete', subject: 'site' }] });
}

async function read({ browser, demo }: Scene): Promise<void> {
  const token = { name: 'reader', role: 'view', expires: '2100-01-01T00:00:00Z' };
  const extraHTTPHeaders = {
    Authorization: `Bearer ${JSON.parse(await call(demo, 'tokens', token)).secret}`,
  };
  const page = await openPage(browser, `${new URL(demo.pageUrl).origin}/?resource=res-Web`, {
    extraHTTPHeaders,
  });
  await page.getByRole('banner').getByText('token-reader').waitFor();
  for (const name of ['Overview', 'Configuration', 'History', 'Fencing', 'Alerts', 'Access']) {
    await goTo(page, name);
    await waitUntilComplete(page);
    const changing = page.getByRole('button', {
      name: /…$|^(Test|Send a test|Add to draft|More|Show the log)$/,
    });
    assert.deepEqual(await changing.allInnerTexts(), [], name);
    await photograph(page, `reader-${name}`);
  }
  await page.close();
}

async function assumeFailures({ page, demo }: Scene): Promise<void> {
  const node = demo.findWebServer()?.node as string;
  await goTo(page, 'What if');
  await page.getByRole('combobox', { name: node }).selectOption('fails');
  await page.getByText(new RegExp(`^res-Web moves from ${node} to `)).waitFor();
  await findActiveCell(page, `res-Web on (?!${node})\\w+`).waitFor();
  assert.equal(new URL(page.url()).search, `?page=what-if&lost=${node}`);
  await inspect(page, 'what-if');
  await press(page, 'Each pair');
  await page.getByRole('link', { name: / and / }).first().click();
  await page.getByText('Too few nodes remain for quorum.').waitFor();
}

async function administer({ page, demo }: Scene): Promise<void> {
  await goTo(page, 'Fencing');
  await press(page, 'Test');
  await page.getByText('The device answers').waitFor();
  await inspect(page, 'fencing');
  const [program, log] = [join(demo.folder, 'alert'), join(demo.folder, 'alerts.log')];
  writeFileSync(program, '#!/bin/sh\necho "$CRM_alert_desc" >>"$CRM_alert_recipient"\n', { mode: 0o755 });
  await goTo(page, 'Alerts');
  await press(page, 'Add an alert…');
  for (const [name, value] of Object.entries({ Name: 'to-file', Program: program, Recipient: log }))
    await page.getByRole('textbox', { name }).fill(value);
  await page.getByRole('combobox', { name: 'Events' }).selectOption('fencing');
  await press(page, 'Add to draft');
  await commit(page);
  await goTo(page, 'Alerts');
  await press(page, 'Send a test');
  await page.getByText('The agent succeeded').waitFor();
  assert.match(readFileSync(log, 'utf8'), /test of the alert/);
  await inspect(page, 'alerts');
  await goTo(page, 'Access');
  await press(page, 'Create a token…');
  await page.getByLabel('Name').fill('monitoring');
  await press(page, 'Create');
  const headers = { Authorization: `Bearer ${await page.getByText(/^pcmk_/).textContent()}` };
  assert.equal((await fetch(new URL('/api/v1/status', demo.pageUrl), { headers })).status, 200);
  assert.equal(
    (await fetch(new URL('/api/v1/nodes/hamper/standby', demo.pageUrl), { headers, method: 'POST' })).status,
    403,
  );
  await press(page, 'Close');
  await page.getByRole('rowheader', { name: 'monitoring' }).waitFor();
  await inspect(page, 'access');
  await Promise.all([page.waitForEvent('load'), press(page, 'Log out')]);
  await page.getByLabel('Password').waitFor();
  await inspect(page, 'login');
}

async function importText(page: Page, text: string, method?: 'replace'): Promise<void> {
  const file = { name: 'a.crm', mimeType: 'text/plain', buffer: Buffer.from(text) };
  await page.locator('input[type="file"]').setInputFiles(file);
  if (method !== undefined) await page.getByLabel('Method').selectOption(method);
  await photograph(page, 'import');
  await press(page, 'Show the plan');
}

async function exportAndImport({ page, demo }: Scene): Promise<void> {
  const exportText = async (): Promise<string> => {
    await page.goto(`${demo.pageUrl}&page=configuration`);
    const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Export')]);
    return readFileSync(await download.path(), 'utf8');
  };
  const exported = await exportText();
  // Deleted resources stop in any order, and the file system cannot stop before the web server.
  for (const id of ['grp-Ip-Fs-Web', 'ms-Data-R0'])
    await call(demo, `resources/${id}/stop`, {}).then(() => waitUntilIdle(demo));
  await exportText();
  const emptyFile = 'property stonith-enabled=false\n';
  await importText(page, emptyFile, 'replace');
  await page.getByText(/removes the last fencing \(fence-bus\)/).waitFor();

  // As the refusal advises, fencing is switched off by a change of its own.
  await demo.runTool('crm', ['--yes', 'configure', 'property', 'fencing-enabled=false']);
  await exportText();
  await importText(page, emptyFile, 'replace');
  await press(page, /^Commit, stopping/);
  await page
    .getByLabel(/^Type/)
    .fill(/“(.+)”/.exec((await page.getByText(/^Type “/).textContent()) ?? '')?.[1] ?? '');
  await press(page, 'Delete');
  await region(page, 'Committed').waitFor();
  await waitUntilIdle(demo);
  assert.doesNotMatch(await exportText(), /primitive/);
  await importText(page, exported, 'replace');
  await commit(page);
  assert.equal(await exportText(), exported);
  assert.match(exported, /primitive res-Web /);
}

async function loseServer({ page, demo }: Scene): Promise<void> {
  await page.getByRole('banner').getByText('hacluster').waitFor();
  await appendText(page, 'tag travels res-Web');
  await goTo(page, 'Overview');
  const { origin } = new URL(page.url());
  // Fencing restarts the node within seconds: the page must not find it again.
  await page.route(`${origin}/api/**`, route => route.abort());
  // The other nodes become reachable after the check of the colours.
  await page.route('**/health/member', route => route.abort());
  await demo.runDemoCommand('power', demo.nodes[0] as string, 'off');
  await page.getByText('No connection since').waitFor();
  assert.equal(
    await page.evaluate('getComputedStyle(document.querySelector(".cell")).filter'),
    'grayscale(1)',
  );
  await page.unroute('**/health/member');
  await page.waitForURL(url => url.origin !== origin);
  await goTo(page, 'Draft');
  await page.getByText('tag travels').waitFor();
  await goTo(page, 'History');
  await page
    .getByRole('link', { name: `${demo.nodes[0]} was fenced` })
    .first()
    .waitFor();

  // A draft can have a typed password, so the storage of the first node keeps no copy.
  await page.route(`${origin}/empty`, route => route.fulfill({ contentType: 'text/html', body: '' }));
  await page.goto(`${origin}/empty`);
  assert.equal(await page.evaluate('sessionStorage.length'), 0);
}
