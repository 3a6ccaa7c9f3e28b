/**
 * Measures the budgets of the web page on a generated cluster. Needs Chromium.
 *
 *   node bench/web.ts [NODES RESOURCES]
 */
import { setTimeout as wait } from 'node:timers/promises';
import { type Browser, chromium } from 'playwright-core';
import { instant } from '../src/core/base/time.ts';
import { findChange } from '../src/core/health/change.ts';
import { createOverview } from '../src/core/health/overview.ts';
import { readClusterStatus } from '../src/core/status/read-cluster-status.ts';
import { createPageFolder, LAUNCH_OPTIONS, openPage } from '../test/browser/browsing.ts';
import { LargeCluster } from '../test/browser/large-cluster.ts';

const [nodes = 16, resources = 1000] = process.argv.slice(2).map(Number);
const cluster = new LargeCluster({ nodes, resources });
const print = (name: string, text: string) => process.stdout.write(`${name.padEnd(36)}${text}\n`);
const pick = (values: readonly number[], share = 0.5) =>
  Math.round(values.toSorted((left, right) => left - right)[Math.floor(share * values.length)] ?? 0);

function measureStatus(): void {
  const now = instant(Date.now());
  let status = readClusterStatus({ cib: cluster.cib, now });
  let overview = createOverview(status, []);
  const times = Array.from({ length: 60 }, () => {
    cluster.toggle(1);
    const [start, before] = [process.threadCpuUsage(), overview];
    status = readClusterStatus({ cib: cluster.cib, now, previousHistories: status.nodeHistories });
    overview = createOverview(status, []);
    findChange(before, overview);
    const { user, system } = process.threadCpuUsage(start);
    return (user + system) / 1000;
  });
  print('status view after one result', `${pick(times)} ms of processor time`);
}

async function measureIdleServer(url: URL): Promise<void> {
  const options = {
    headers: { Authorization: `Bearer ${url.searchParams.get('key')}` },
    signal: AbortSignal.timeout(45_000),
  };
  for (let i = 0; i < 10; i += 1)
    void fetch(new URL('/api/v1/events', url), options)
      .then(reply => reply.text())
      .catch(() => undefined);
  await wait(25_000);
  const before = cluster.readServerUsage();
  await wait(20_000);
  const { memoryMiB, processorMs } = cluster.readServerUsage();
  print(
    'idle server with 10 streams',
    `${memoryMiB} MiB, ${(processorMs - before.processorMs) / 200} % of a processor`,
  );
}

/** Defines `query` in the page, with a worker of its own. */
const WORKER = `window.worker = new Worker('planner.js', { type: 'module' });
  window.query = (kind, argument) => new Promise((resolve, reject) => {
    worker.onmessage = ({ data }) => (data.error ? reject(data.error) : resolve(data.result));
    worker.postMessage({ kind, argument, version: '1', time: Date.now() });
  });
  query('text', 'crm').then(text => void (window.text = text))`;

const CLICK = `new Promise(resolve => {
  const cells = document.querySelectorAll('.cell');
  const start = performance.now();
  cells[Math.floor(Math.random() * cells.length)].click();
  requestAnimationFrame(() => setTimeout(() => resolve(performance.now() - start)));
})`;

async function measurePage(browser: Browser, url: string): Promise<void> {
  const page = await openPage(browser, url);
  await page.locator('.cell.possible').first().waitFor();
  const paint =
    'new Promise(resolve => new PerformanceObserver(list => resolve(list.getEntries().at(-1).startTime)).observe({ type: "largest-contentful-paint", buffered: true }))';
  print('largest paint, cold, over loopback', `${Math.round(await page.evaluate(paint))} ms`);
  const tools = await browser.newBrowserCDPSession();
  const readProcessorMs = async () =>
    (await tools.send('SystemInfo.getProcessInfo')).processInfo.reduce(
      (sum, { type, cpuTime }) => sum + (type === 'renderer' ? 1000 * cpuTime : 0),
      0,
    );
  const measure = async (name: string, rounds: number, expression: string): Promise<void> => {
    const [times, processorTimes]: [number[], number[]] = [[], []];
    for (let i = 0; i < rounds; i += 1) {
      const [used, start] = [await readProcessorMs(), performance.now()];
      await page.evaluate(`${expression}.then(() => 0)`);
      times.push(performance.now() - start);
      processorTimes.push((await readProcessorMs()) - used);
    }
    print(name, `${pick(times)} ms; ${pick(processorTimes)} ms of processor time in all threads`);
  };
  await page.evaluate(WORKER);
  await measure(
    'plan after a small change',
    15,
    "query('plan', { isQuick: true, text: text + 'primitive a' + Date.now() + ' Dummy' })",
  );
  await measure('loss of each node', 3, "query('sweep', 'node')");
  const delays = await cluster.runChanges(page, 15);
  print('change to frame, 50 changes/s', `${pick(delays)} ms, p95 ${pick(delays, 0.95)} ms`);
  const clicks: number[] = [];
  for (let i = 0; i < 7; i += 1) clicks.push(await wait(1000).then(() => page.evaluate<number>(CLICK)));
  print('click to frame', `${pick(clicks)} ms`);
}

measureStatus();
try {
  const url = await cluster.start(await createPageFolder());
  await measureIdleServer(new URL(url));
  const browser = await chromium.launch(LAUNCH_OPTIONS);
  await measurePage(browser, url).finally(() => browser.close());
} finally {
  cluster.stop();
}
