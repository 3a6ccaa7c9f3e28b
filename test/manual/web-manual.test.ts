/** The manual that the web server delivers. */
import assert from 'node:assert/strict';
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { buildManual } from '../../scripts/build-manual.ts';
import { TEMPLATES } from '../../src/core/crm-language/recipes/templates.ts';
import { TERMINAL_RECIPES } from '../../src/core/crm-language/recipes/terminal-recipes.ts';
import { PROBLEM_TABLE } from '../../src/core/health/problem-table.ts';
import { getManualAddress, getPagePath } from '../../src/page/manual-paths.ts';
import { PAGES, ROOT, readFile } from './pages.ts';

const folder = mkdtempSync(join(tmpdir(), 'manual-'));
after(() => rmSync(folder, { recursive: true, force: true }));
buildManual(folder);

/** The build of the page writes these. */
const PAGE_FILES = ['./', 'icon.svg', 'manual.css'];

const readBuilt = (path: string): string => readFileSync(join(folder, path), 'utf8');
const builtPages = globSync('manual/**/*.html', { cwd: folder });

/** `address` is relative to the folder of the page. */
function isDelivered(address: string): boolean {
  const [path, anchor] = address.split('#');
  if (PAGE_FILES.includes(address)) return true;
  if (path.startsWith('..') || !existsSync(join(folder, path))) return false;
  return anchor === undefined || readBuilt(path).includes(` id="${anchor}"`);
}

const listMissing = (pages: readonly string[]): readonly string[] =>
  pages.filter(page => !isDelivered(getManualAddress(page)));

test('each page of the manual is delivered', () => {
  const documents = [...PAGES.keys()].filter(path => path.startsWith('docs/'));
  assert.deepEqual(
    documents.filter(path => !builtPages.includes(getPagePath(path))),
    [],
  );
});

test('each link, anchor, picture and style of the delivered manual is among the files of the page', () => {
  const references = builtPages.flatMap(page =>
    [...readBuilt(page).matchAll(/ (?:href|src)="([^"]*)"/g)].map(([, target]) => ({ page, target })),
  );
  assert.ok(references.length > builtPages.length);
  assert.deepEqual(
    references.filter(
      ({ page, target }) =>
        !isDelivered(target.startsWith('#') ? page + target : join(dirname(page), target)),
    ),
    [],
  );
});

test('a link to an example leads to its text, and to the unchanged file', () => {
  const path = 'docs/examples/prometheus-rules.yml';
  assert.match(readBuilt(getPagePath(path)), /href="prometheus-rules.yml" download.*alert: /s);
  assert.equal(readBuilt(`manual/${path}`), readFile(path));
});

test('the comments for tests are not delivered', () => {
  assert.match(readFile('docs/concepts/failures.md'), /<!-- examples -->/);
  assert.doesNotMatch(readBuilt('manual/docs/concepts/failures.html'), /!--/);
});

test('each problem links to a delivered section', () => {
  assert.deepEqual(listMissing(Object.values(PROBLEM_TABLE).map(({ page }) => page)), []);
});

test('each recipe links to a delivered section', () => {
  assert.deepEqual(
    listMissing(Object.values({ ...TEMPLATES, ...TERMINAL_RECIPES }).map(({ page }) => page)),
    [],
  );
});

test('each section that the source of the page names is delivered', () => {
  const pages = globSync('src/page/**/*.{ts,tsx}', { cwd: ROOT }).flatMap(
    path => readFile(path).match(/(?<=['"])[\w/-]+\.md(?:#[^'"]*)?(?=['"])/g) ?? [],
  );
  assert.ok(pages.includes('README.md'));
  assert.deepEqual(listMissing(pages), []);
});
