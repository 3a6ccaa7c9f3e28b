/** A script that runs a recipe of 0.7.0 gets the same configuration. In the file, each call is followed by the text of that release. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { fillScript } from './script.ts';

const calls = readFileSync(
  new URL('../../../test/support/data/recipes-0.7.0.crm', import.meta.url),
  'utf8',
).split(/^# /m);

/** The changelog names this addition. */
const RESET = ' reset-connections=true';
const FOLLOWS_PRIMARY = /^(?:redis|postgresql) /;

for (const call of calls.slice(1)) {
  const [words, releasedText] = call.split(/\n(.*)/s);

  test(`crm script run ${words}`, () => {
    const { text } = fillScript(words.split(' '));
    const comparable = FOLLOWS_PRIMARY.test(words) ? text.replace(RESET, '') : text;
    assert.equal(comparable.trimEnd(), releasedText.trimEnd());
  });
}
