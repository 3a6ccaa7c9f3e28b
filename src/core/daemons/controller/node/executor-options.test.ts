import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPairs, LoneController } from '../../../../../test/support/machines/lone-controller.ts';

const formatResource = (pairs, rule = '') =>
  `<primitive id="r">${formatPairs('meta_attributes', 'm', pairs).replace('>', `>${rule}`)}</primitive>`;

function start(resources = formatResource({ 'monitor-retries': 2 }), listing = { options: true }) {
  const node = new LoneController({ resources });
  node.listing = listing;
  return node.start('b');
}

const takeTables = (node: LoneController) =>
  node.effects.splice(0).flatMap(({ request }) => (request?.kind === 'set-options' ? request.options : []));

test('the executor gets the options after its list, and again only when they change', () => {
  const node = start();
  assert.deepEqual(node.list(/^(list|set-options)/), ['list', 'set-options']);
  assert.deepEqual(takeTables(node), [{ r: { monitorRetries: 2 } }]);
  assert.deepEqual(takeTables(node.setOptions({ change: 1 }).advance(20_000)), []);
  assert.deepEqual(takeTables(node.merge('resources', formatResource({ 'monitor-retries': 0 }))), [{}]);
});

test('the options wait for an agreed CIB and for the executor, and precede the orders', () => {
  const change = (node: LoneController) =>
    node.clear().merge('resources', formatResource({ 'monitor-retries': 3 }));
  const node = change(start().feed({ kind: 'cib-agreed', agreed: false }));
  assert.equal(takeTables(node).length, 0);
  assert.equal(takeTables(node.feed({ kind: 'cib-agreed', agreed: true })).length, 1);
  const other = change(start().feed({ kind: 'executor-disconnected' })).order('stop r');
  assert.deepEqual(other.feed({ kind: 'executor-connected' }).take(/^(list|set-options|execute)/), [
    'list',
    'set-options',
    'execute stop r',
  ]);
});

test('an empty table is sent only to an executor that has options', () =>
  assert.deepEqual([takeTables(start('')), takeTables(start('', {}))], [[{}], []]));

test('an option with a date takes effect at that date', () => {
  const rule = '<rule id="x"><date_expression id="d" operation="gt" start="1970-01-01 00:17:05Z"/></rule>';
  const node = start(formatResource({ 'monitor-retries': 2 }, rule), {});
  assert.deepEqual(
    [takeTables(node.advance(20_000)), takeTables(node.advance(20_000))],
    [[], [{ r: { monitorRetries: 2 } }]],
  );
});
