/** No dialog deletes the change of another user, or acts on another object. All rows share one simulated cluster and one page. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Page } from 'playwright-core';
import { formatText } from '../../src/planning/change.ts';
import { createCib } from '../../src/playground/example.ts';
import { readCib, SteeredCluster } from '../../src/sim/steered-cluster.ts';
import { type SimulatedServer, startServer } from '../support/clusters/simulated-server.ts';
import { commit, goTo, launchBrowser, openPage, press, skip } from './browsing.ts';
import { define, ROWS, type Row } from './dialog-table.ts';
import { servePage } from './simulated-page.ts';

interface Scene extends SimulatedServer {
  readonly page: Page;
}

const CONFIGURATION = `node 1: one
node 2: two
node 3: three
primitive power stonith:fence_sim op monitor interval=60s
rsc_defaults rsc-options: resource-stickiness=100
${define('postgres')}
acl_target postgres audit
${ROWS.flatMap(({ objects }) => objects ?? []).join('\n')}\n`;

test('the dialogs of the page', { skip, timeout: 900_000 }, async context => {
  const cluster = new SteeredCluster(1, createCib(CONFIGURATION));
  cluster.run(60_000);
  const server = await startServer(context, cluster);
  context.mock.method(server.services.agents, 'list', async () => [
    'ocf:test:Echo',
    'ocf:heartbeat:IPaddr2',
    'stonith:fence_ipmilan',
  ]);
  const url = await servePage(context, server);
  const page = await openPage(await launchBrowser(context), url);

  const run = (title: string, scenario: (scene: Scene) => Promise<void>) =>
    context.test(title, async () => {
      try {
        await scenario({ ...server, page });
      } catch (cause) {
        const text = await page.textContent('body');
        await page.evaluate('sessionStorage.clear()');
        await page.goto(url);
        throw new Error(`The page shows: ${text}`, { cause });
      }
    });
  await run('the deletion of a user leaves the resource with that name', deleteUser);
  for (const [i, row] of ROWS.entries()) await run(row.title, scene => race(scene, row, `round-${i}`));
  await run('the playground leads back to the cluster', leavePlayground);
  assert.deepEqual(await page.pageErrors(), []);
});

const readStored = ({ node }: Scene): string => formatText(readCib(node)).replaceAll(' \\\n\t', ' ');

/** The second user also renames the cluster, so the header shows when the page has that commit. */
async function commitElsewhere({ page, call }: Scene, { update = '', steps }: Row['theirs'], name: string) {
  const body = { update: `${update}\nproperty cluster-name=${name}`, steps };
  const reply = await call('POST changes', { body });
  assert.equal(reply.status, 200, JSON.stringify(reply.body));
  await page.locator('h1', { hasText: name }).waitFor();
}

async function race(scene: Scene, row: Row, name: string): Promise<void> {
  const { page } = scene;
  const dialog = page.getByRole('dialog');
  const button = dialog.getByRole('button', { name: row.action, exact: true, disabled: false });
  await row.fill(page, dialog);
  await button.waitFor();

  // The commit of such a dialog is refused until it has the plan for the new version.
  const newPlan = row.actsAtOnce && page.waitForResponse(/v1\/changes\?plan/);
  await Promise.all([newPlan, commitElsewhere(scene, row.theirs, name)]);
  await button.click();
  if (row.refusal !== undefined) {
    await dialog.getByRole('alert').getByText(row.refusal).waitFor();
    await press(page, 'Cancel');
  }
  await dialog.waitFor({ state: 'detached' });

  if (row.conflict !== undefined) {
    await page.getByText(`The draft changes ${row.conflict}, too.`).waitFor();
    assert.equal(await page.getByRole('button', { name: /^Commit(?:,|$)/ }).isDisabled(), true);
    await press(page, 'Keep theirs');
    await page.getByRole('button', { name: 'Keep theirs' }).waitFor({ state: 'detached' });
  }
  if (row.refusal === undefined && !row.actsAtOnce) await commitRest(page);

  const stored = readStored(scene);
  assert.match(stored, row.stored);
  assert.match(stored, new RegExp(`cluster-name=${name}\\b`));
}

/** The draft is empty if the second user has made the same change, or has won its only conflict. */
async function commitRest(page: Page): Promise<void> {
  const isEmpty = page.getByText('no changes', { exact: true });
  await isEmpty.or(page.getByText('nothing is committed yet')).waitFor();
  if ((await isEmpty.count()) === 0) await commit(page);
}

async function deleteUser(scene: Scene): Promise<void> {
  const { page } = scene;
  await goTo(page, 'Access');
  await page
    .getByRole('row', { name: /^postgres/ })
    .getByRole('button', { name: 'Delete…' })
    .click();
  await commit(page);
  assert.match(readStored(scene), /^primitive postgres /m);
  assert.doesNotMatch(readStored(scene), /acl_target postgres/);
}

async function leavePlayground({ page }: Scene): Promise<void> {
  await goTo(page, 'Playground');
  await goTo(page, 'Back to the cluster');
  await page.getByRole('heading', { name: /^round-/ }).waitFor();
}
