/** The page loses no change of another user, and its statements are true. All scenarios share one simulated cluster and one page. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { formatText } from '../../src/planning/change.ts';
import { readCib } from '../../src/sim/steered-cluster.ts';
import { type SimulatedServer, startCluster, startServer } from '../support/clusters/simulated-server.ts';
import {
  assertNoViolations,
  commit,
  goTo,
  inspect,
  launchBrowser,
  openPage,
  press,
  skip,
} from './browsing.ts';
import { servePage } from './simulated-page.ts';

interface Scene extends SimulatedServer {
  readonly page: Page;
}

const formatLedger = ({ word = 'jo', passwd = 'one', timeout = '20s' }): string =>
  `primitive ledger ocf:test:Echo params word=${word} passwd=${passwd} op monitor interval=10s timeout=${timeout}\n`;
const URLS = ['one', 'two', 'three'].map(key => `https://chat.example/${key}`);
const CONFIGURATION = `${formatLedger({})}primitive vault ocf:test:Echo params word=al passwd=gold op monitor interval=10s
location ledger-on-hamper ledger 100: hamper
alert chat /bin/chat ${URLS.map(url => `to "${url}"`).join(' ')}\n`;

const SCENARIOS: Readonly<Record<string, (scene: Scene) => Promise<void>>> = {
  'two changes of one password are a conflict': changePassword,
  '"Replace by mine" keeps the other changes of the colleague': replaceByMine,
  'a missing agent is a risk for a running resource': useMissingAgent,
  'an import asks for a missing password, and names those that stay': importPasswords,
  'a test, a deletion and an addition reach their own recipient': useRecipients,
  'the test of a fence device shows in both tables': testDevice,
  'each warning has its line, and an error of the draft is not one of a file': markLines,
  'a second location for a node replaces the first': replaceLocation,
  'the search and the forms explain a refusal': explainRefusals,
  'a promotion is listed after its fencing, and the details follow the incident': readHistory,
  'a fencing is a request, and a lost answer does not offer it again': fenceNode,
  'a wrong key has a message': useWrongKey,
};

test('the statements of the page', { skip, timeout: 900_000 }, async context => {
  // The server is on hamper, because pannier will fail.
  const server = await startServer(context, startCluster(CONFIGURATION), 2);
  const browser = await launchBrowser(context);
  const url = await servePage(context, server);
  const page = await openPage(browser, url);
  for (const [title, run] of Object.entries(SCENARIOS))
    await context.test(title, async () => {
      try {
        await run({ ...server, page });
      } catch (cause) {
        const text = await page.textContent('body');
        await page.evaluate('sessionStorage.clear()');
        await page.goto(url);
        throw new Error(`The page shows: ${text}`, { cause });
      }
    });
  assert.deepEqual(await page.pageErrors(), []);
});

const region = (page: Page, name: string): Locator => page.getByRole('region', { name, exact: true });

/** The pictures cost seconds, so they need `SCREENSHOTS`. */
const check = process.env.SCREENSHOTS === undefined ? assertNoViolations : inspect;

const readStored = ({ node }: Scene): string => formatText(readCib(node));

async function commitElsewhere({ call, settle }: Scene, body: object): Promise<void> {
  assert.equal((await call('POST changes', { body })).status, 200);
  await settle();
}

/** Replaces the text of the editor by a changed export. */
async function editText({ page, call }: Scene, edit: (text: string) => string): Promise<void> {
  const { body, headers } = await call('GET configuration');
  await goTo(page, 'Configuration');
  await region(page, `Configuration, revision ${/\.(\d+)/.exec(headers.get('ETag'))[1]}`).waitFor();
  await page.getByRole('textbox', { name: 'Configuration' }).press('Control+A');
  await page.keyboard.insertText(edit(body));
}

async function chooseFile(page: Page, text: string): Promise<void> {
  await goTo(page, 'Configuration');
  const file = { name: 'a.crm', mimeType: 'text/plain', buffer: Buffer.from(text) };
  await page.locator('input[type="file"]').setInputFiles(file);
}

async function changePassword(scene: Scene): Promise<void> {
  const { page } = scene;
  await editText(scene, text => text.replace(/word=jo passwd=\S+/, 'word=jo passwd=mine'));
  await goTo(page, 'Draft');
  await commitElsewhere(scene, { update: formatLedger({ passwd: 'theirs' }) });

  await page.getByText('The draft changes passwd of ledger, too.').waitFor();
  await page.getByText('The hidden value of passwd in ledger has changed.').waitFor();
  assert.equal(await page.getByRole('button', { name: /^Commit/ }).isDisabled(), true);
  await check(page, 'password-conflict');

  await press(page, 'Keep theirs');
  await page.getByText('no changes').waitFor();
  assert.match(readStored(scene), /passwd=theirs/);
}

