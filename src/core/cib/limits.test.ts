import assert from 'node:assert/strict';
import { test } from 'node:test';
import { element } from '../xml/element.ts';
import { findExceededLimit } from './limits.ts';

const fill = (name: string, mebi: number) => element(name, { text: 'x'.repeat(mebi * 2 ** 20) });

/** The lengths are in Mi characters. */
const createCib = ({ configuration = 1, tickets = 0, attributes = 0, history = 0, saved = 0 }) =>
  element('cib', {}, [
    fill('configuration', configuration),
    element('status', {}, [
      fill('tickets', tickets),
      element('node_state', {}, [
        fill('transient_attributes', attributes),
        fill('lrm', history),
        fill('saved_history', saved),
      ]),
    ]),
  ]);

for (const part of ['configuration', 'tickets', 'attributes']) {
  test(`long operation histories leave the limit for the ${part} as it is`, () => {
    const histories = { history: 40, saved: 40 };
    const grow = (mebi: number) =>
      findExceededLimit(createCib(histories), createCib({ ...histories, [part]: mebi }));
    assert.equal(grow(30), undefined);
    assert.match(grow(32), /^The CIB would have \d+ characters; the limit is 33554432$/);
  });
}

test('a client can add to the operation histories up to their own limit, and can always shorten them', () => {
  const change = (from: number, to: number) =>
    findExceededLimit(createCib({ history: from }), createCib({ history: to }));
  assert.equal(change(40, 63), undefined);
  assert.match(change(40, 64), /^The operation histories would have \d+ characters; the limit is 67108864$/);
  assert.equal(change(80, 70), undefined);
});
