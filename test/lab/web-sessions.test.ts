/** The sessions of the page in Chromium, with all that the demo lacks: PAM, roles, TLS, and a host that loses its power. */
import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import { formatRole } from '../../src/core/crm-language/acl-roles.ts';
import { type Session, Sessions } from '../../src/web/sessions.ts';
import { commit, goTo, LAUNCH_OPTIONS, launchBrowser, press, TIMEOUT_MS } from '../browser/browsing.ts';
import { Cluster } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { openTunnel } from './tunnel.ts';
import { OPEN_TO_NETWORK } from './web-server.ts';

const PORT = 7630;
const ROLES = { alice: 'all', bob: 'view' } as const;
const getPassword = (user: string): string => `the-password-of-${user}`;

const CONFIGURATION = [
  ...Object.entries(ROLES).map(
    ([user, role]) => `${formatRole(role, { id: role, description: role })}acl_target ${user} ${role}`,
  ),
  'property enable-acl=true',
  'primitive db ocf:pacemaker:Dummy params passwd=old op monitor interval=10s',
].join('\n');

testOnHosts(
  'the sessions of two accounts',
  2,
  async (hosts, context) => {
    await prepareHosts(hosts);
    const routes = [];
    for (const host of hosts.names)
      routes.push(`MAP ${host}:${PORT} 127.0.0.1:${await openTunnel(context, hosts, host, PORT)}`);
    const browser = await launchBrowser(context, `--host-resolver-rules=${routes.join()}`);
    const open = async (): Promise<Page> => {
      // `web.test.ts` verifies the certificates.
      const page = await browser.newPage({ ignoreHTTPSErrors: true });
      page.setDefaultTimeout(TIMEOUT_MS);
      await page.goto(`https://node1:${PORT}/`);
      return page;
    };
    const [alice, bob] = [await open(), await open()];

    await context.test('PAM admits each account with its own password and role', () => useRoles(alice, bob));
    await context.test('an idle session can only read, and an old one ends', () => expire(hosts, alice, bob));
    await context.test('after the fencing of its node, the page continues on the other one', async () => {
      await fenceOwnNode(alice);
      assert.deepEqual(hosts.readFencedHosts(), ['node1']);
      assert.match(await hosts.execute('node2', 'cibadmin -Q -o resources'), /value="travels"/);
    });
  },
  [LAUNCH_OPTIONS.executablePath ?? '/usr/bin/chromium'],
);

async function prepareHosts(hosts: Hosts): Promise<void> {
  const cluster = new Cluster(hosts);
  await cluster.start(buildPresentPackage(hosts));
  await cluster.enableFencing();
  await hosts.writeFile('/root/roles.crm', CONFIGURATION);
  await hosts.execute('node1', 'crm configure load update /root/roles.crm');

  for (const user of Object.keys(ROLES))
    await hosts.executeOnAll(`useradd -G haclient ${user} && echo ${user}:${getPassword(user)} | chpasswd`);
  await hosts.executeOnAll(OPEN_TO_NETWORK);
  for (const host of hosts.names)
    await waitUntil(`the server of ${host} answers`, () =>
      hosts.succeeds(host, `curl -skf --noproxy "*" https://127.0.0.1:${PORT}/health/member`),
    );
}

async function submitLogin(page: Page, user: string, password: string): Promise<void> {
  await page.getByLabel('User').fill(user);
  await page.getByLabel('Password').fill(password);
  await press(page, 'Log in');
}

async function logIn(page: Page, user: string): Promise<void> {
  await submitLogin(page, user, getPassword(user));
  await page.getByRole('banner').getByText(user).waitFor();
}

/** The status of a request with the cookie of the page. */
const request = (page: Page, method: string, path: string): Promise<number> =>
  page.evaluate(`fetch('/api/v1/${path}', { method: '${method}' }).then(reply => reply.status)`);

async function useRoles(alice: Page, bob: Page): Promise<void> {
  await submitLogin(bob, 'bob', getPassword('alice'));
  await bob
    .getByRole('alert')
    .getByText(/refused/)
    .waitFor();
  await logIn(bob, 'bob');
  await logIn(alice, 'alice');

  await goTo(bob, 'Configuration');
  await bob.getByText('your role cannot change it').waitFor();
  assert.equal(await request(bob, 'POST', 'resources/db/unmanage'), 403);
  assert.equal(await request(alice, 'POST', 'resources/db/manage'), 200);
  await goTo(bob, 'History');
  await bob.getByText('by alice with pacemaker-web on node1').first().waitFor();
}

/** The hosts share the clock of the machine. So the test moves the times of a session, and signs it as the server does. */
async function ageSession(
  hosts: Hosts,
  page: Page,
  change: (session: Session) => Partial<Session>,
): Promise<void> {
  const secret = Buffer.from(await hosts.execute('node1', 'cat /run/pacemaker-web-secret'));
  const sessions = new Sessions(secret, { initial: [], save: () => undefined });
  const [cookie] = await page.context().cookies();
  const session = await sessions.read(cookie.value, 'cookie');
  const value = await sessions.sign({ ...session, ...change(session) }, 'cookie');
  await page.context().addCookies([{ ...cookie, value }]);
}

async function expire(hosts: Hosts, alice: Page, bob: Page): Promise<void> {
  await ageSession(hosts, alice, ({ activeAt }) => ({ activeAt: activeAt - 31 * 60 }));
  assert.equal(await request(alice, 'GET', 'status'), 200);
  assert.equal(await request(alice, 'POST', 'resources/db/unmanage'), 401);

  for (const page of [alice, bob]) {
    await ageSession(hosts, page, ({ endsAt }) => ({ endsAt: endsAt - 12 * 3600 }));
    await page.getByLabel('Password').waitFor();
    assert.equal(await request(page, 'GET', 'status'), 401);
  }
  await bob.close();
  await logIn(alice, 'alice');
}

async function fenceOwnNode(page: Page): Promise<void> {
  await goTo(page, 'Configuration');
  const file = 'primitive db ocf:pacemaker:Dummy params passwd=travels op monitor interval=10s';
  await page
    .locator('input[type="file"]')
    .setInputFiles({ name: 'a', mimeType: 'text/plain', buffer: Buffer.from(file) });
  await press(page, 'Show the plan');
  await page.getByRole('button', { name: /^Commit, / }).waitFor();
  await page.waitForResponse(
    async reply => reply.url().includes('/session') && (await reply.json()).peers?.length === 1,
  );

  await page.getByRole('searchbox').fill('fence node1');
  await page.keyboard.press('Enter');
  await page.getByLabel(/^Type/).fill('node1');
  await press(page, 'Fence');
  await page.getByText('That is expected if it runs on node1.').waitFor();

  // The session and the draft travel. The password has the same revision there, so the draft has no conflict.
  await page.waitForURL(url => url.origin === `https://node2:${PORT}`);
  await page.getByRole('banner').getByText('alice').waitFor();
  await goTo(page, 'Draft');
  await commit(page);
}
