/**
 * A working day in the web page, with only a keyboard, on the screen of a phone. No step types a command of the cluster: the test only
 * changes the program's own file, as a deployment does. The third host is a client of the service, and the judge of what the page shows.
 * `SCREENSHOTS` names a folder for pictures of each view.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from 'playwright-core';
import { inspectOnPhone, LAUNCH_OPTIONS, launchBrowser, PHONE, TIMEOUT_MS } from '../browser/browsing.ts';
import { activate, typeInto } from '../browser/keyboard.ts';
import { Cluster } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { openTunnel } from './tunnel.ts';

const ADDRESS = '10.77.0.180';
const CHECK_URL = 'http://localhost:8080/';
const PASSWORD = 'a-long-password';
const GOOD_SETTING = 'currency=EUR';
const BAD_SETTING = 'curency=EUR';

/** It answers with the name of its host. */
const PROGRAM = `import http.server, socket, sys
setting = open('/etc/shop.conf').read().strip()
if not setting.startswith('currency='):
    print('shop: reading /etc/shop.conf', file=sys.stderr)
    sys.exit('shop: unknown setting <b>' + setting + '</b>')
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(socket.gethostname().encode())
    def log_message(self, *_):
        pass
server = http.server.ThreadingHTTPServer(('', 8080), Handler)
notifier = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
notifier.sendto(b'READY=1', '/run/systemd/notify')
server.serve_forever()
`;

const UNIT = '[Service]\nType=notify\nExecStart=/usr/bin/python3 /usr/local/lib/shop.py\n';

/** Prints a line for each request: the time of its end, and the answer or "-". */
const CLIENT = `import http.client, time
while True:
    try:
        connection = http.client.HTTPConnection('${ADDRESS}', 8080, timeout=0.5)
        connection.request('GET', '/')
        answer = connection.getresponse().read().decode() or '-'
    except Exception:
        answer = '-'
    print(round(time.time() * 1000), answer, flush=True)
    time.sleep(0.1)
`;

/** The cluster counts a start as done when systemd reports it, and the client needs the new host's hardware address. */
const TOLERANCE_MS = 3000;

interface Day {
  readonly page: Page;
  readonly nodes: Hosts;
  /** The client's requests so far. */
  readonly readAnswers: () => readonly { readonly time: number; readonly host: string }[];
}

const STEPS: Readonly<Record<string, (day: Day) => Promise<void>>> = {
  'log in': logIn,
  'add a unit with an address and a check': addService,
  'restart it with a bad configuration': breakService,
  'read its log': readLog,
  'repair it, and follow the advice': repairService,
  'drain its node': drainNode,
  'see its downtime': compareDowntime,
};