async function replaceByMine(scene: Scene): Promise<void> {
  const { page } = scene;
  await editText(scene, text => text.replace('word=jo', 'word=mine'));
  await goTo(page, 'Draft');
  await commitElsewhere(scene, { update: formatLedger({ word: 'theirs', passwd: 'new', timeout: '45s' }) });

  await page.getByText('The draft changes word of ledger, too.').waitFor();
  await press(page, 'Replace by mine');
  await commit(page);
  await scene.settle();
  assert.match(readStored(scene), /word=mine passwd=new \\\n.*timeout=45s/);
}

async function useMissingAgent(scene: Scene): Promise<void> {
  const { page } = scene;
  await editText(scene, text => text.replace('ledger ocf:test:Echo', 'ledger ocf:test:Eco'));
  await goTo(page, 'Draft');
  await region(page, 'Risks')
    .getByText(/^ledger is running, and stays down: /)
    .waitFor();
  await page.getByRole('button', { name: /^Commit, .*despite 1 risk/ }).waitFor();
  assert.equal(await page.getByText('would accept').count(), 0);
  await check(page, 'missing-agent');
  await press(page, 'Discard');
}

async function importPasswords(scene: Scene): Promise<void> {
  const { page } = scene;
  await goTo(page, 'Configuration');
  const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Export')]);
  await commitElsewhere(scene, { steps: [{ verb: 'delete', subject: 'vault' }] });

  await chooseFile(page, readFileSync(await download.path(), 'utf8'));
  await page.getByLabel('passwd of vault').fill('a "new" one');
  await page.getByText(/These stay as they are now.*passwd of ledger/).waitFor();
  await check(page, 'import-passwords');
  await press(page, 'Show the plan');
  await commit(page);
  await scene.settle();
  assert.match(readStored(scene), /passwd=new .*word=al passwd="a \\"new\\" one"/s);
}

