import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { PAGES } from './pages.ts';

const listAnchors = (text = '') =>
  [...text.matchAll(/^#+ (.*)$/gm)].map(([, title]) =>
    title
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );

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

test('the README links to every page', () => {
  const unlinked = [...PAGES.keys()].filter(
    path => path !== 'README.md' && !PAGES.get('README.md').includes(`](${path})`),
  );
  assert.deepEqual(unlinked, []);
});
