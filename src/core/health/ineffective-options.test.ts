import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  formatPrimitive,
  formatSet,
  readStatedCluster,
} from '../../../test/support/clusters/stated-cluster.ts';
import { createOverview } from './overview.ts';
import { selectWarnings } from './problems.ts';

const URL = { 'check-url': 'http://127.0.0.1:8080/' };
const MONITOR = '<operations><op id="monitor" name="monitor" interval="10s"/></operations>';

const unit = meta => formatPrimitive('unit', meta, MONITOR);
const wrap = (kind, meta) =>
  `<${kind} id="shop">${formatSet('meta_attributes', 'shop', meta)}${unit({})}</${kind}>`;

const listWarnings = facts =>
  selectWarnings(createOverview(readStatedCluster({ history: ['n1 unit start'], ...facts })).problems)
    .map(({ kind, text }) => `${kind}: ${text}`)
    .join('; ');

for (const [situation, facts, expected] of [
  [
    'on a group',
    { resources: wrap('group', URL) },
    /^ineffective-value: For shop, check-url is not inherited/,
  ],
  [
    'on a clone',
    { resources: wrap('clone', URL) },
    /^ineffective-value: For shop, check-url is not inherited/,
  ],
  [
    'as a default',
    {
      resources: unit({}),
      sections: `<rsc_defaults>${formatSet('meta_attributes', 'all', URL)}</rsc_defaults>`,
    },
    /^ineffective-value: For rsc_defaults, check-url is not inherited/,
  ],
  [
    'without a scheme',
    { resources: unit({ 'check-url': 'shop:80' }) },
    /For unit, check-url .* must begin with http/,
  ],
  [
    'with a wrong time',
    { resources: unit({ ...URL, 'check-restart': '500 milliseconds' }) },
    /check-restart is not valid/,
  ],
  [
    'without its URL',
    { resources: unit({ 'check-restart': '60s' }) },
    /check-restart has no effect without check-url/,
  ],
  [
    'with a word for a flag',
    { resources: unit({ 'verify-stop': 'always' }) },
    /verify-stop is not valid: "always"/,
  ],
])
  test(`an option ${situation} warns`, () => assert.match(listWarnings(facts), expected));

test('the warning does not repeat a URL with a password', () => {
  const warning = listWarnings({ resources: unit({ 'check-url': 'http://me:hunter2@shop/' }) });
  assert.match(warning, /check-url is not valid/);
  assert.doesNotMatch(warning, /hunter2/);
});

test('a check that only pauses in maintenance gives no warning', () =>
  assert.equal(
    listWarnings({ resources: unit({ ...URL, 'check-restart': '60s', maintenance: 'true' }) }),
    '',
  ));
