import assert from 'node:assert/strict';
import { test } from 'node:test';
import { element } from '../../core/xml/element.ts';
import { hashEffects } from './effect-hash.ts';
import { Process } from './process.ts';

/** The hash of a process that emits these effects at this time. */
function hashOf(effects, now = 0) {
  const machine = { initial: {}, step: state => [state, effects], deadline: () => undefined };
  const context = { env: () => ({ now }), tick: 'tick', perform: () => {}, schedule: assert.fail };
  return hashEffects(() => new Process(machine, context).handle('event')).hash;
}

const store = epoch => ({ kind: 'store-cib', cib: element('cib', {}, [element('nvpair', { epoch })]) });

test('equal effects have the same hash', () => {
  assert.equal(hashOf([store(1)]), hashOf([store(1)]));
});

test('the order of the fields, and a field without a value, leave the hash equal', () => {
  assert.equal(hashOf([{ kind: 'log', text: 'a' }]), hashOf([{ text: 'a', fields: undefined, kind: 'log' }]));
});

for (const [difference, left, right] of [
  ['an attribute deep in a CIB', [store(1)], [store(2)]],
  ['a flag in a message', [{ body: { needsDisk: true } }], [{ body: { needsDisk: false } }]],
  ['the type of a value', [{ call: 1 }], [{ call: '1' }]],
  ['a value in a map', [{ ranks: new Map([['a', 1]]) }], [{ ranks: new Map([['a', 2]]) }]],
  ['the order of the effects', [store(1), store(2)], [store(2), store(1)]],
  ['a missing effect', [store(1), store(1)], [store(1)]],
])
  test(`${difference} changes the hash`, () => {
    assert.notEqual(hashOf(left), hashOf(right));
  });

test('the time of an effect changes the hash', () => {
  assert.notEqual(hashOf([store(1)], 10), hashOf([store(1)], 11));
});
