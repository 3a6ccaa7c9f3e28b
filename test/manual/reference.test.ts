import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createReferencePages } from '../../packaging/manual/reference-pages.ts';
import { PAGES } from './pages.ts';

for (const [path, text] of await createReferencePages()) {
  test(`${path} has the text of its source`, () =>
    assert.ok(PAGES.get(path) === text, 'the page is outdated: run "npm run reference"'));
}