testOnHosts(
  'a working day in the page',
  3,
  async (hosts, context) => {
    const nodes = hosts.selectFirst(2);
    await prepareNodes(nodes);
    const readAnswers = await startClient(hosts);

    const port = await openTunnel(context, hosts, 'node1', 7630);
    const browser = await launchBrowser(context);
    const page = await browser.newPage({ viewport: PHONE, reducedMotion: 'reduce', locale: 'en-GB' });
    page.setDefaultTimeout(TIMEOUT_MS);
    await page.goto(`http://127.0.0.1:${port}/`);

    for (const [title, run] of Object.entries(STEPS)) {
      const begin = Date.now();
      await run({ page, nodes, readAnswers }).catch(async cause => {
        throw new Error(`Could not ${title}. The page shows: ${await page.textContent('body')}`, { cause });
      });
      context.diagnostic(`${title}: ${Date.now() - begin} ms`);
    }
    assert.deepEqual(await page.pageErrors(), []);
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
  [LAUNCH_OPTIONS.executablePath ?? '/usr/bin/chromium'],
);

/** The day before: a cluster with fencing, its web server, an account, and the installed program. */
async function prepareNodes(nodes: Hosts): Promise<void> {
  const cluster = new Cluster(nodes);
  await cluster.start(buildPresentPackage(nodes));
  await cluster.enableFencing();
  // The load average is that of all hosts together.
  await nodes.execute('node1', 'crm_attribute -n load-threshold -v 10000%');

  await nodes.writeFile('/usr/local/lib/shop.py', PROGRAM);
  await nodes.writeFile('/etc/shop.conf', GOOD_SETTING);
  await nodes.writeFile('/etc/systemd/system/shop.service', UNIT);
  await nodes.executeOnAll('systemctl daemon-reload');

  await nodes.execute(
    'node1',
    `useradd -G haclient alice && echo alice:${PASSWORD} | chpasswd && systemctl start pacemaker-web`,
  );
  await waitUntil('the web server answers', () =>
    nodes.succeeds('node1', 'curl -sf --noproxy "*" http://127.0.0.1:7630/health/member'),
  );
}

async function startClient(hosts: Hosts): Promise<Day['readAnswers']> {
  const file = join(hosts.sharedFolder, 'answers');
  await hosts.writeFile('/usr/local/lib/client.py', CLIENT);
  await hosts.execute(
    'node3',
    `touch ${file} && systemd-run -p StandardOutput=append:${file} python3 /usr/local/lib/client.py`,
  );
  return () =>
    [...readFileSync(file, 'utf8').matchAll(/^(\d+) (\S+)\n/gm)].map(([, time, host]) => ({
      time: Number(time),
      host,
    }));
}

/** Waits for a new answer that matches. Returns the host that has sent it. */
async function waitForAnswer({ readAnswers }: Day, pattern: RegExp): Promise<string> {
  const earlier = readAnswers().length;
  const find = () =>
    readAnswers()
      .slice(earlier)
      .find(({ host }) => pattern.test(host));
  await waitUntil(`the client gets ${pattern}`, async () => find() !== undefined, TIMEOUT_MS);
  return find().host;
}

const SERVED = /^node\d$/;
const NOT_SERVED = /^-$/;

const button = (scope: Page | Locator, name: string | RegExp): Locator =>
  scope.getByRole('button', { name, exact: true });

const field = (page: Page, label: string): Locator => page.getByLabel(label, { exact: true });

const region = (page: Page, name: string): Locator => page.getByRole('region', { name, exact: true });

const findFact = (page: Page, title: string): Locator => page.locator(`.facts dt:text-is("${title}") + dd`);

const expectFact = (page: Page, title: string, hasText: string | RegExp): Promise<void> =>
  findFact(page, title).filter({ hasText }).waitFor();

/** Opens the panel of a resource or a node by the search. */
async function search(page: Page, name: string): Promise<void> {
  await page.keyboard.press('Escape');
  await page.keyboard.type(`/${name}\n`);
  await region(page, name).waitFor();
}

async function logIn({ page }: Day): Promise<void> {
  await typeInto(field(page, 'User'), 'alice');
  await inspectOnPhone(page, 'day-login');
  await typeInto(field(page, 'Password'), `${PASSWORD}\n`);
  await page.getByRole('treegrid').waitFor();
  await inspectOnPhone(page, 'day-overview');
}

async function addService(day: Day): Promise<void> {
  const { page } = day;
  await waitForAnswer(day, NOT_SERVED);
  await activate(button(page, 'Add a service'));
  await button(page, /^Your own application/).waitFor();
  await inspectOnPhone(page, 'day-kinds');

  await activate(button(page, /^Your own application/));
  await typeInto(field(page, 'Systemd unit'), 'shop');
  await typeInto(field(page, 'Address'), ADDRESS);
  await typeInto(field(page, 'URL to check'), CHECK_URL);
  await region(page, 'Its configuration').getByText(`check-url=${CHECK_URL}`).waitFor();
  await inspectOnPhone(page, 'day-fields');

  await page.keyboard.press('Enter');
  await page.getByText('Files on a local disk stay behind').waitFor();
  await inspectOnPhone(page, 'day-conditions');

  await activate(button(page, 'Show the plan'));
  await page.getByText('The cluster would accept').waitFor();
  await inspectOnPhone(page, 'day-plan');

  await activate(button(page, 'Commit, interrupting nothing'));
  const host = await waitForAnswer(day, SERVED);
  await expectFact(page, 'State', /^Running/);
  await expectFact(page, 'Address', `${ADDRESS} on ${host}`);
  await expectFact(page, 'Check', `${CHECK_URL}Serves on ${host}`);
  await inspectOnPhone(page, 'day-service');
}

async function breakService(day: Day): Promise<void> {
  const { page, nodes } = day;
  await nodes.writeFile('/etc/shop.conf', BAD_SETTING);
  await activate(button(region(page, 'shop'), 'Restart…'));
  await page.getByText('The cluster would accept').waitFor();
  await inspectOnPhone(page, 'day-restart');

  await activate(button(page, /^Commit, restarting/));
  await waitForAnswer(day, NOT_SERVED);
  await page.getByRole('list', { name: 'Problems since the commit' }).waitFor();
  await inspectOnPhone(page, 'day-committed');

  await activate(page.getByRole('navigation').getByRole('link', { name: 'Overview' }));
  const problems = region(page, 'Problems');
  await problems.getByRole('heading', { name: /shop/ }).waitFor();
  await problems.getByText(/failed on node\d, node\d/).waitFor();
  await inspectOnPhone(page, 'day-failure');
}

async function readLog({ page }: Day): Promise<void> {
  await activate(button(region(page, 'Problems'), /^Log of shop-unit/).first());
  const lines = region(page, 'Lines of the log');
  // The banner has only the last line.
  await lines.getByText('shop: reading /etc/shop.conf').first().waitFor();
  await lines.getByText(`unknown setting <b>${BAD_SETTING}</b>`).first().waitFor();
  await inspectOnPhone(page, 'day-log');
  await page.keyboard.press('Escape');
}

async function repairService(day: Day): Promise<void> {
  const { page, nodes } = day;
  await nodes.writeFile('/etc/shop.conf', GOOD_SETTING);
  await waitForAnswer(day, NOT_SERVED);

  await activate(button(region(page, 'Problems'), 'Clear the failure…').first());
  await page.getByText('The cluster would accept').waitFor();
  await inspectOnPhone(page, 'day-advice');

  await activate(button(page, 'Commit, interrupting nothing'));
  const host = await waitForAnswer(day, SERVED);
  await search(page, 'shop');
  await expectFact(page, 'Check', `Serves on ${host}`);
}

async function drainNode(day: Day): Promise<void> {
  const { page, nodes } = day;
  const active = await waitForAnswer(day, SERVED);
  const spare = nodes.names.find(name => name !== active);
  await expectFact(page, 'Nodes', new RegExp(`${spare}: (?:ready|could run here)`));
  await search(page, active);
  await inspectOnPhone(page, 'day-node');

  await activate(button(region(page, active), 'Drain…'));
  const dialog = page.getByRole('dialog');
  await button(dialog, 'Drain').waitFor();
  await inspectOnPhone(page, 'day-drain');

  await activate(button(dialog, 'Drain'));
  await dialog.getByText(/^Done: /).waitFor();
  assert.equal(await waitForAnswer(day, SERVED), spare);
  await inspectOnPhone(page, 'day-drained');
  await activate(button(dialog, 'Close'));
}

/** The pauses between two good answers that have a failed request between them, or that come from different hosts. */
function measureOutages(answers: ReturnType<Day['readAnswers']>): readonly number[] {
  const good = answers.flatMap((answer, index) => (SERVED.test(answer.host) ? { ...answer, index } : []));
  return good.slice(1).flatMap(({ time, host, index }, i) => {
    const before = good[i];
    return index > before.index + 1 || host !== before.host ? time - before.time : [];
  });
}

function parseElapsedMs(text: string): number {
  const { minutes = 0, seconds = 0 } = /^(?:(?<minutes>\d+) min ?)?(?:(?<seconds>[\d.]+) s)?$/.exec(
    text,
  ).groups;
  return (60 * Number(minutes) + Number(seconds)) * 1000;
}

async function compareDowntime({ page, readAnswers }: Day): Promise<void> {
  await search(page, 'shop');
  await expectFact(page, 'Downtime', 'in 2 interruptions');
  await inspectOnPhone(page, 'day-downtime');

  const shownMs = parseElapsedMs(await findFact(page, 'Downtime').locator('strong').textContent());
  // On a busy machine, a request can also miss its time limit while the service runs.
  const [failureMs, moveMs] = measureOutages(readAnswers()).toSorted((left, right) => right - left);
  const comparison = `the page shows ${shownMs} ms; the client has waited for ${failureMs} and ${moveMs} ms`;
  console.log(comparison);
  assert.ok(Math.abs(shownMs - failureMs - moveMs) < 2 * TOLERANCE_MS, comparison);
}
