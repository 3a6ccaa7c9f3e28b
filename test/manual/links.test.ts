import assert from 'node:assert/strict';
import { dirname, join, relative } from 'node:path';
import { test } from 'node:test';
import { listSections, PAGES } from './pages.ts';

const listAnchors = (text = '') => listSections(text).map(({ anchor }) => anchor);

test('each link to a section leads to a heading', () => {
  const broken = [...PAGES].flatMap(([path, text]) =>
    [...text.matchAll(/\]\((?![a-z]+:)([^)#]*)#([^)]+)\)/g)]
      .filter(
        ([, page, anchor]) =>
          !listAnchors(PAGES.get(page ? join(dirname(path), page) : path)).includes(anchor),
      )
      .map(([link]) => `${path}: ${link}`),
  );
  assert.deepEqual(broken, []);
});

test('the index links to every page', () => {
  // The other files directly in `docs` only lead from a released name to its page.
  const unlinked = [...PAGES.keys()].filter(
    path =>
      path !== 'README.md' &&
      dirname(path) !== 'docs' &&
      !PAGES.get('docs/README.md').includes(`](${relative('docs', path)})`),
  );
  assert.deepEqual(unlinked, []);
});
