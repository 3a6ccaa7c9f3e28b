/** Each way to change the configuration refuses a wrong check, and changes nothing. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { instant } from '../../core/base/time.ts';
import { formatXml } from '../../core/xml/format.ts';
import { applyChange } from '../../planning/change.ts';
import { createPlan } from '../../planning/plan.ts';
import { createCib } from '../../playground/example.ts';

const SHOP = 'primitive shop ocf:pacemaker:Dummy meta check-url=http://localhost/';
const WRONG = SHOP.replace('http:', 'tcp:');
const REASON = /check-url is not valid: tcp:\/\/ needs a port/;

test('the shell refuses a wrong URL', async context => {
  const { crm, file, takeErrors } = createBench(context);
  const original = formatXml(createCib(SHOP));
  writeFileSync(file, original);
  writeFileSync(`${file}.crm`, `${WRONG}\n`);
  for (const line of [
    'resource meta shop set check-url tcp://localhost',
    'configure set shop.check-url tcp://localhost',
    `configure ${WRONG.replace('shop', 'other')}`,
    `configure load update ${file}.crm`,
    `apply ${file}.crm`,
  ]) {
    assert.equal(await crm(...line.split(' ')), false, line);
    assert.match(takeErrors(), REASON, line);
    assert.equal(readFileSync(file, 'utf8'), original, line);
  }
});

test('the plan of the page and the API has a wrong URL as a problem', () => {
  const input = { cib: createCib(SHOP), now: instant(0) };
  const { problems } = createPlan(input, applyChange(input.cib, { update: WRONG }, input.now).cib);
  assert.equal(problems[0]?.object, 'shop');
  assert.match(problems[0]?.message ?? '', REASON);
});