async function useRecipients(scene: Scene): Promise<void> {
  const { page } = scene;
  await goTo(page, 'Alerts');
  const second = page.getByRole('row', { name: /\(2 of 3\)/ });
  await second.getByRole('button', { name: 'Send a test' }).click();
  // The simulated agent answers with its recipient.
  await second.getByText(URLS[1]).waitFor();
  await check(page, 'recipients');

  await second.getByRole('button', { name: 'Delete…' }).click();
  await check(page, 'delete-recipient');
  await press(page, 'Delete');
  await page.getByRole('row', { name: /\(2 of 2\)/ }).waitFor();
  assert.deepEqual(readStored(scene).match(/https:[^"]+/g), [URLS[0], URLS[2]]);
  assert.equal(await page.getByText(URLS[1]).count(), 0);

  await press(page, 'Add a recipient to chat');
  await page.getByRole('textbox', { name: 'Recipient' }).fill(URLS[1]);
  await press(page, 'Add to draft');
  await commit(page);
  await scene.settle();
  assert.deepEqual(readStored(scene).match(/https:[^"]+/g), [URLS[0], URLS[2], URLS[1]]);
}

async function testDevice({ page, simulation: { world } }: Scene): Promise<void> {
  await goTo(page, 'Fencing');
  const device = page
    .getByRole('row')
    .filter({ has: page.getByRole('button', { name: 'Test' }) })
    .first();
  const failing = page.getByRole('row', { name: /^pannier .* fails / });
  const runTest = () => device.getByRole('button', { name: 'Test' }).click();
  await device.getByText('none recorded').waitFor();

  const { fencingBehaviour } = world;
  world.fencingBehaviour = () => ({ ...world.settings.fencing, failureShare: 1 });
  await runTest();
  await failing.waitFor();
  await check(page, 'failing-device');

  world.fencingBehaviour = fencingBehaviour;
  await runTest();
  await device.locator('time').waitFor();
  assert.equal(await failing.count(), 0);
}

async function markLines(scene: Scene): Promise<void> {
  const { page } = scene;
  const faults = [
    ['op monitr interval=10s', 'warning'],
    ['op monitor interval=10z', 'warning'],
    ['location near ledger 100: panier', 'warning'],
    ['stonith-enabled=ture', 'warning'],
    ['group pair ledger ghost', 'error'],
  ];
  for (const [fault, severity] of faults) {
    const statement = fault.startsWith('op')
      ? `primitive new ocf:test:Echo \\\n params word=a \\\n ${fault}`
      : fault;
    // The editor draws only the visible lines, so the fault is in the last ones.
    await editText(scene, text =>
      fault.startsWith('stonith') ? text.replace('stonith-enabled=true', fault) : `${text}${statement}`,
    );
    await page
      .locator(`.cm-lintRange-${severity}`, {
        hasText: fault.split(/[ =]/).at(fault.includes('monitr') ? 1 : -1),
      })
      .first()
      .waitFor();
  }
  await page.getByText(/^Line \d+: pair: resource ghost does not exist/).waitFor();
  await check(page, 'marked-lines');

  await editText(scene, text => `primitiv typo\n${text}`);
  await chooseFile(page, 'tag right ledger');
  await press(page, 'Show the plan');
  await page.getByText(/^Your draft has an error in line 1: "primitiv"/).waitFor();
  await press(page, 'Cancel');
  await goTo(page, 'Draft');
  await press(page, 'Discard');
}

async function replaceLocation({ page }: Scene): Promise<void> {
  await goTo(page, 'Configuration');
  await press(page, /^location /);
  for (const [name, value] of Object.entries({ Resource: 'ledger', Runs: '-100', On: 'hamper' }))
    await page.getByRole('combobox', { name: new RegExp(`^${name}`) }).selectOption(value);
  await page.getByRole('dialog').getByText('ledger 100: hamper').waitFor();
  await check(page, 'replace-location');
  await press(page, 'Replace in draft');
  await region(page, 'Changes').locator('ins', { hasText: 'ledger -100: hamper' }).waitFor();
  await press(page, 'Discard');
}

async function explainRefusals({ page }: Scene): Promise<void> {
  for (const [command, refusal] of [
    ['fence ghost', 'There is no node ghost.'],
    ['move ghost', 'There is no resource ghost.'],
  ]) {
    await page.getByRole('searchbox').fill(command);
    await page.keyboard.press('Enter');
    await page.getByRole('alert').getByText(refusal).waitFor();
    assert.equal(await page.getByRole('dialog').count(), 0);
  }
  await press(page, 'Close');

  await goTo(page, 'Access');
  await press(page, 'Create a token…');
  await page.getByLabel('Name').fill('x'.repeat(41));
  await page.getByLabel('Networks').fill('192.0.2.7');
  await press(page, 'Create');
  await page
    .getByText(/^name: use at most 40 letters.*networks: "192.0.2.7" is no network; write /)
    .waitFor();
  await check(page, 'token-refusal');
  await press(page, 'Cancel');
}

async function readHistory({ page, simulation, settle }: Scene): Promise<void> {
  const primary = simulation.world.node(0);
  primary.powerOff();
  await settle();
  primary.powerOn();
  await settle();

  await goTo(page, 'History');
  const events = region(page, 'Events').getByRole('link');
  await events.getByText('pannier was fenced').waitFor();
  const rows = await events.evaluateAll(links =>
    links.map(link => ({ text: link.textContent, time: link.querySelector('time').dateTime })),
  );
  const [promotion, fencing] = [/promoted/, /pannier was fenced/].map(text =>
    rows.find(row => text.test(row.text)),
  );
  assert.ok(rows.indexOf(promotion) < rows.indexOf(fencing), 'the newest row is the first');
  assert.ok(promotion.time > fencing.time);

  const incidents = region(page, 'Incidents');
  await incidents.getByText(/^1 incident, \d+ routine changes$/).waitFor();
  await incidents
    .getByRole('button', { name: /ledger/ })
    .first()
    .click();
  await region(page, 'What happened')
    .getByText(/ledger/)
    .first()
    .waitFor();
  const loss = incidents.getByRole('button', { name: /pannier was lost/ });
  await loss.click();
  await region(page, 'What happened').getByText('pannier was lost').waitFor();
  assert.equal(await loss.locator('.symbol.running').count(), 1);
  await check(page, 'incidents');

  // The story follows the chosen event.
  await events
    .getByText(/ledger/)
    .last()
    .click();
  await incidents
    .getByRole('button', { name: /ledger/ })
    .and(page.locator('[aria-current="true"]'))
    .waitFor();
  assert.doesNotMatch(await region(page, 'Story').textContent(), /pannier was lost/);
  await events.getByText('pannier was fenced').click();
  await region(page, 'Story')
    .getByText(/pannier was lost/)
    .first()
    .waitFor();
}

async function fenceNode({ page }: Scene): Promise<void> {
  await page.getByRole('searchbox', { name: /^Find/ }).fill('fence hamper');
  await page.keyboard.press('Enter');
  const dialog = page.getByRole('dialog');
  await dialog.getByText('hamper is fenced – an administrator requests it').waitFor();
  assert.doesNotMatch(await dialog.textContent(), /lost without|no longer part|node availability/);
  await check(page, 'fence-request');

  await page.route('**/api/v1/changes*', route => route.abort('connectionreset'), { times: 1 });
  await dialog.getByLabel(/^Type/).fill('hamper');
  await press(page, 'Fence');
  await page.getByText('has stopped answering. That is expected if it runs on hamper.').waitFor();
  await dialog.waitFor({ state: 'detached' });
  await check(page, 'fence-own-node');
}

async function useWrongKey({ page }: Scene): Promise<void> {
  await page.context().clearCookies();
  await page.goto(`${new URL(page.url()).origin}/?key=wrong`);
  await page.getByText('The key in the address is wrong').waitFor();
  await check(page, 'wrong-key');
}
