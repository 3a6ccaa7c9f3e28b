import assert from 'node:assert/strict';
import { test } from 'node:test';
import { attribute, element } from '../xml/element.ts';
import { formatRetry, readRetry } from './retry-note.ts';

/** Release 0.5.0 writes all attributes in each state. */
const RELEASED = {
  id: 'retry:web',
  resource: 'web',
  since: 1,
  attempts: 2,
  at: 3,
  due: 4,
  node: 'a',
  copies: 1,
  subject: '',
  situation: '',
  spares: 'b c',
  refused: '',
  'failed-at': 2,
};
const PLACE = { resource: 'web', node: 'a', call: 7 };

for (const [stored, expected] of [
  [
    { state: 'waiting', refused: 'a *', subject: 'mail' },
    { due: 4, refused: [{ node: 'a' }, { kind: 'family' }], objection: { victimList: 'mail' } },
  ],
  [{ state: 'waiting', due: 0 }, { isRequested: true }],
  [
    { state: 'probing', node: '**' },
    { scope: { kind: 'cluster' }, places: [PLACE], isRequested: false },
  ],
  [{ state: 'trying' }, { spares: ['b', 'c'], failedAt: 2, copies: 1, yieldsOn: [] }],
  [
    { state: 'held', hold: 'failed-stop', subject: 'a' },
    { hold: { node: 'a' }, objection: undefined },
  ],
  [{ state: 'held', hold: 'on-fail', subject: 'block' }, { hold: { reaction: 'block' } }],
  [
    { state: 'held', hold: 'interruption', subject: 'mail', situation: 'x' },
    { hold: { victimList: 'mail' }, situation: 'x' },
  ],
  [{ state: 'recovered' }, { due: 4, failedAt: 2 }],
])
  test(`a note of 0.5.0 is read, and written again without a loss: ${Object.values(stored).join(' ')}`, () => {
    const retry = readRetry(element('retry', { ...RELEASED, ...stored }, [element('place', PLACE)]));
    assert.partialDeepStrictEqual(retry, {
      id: 'web',
      since: 1,
      attempts: 2,
      at: 3,
      state: stored.state,
      ...expected,
    });
    assert.deepEqual(readRetry(formatRetry(retry)), retry);
  });

test('a note that waits for a request is also read in the state that 0.8.0 gives it', () => {
  const retry = readRetry(
    element('retry', { resource: 'db', due: 5, state: 'waiting', hold: 'no-setting', unset: 'db' }),
  );
  assert.partialDeepStrictEqual(retry, { state: 'held', hold: { kind: 'no-setting', resources: ['db'] } });
  assert.equal(attribute(formatRetry(retry), 'state'), 'held');
  assert.deepEqual(readRetry(formatRetry(retry)), retry);
});
