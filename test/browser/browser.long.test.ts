import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { formatXml } from '../../src/core/xml/format.ts';
import { generateCib } from '../support/data/random-cib/random-cib.ts';
import { schedulePlan } from './schedule-plan.ts';

const CASES = 30;
const NOW = Date.UTC(2026, 5, 1);
const TIMEOUT_MS = 120_000;

const browser = ['chromium', 'chromium-browser'].find(name => spawnSync(name, ['--version']).status === 0);

/** Bundles the scheduler as a script for a web page. The build fails if it imports a Node.js module. */
async function bundleScheduler(): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [join(import.meta.dirname, 'schedule-plan.ts')],
    bundle: true,
    write: false,
    platform: 'browser',
    format: 'iife',
    globalName: 'scheduler',
    logLevel: 'silent',
  });
  return outputFiles[0]?.text ?? '';
}

const formatScriptValue = (value: unknown): string => JSON.stringify(value).replaceAll('<', '\\u003c');

const formatPage = (script: string, documents: readonly string[]): string =>
  `<!doctype html><meta charset="utf-8"><pre id="out"></pre><script>${script.replaceAll('</script', '<\\/script')}</script>
<script>
const plans = ${formatScriptValue(documents)}.map(source => scheduler.schedulePlan(source, ${NOW}));
const bytes = new TextEncoder().encode(JSON.stringify(plans));
document.getElementById('out').textContent = btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''));
</script>`;

/** Loads a page in the browser and returns its HTML after the scripts have run. */
function renderPage(command: string, file: string, folder: string): Promise<string> {
  const child = spawn(
    command,
    [
      '--headless',
      '--no-sandbox',
      '--disable-gpu',
      `--user-data-dir=${join(folder, 'profile')}`,
      '--dump-dom',
      pathToFileURL(file).href,
    ],
    { stdio: ['ignore', 'pipe', 'ignore'], timeout: TIMEOUT_MS },
  );
  const pieces: Buffer[] = [];
  child.stdout.on('data', (piece: Buffer) => pieces.push(piece));
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', () => resolve(Buffer.concat(pieces).toString('utf8')));
  });
}

test('the bundled scheduler needs no Node.js module', async () => {
  const script = await bundleScheduler();
  assert.doesNotMatch(script, /\brequire\("|from "node:/);
});

test('the scheduler gives the same plans in a browser as in Node.js, byte for byte', {
  skip: browser === undefined && 'no chromium is installed (Debian: package chromium)',
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'browser-'));
  try {
    const documents = Array.from({ length: CASES }, (_, seed) => formatXml(generateCib(seed + 1)));
    const file = join(folder, 'page.html');
    writeFileSync(file, formatPage(await bundleScheduler(), documents));
    const document = await renderPage(browser ?? '', file, folder);
    const encoded = /<pre id="out">([^<]*)<\/pre>/.exec(document)?.[1] ?? '';
    const plans: readonly string[] = JSON.parse(Buffer.from(encoded, 'base64').toString('utf8') || '[]');
    assert.deepEqual(
      plans,
      documents.map(source => schedulePlan(source, NOW)),
    );
    assert.equal(plans.length, CASES);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
