/** `WEB_SOAK_SECONDS` sets the duration. Times are only reported, because they depend on the load of the machine. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { brotliCompressSync } from 'node:zlib';
import { createPageFolder, inspect, launchBrowser, openPage, skip } from './browsing.ts';
import { LargeCluster } from './large-cluster.ts';

const SECONDS = Number(process.env.WEB_SOAK_SECONDS ?? 10);
const MAX_SCRIPT_BYTES = 150_000;
const MAX_GROWTH_MIB = 5;
const options = {
  skip,
  timeout: (SECONDS + 600) * 1000,
};

test(
  'the page follows 50 changes a second of 1,000 resources, and its memory does not grow',
  options,
  async context => {
    const [folder, cluster] = [await createPageFolder(), new LargeCluster()];
    context.after(() => cluster.stop());
    const page = await openPage(await launchBrowser(context), await cluster.start(folder));
    await page.locator('.cell.possible').first().waitFor();
    const scripts = await page.evaluate<string[]>(
      "performance.getEntriesByType('resource').map(({ name }) => new URL(name).pathname)",
    );
    const bytes = scripts
      .filter(name => /(?<!planner)\.js$/.test(name))
      .reduce((sum, name) => sum + brotliCompressSync(readFileSync(join(folder, 'page', name))).length, 0);
    assert.ok(bytes > 0 && bytes < MAX_SCRIPT_BYTES, `${bytes} bytes of script before the first paint`);
    const tools = await page.context().newCDPSession(page);
    const measure = async (seconds: number): Promise<number> => {
      const before = cluster.readServerUsage();
      const delays = await cluster.runChanges(page, seconds);
      const { memoryMiB, processorMs } = cluster.readServerUsage();
      await tools.send('HeapProfiler.collectGarbage');
      const heapMiB = (await tools.send('Runtime.getHeapUsage')).usedSize / 2 ** 20;
      const [median, p95] = [0.5, 0.95].map(share => delays[Math.floor(share * delays.length)]);
      const percent = Math.round((processorMs - before.processorMs) / seconds / 10);
      context.diagnostic(
        `to the frame ${median} ms, p95 ${p95} ms; heap ${heapMiB.toFixed(1)} MiB; server ${memoryMiB} MiB, ${percent} %`,
      );
      return heapMiB;
    };
    context.diagnostic(`${bytes} bytes of script before the first paint`);
    const first = await measure(SECONDS / 4);
    for (let i = 0; i < 3; i += 1) assert.ok((await measure(SECONDS / 4)) - first < MAX_GROWTH_MIB);
    assert.ok((await page.locator('[role="row"]').count()) < 80);
    if (process.env.SCREENSHOTS !== undefined) await inspect(page, 'overview-1000');
    assert.deepEqual(await page.pageErrors(), []);
  },
);
