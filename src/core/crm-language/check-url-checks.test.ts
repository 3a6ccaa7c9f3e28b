import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createCib } from '../../playground/example.ts';
import { Draft } from './draft.ts';

function check(before: string, change: string): readonly string[] {
  const draft = new Draft(createCib(before));
  assert.deepEqual(draft.load(change, 'update'), []);
  return draft
    .check({ isCommit: true })
    .map(({ severity, object, message }) => `${severity} ${object}: ${message}`);
}

const SHOP = 'primitive shop Dummy';
const URL = 'check-url=http://127.0.0.1/';

test('a wrong URL, duration or place is an error', () => {
  for (const [change, finding] of [
    [`${SHOP} meta check-url=localhost`, /^error shop: check-url is not valid: it must begin with http/],
    [`${SHOP} meta check-url=""`, /^error shop: check-url is not valid/],
    [
      `${SHOP} meta ${URL} check-restart=1.5min`,
      /^error shop: check-restart is not valid: it must be a duration/,
    ],
    [`group site shop meta ${URL}`, /^error site: check-url is not inherited: set it on a primitive$/],
    [`${SHOP} meta ${URL} check-restart="500 milliseconds"`, /^error shop: check-restart is not valid/],
    [`${SHOP} meta ${URL} check-attribute=standby`, /^error shop: check-attribute is not valid/],
    [`${SHOP} meta check-timeout=1s`, /^warning shop: check-timeout has no effect without check-url$/],
    ['group site shop meta same-files=/etc/a,/etc/b', /^error site: same-files/],
    ['rsc_defaults check-restart=20s', /^error \S+ check-restart is not inherited/],
    [`${SHOP} meta check-restart=20s`, /^warning shop: check-restart has no effect without check-url$/],
  ] as const) {
    const findings = check(SHOP, change);
    assert.equal(findings.length, 1, findings.join());
    assert.match(findings.join(), finding);
  }
  assert.deepEqual(check(SHOP, `${SHOP} meta ${URL} check-restart=90s`), []);
  assert.deepEqual(check(SHOP, `${SHOP} meta same-files=/etc/shop`), []);
});

test('a mistake that the CIB has already does not block a stop', () => {
  const wrong = `${SHOP} meta check-url=localhost`;
  assert.match(check(wrong, `${wrong} target-role=Stopped`).join(), /^warning shop: check-url is not valid/);
  assert.match(check(wrong, `${wrong}:80`).join(), /^error shop/);
});
