import assert from 'node:assert/strict';
import { test } from 'node:test';
import { element } from '../../xml/element.ts';
import { formatFencingEvent, readFencingHistory, reduceFencingHistory } from './fencing-history.ts';

/** All events end within one second, in the order of the list. */
const read = (...events) =>
  readFencingHistory(
    element(
      'history',
      {},
      events.map(event =>
        element('fence_event', {
          target: 'n3',
          action: 'reboot',
          client: 'c',
          origin: 'n1',
          completed: 60,
          ...event,
        }),
      ),
    ),
  );

const FAILURE = { status: 'failed', delegate: 'n1' };
const SUCCESS = { status: 'success', delegate: 'n2' };

const formatFailure = (...events) =>
  formatFencingEvent(
    read(...events).find(({ state }) => state === 'failed'),
    { isComplete: true, timeZone: () => 0 },
  );

test('a failed fencing names the node that has succeeded later', () => {
  assert.match(formatFailure(FAILURE, SUCCESS), /' \(a later attempt from n2 succeeded\)$/);
  assert.match(formatFailure(FAILURE, { ...SUCCESS, delegate: 'n1' }, SUCCESS), /attempt from n1/);
});

test('the failed power-on of a reboot is not called an unfencing', () => {
  const failure = { ...FAILURE, action: 'on' };
  assert.match(formatFailure(failure), /^unfencing of n3 failed/);
  assert.match(formatFailure({ ...failure, client: 'pacemaker-fenced' }), /^turning on of n3 failed/);
});

test('an earlier success, and one of another action or target, are no later attempt', () => {
  const others = [
    { ...SUCCESS, action: 'on' },
    { ...SUCCESS, target: 'n4' },
  ];
  assert.doesNotMatch(formatFailure(SUCCESS, FAILURE, ...others), /later/);
});

test('the reduced history has the newest success, and the newest failure of each executing node', () => {
  const events = read(
    { ...SUCCESS, delegate: 'n1', client: 'old' },
    { ...FAILURE, client: 'old' },
    { ...FAILURE, delegate: 'n2' },
    FAILURE,
    SUCCESS,
  );
  assert.deepEqual(
    reduceFencingHistory(events).map(({ state, delegate, client }) => `${state} ${delegate} ${client}`),
    ['success n2 c', 'failed n1 c', 'failed n2 c'],
  );
});
