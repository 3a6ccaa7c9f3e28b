import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant, milliseconds } from '../../base/time.ts';
import type { AttributeUpdate } from '../../messages/attributes.ts';
import { nodeName } from '../../model/names.ts';
import { applyMessage, endExpiredDampening, keepRecentFailures, type Table } from './table.ts';

const [a, b] = [nodeName('a'), nodeName('b')];
const EMPTY: Table = new Map();

type Update = Partial<Omit<AttributeUpdate, 'kind'>>;

const update = (table: Table, changes: Update, now = 0) =>
  applyMessage(
    table,
    { kind: 'update', operation: 'update', names: { name: 'x' }, node: a, ...changes },
    instant(now),
  );

const valueAfter = (...values: string[]): string | undefined =>
  values
    .reduce((table, value) => update(table, { value }).table, EMPTY)
    .get('x')
    ?.values.get(a);

test('value++ and value+=N count up to INFINITY; other texts replace the value', () => {
  assert.equal(valueAfter('value++'), '1');
  assert.equal(valueAfter('4', 'value++'), '5');
  assert.equal(valueAfter('4', 'value+=10'), '14');
  assert.equal(valueAfter('4', '++'), '5');
  assert.equal(valueAfter('999998', 'value+=10'), '1000000');
  assert.equal(valueAfter('text', 'value++'), '1');
  assert.equal(valueAfter('4', 'value--'), 'value--');
});

test('an amount is added within the limits of a score, and the value of the update is ignored', () => {
  const add = (before: string, amount: number) =>
    update(update(EMPTY, { value: before }).table, { value: '7', amount }).changes[0].value;
  assert.equal(add('4', -6), '-2');
  assert.equal(add('INFINITY', -2), '999998');
  assert.equal(add('-999999', -2), '-1000000');
  assert.equal(add('4', 1_000_000), '1000000');
});

test('a text with a sign is stored as it is: a client can have written it into the CIB', () => {
  assert.equal(valueAfter('4', 'value+=-2'), 'value+=-2');
});

test('an update without a node changes the nodes that have a value', () => {
  let { table } = update(EMPTY, { value: '1' });
  table = update(table, { value: '1', node: b }).table;
  const result = applyMessage(
    table,
    { kind: 'update', operation: 'update', names: { name: 'x' }, value: '2' },
    instant(0),
  );
  assert.deepEqual(
    result.changes.map(({ node, value }) => `${node}=${value}`),
    ['a=2', 'b=2'],
  );
});

test('an equal value is no change, and does not extend the dampening', () => {
  const { table } = update(EMPTY, { value: '1', dampening: milliseconds(5000) }, 1000);
  assert.equal(table.get('x')?.dampedUntil, 6000);
  const repeated = update(table, { value: '1' }, 3000);
  assert.equal(repeated.table, table);
  assert.deepEqual(repeated.changes, []);
  assert.equal(endExpiredDampening(table, instant(5999)), table);
  assert.equal(endExpiredDampening(table, instant(6000)).get('x')?.dampedUntil, undefined);
});

test('only update-both and update-delay change the dampening of an attribute', () => {
  const { table } = update(EMPTY, { value: '1', dampening: milliseconds(5000) });
  const dampeningAfter = (operation: AttributeUpdate['operation']) =>
    update(table, { operation, value: '2', dampening: milliseconds(70) }).table.get('x')?.dampening;
  assert.equal(dampeningAfter('update'), 5000);
  assert.equal(dampeningAfter('update-both'), 70);
  assert.equal(dampeningAfter('update-delay'), 70);
  assert.match(update(EMPTY, { operation: 'update-delay' }).problem ?? '', /does not exist/);
});

test('the last 10 failures of an operation are kept, each once', () => {
  const ids = Array.from({ length: 12 }, (_, index) => String(index));
  assert.deepEqual(keepRecentFailures(['0', ...ids]), ids.slice(2));
});
