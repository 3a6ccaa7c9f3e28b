import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PAGES, readFile } from './pages.ts';

const listNames = (text: string, pattern: RegExp) =>
  [...text.matchAll(pattern)].map(([, name]) => name).sort();

test('the page on monitoring lists all metrics', () => {
  const source = readFile('src/web/gauges.ts') + readFile('src/web/metrics.ts');
  assert.deepEqual(
    listNames(PAGES.get('docs/operating/monitoring.md'), /^\| `(pacemaker_\w+)`/gm),
    listNames(source, /'(pacemaker_\w+)'/g),
  );
});
