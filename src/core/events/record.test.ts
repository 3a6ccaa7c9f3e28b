import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../base/random.ts';
import { type ClusterEvent, formatEventLines, parseEventLines } from './event.ts';
import {
  EMPTY_RECORD,
  MAX_EVENTS,
  MAX_RECORD_SIZE,
  mergeEvents,
  selectDifferingEvents,
  summarizeRecord,
} from './record.ts';

const create = (order: number, fields = {}) =>
  ({ kind: 'left', node: 'a', id: `${order}`, order, time: order, author: 'a', ...fields }) as ClusterEvent;
const createRange = (length: number, fields = {}) => Array.from({ length }, (_, i) => create(i + 1, fields));
const merge = (...batches: (readonly ClusterEvent[])[]) =>
  batches.reduce((record, events) => mergeEvents(record, events).record, EMPTY_RECORD);

test('the sequence of arrival does not matter, and of two events with one id the earlier one stays', () => {
  const [first, second] = [
    [create(1), create(5, { id: 'x' })],
    [create(3, { id: 'x', author: 'b' }), create(4)],
  ];
  assert.deepEqual(merge(first, second), merge(second, first));
  assert.deepEqual(
    merge(first, second).events.map(({ order }) => order),
    [1, 3, 4],
  );
});

test('the oldest events are dropped for both limits, and a peer does not bring them back', () => {
  const record = merge(createRange(MAX_EVENTS + 10), [create(3)]);
  assert.deepEqual([record.events.length, record.events[0]?.order], [MAX_EVENTS, 11]);
  const large = merge(createRange(100, { node: 'x'.repeat(100_000) }), [create(3)]);
  assert.equal(large.size, formatEventLines(large.events).length + 1);
  assert.ok(large.size <= MAX_RECORD_SIZE && large.size > MAX_RECORD_SIZE - 100_100);
});

test('after one exchange of summaries, two records are equal', () => {
  const random = new Random(1);
  for (const share of [0, 0.5, 0.99]) {
    const all = createRange(500);
    const [left, right] = [
      merge(all.filter(() => random.chance(share))),
      merge(all.filter(() => random.chance(0.9))),
    ];
    const [toLeft, toRight] = [
      selectDifferingEvents(right, summarizeRecord(left)),
      selectDifferingEvents(left, summarizeRecord(right)),
    ];
    assert.deepEqual(mergeEvents(left, toLeft).record, mergeEvents(right, toRight).record);
  }
});

test('a node that has missed the newest events gets only these', () => {
  const all = createRange(1000);
  assert.deepEqual(
    selectDifferingEvents(merge(all), summarizeRecord(merge(all.slice(0, 990)))),
    all.slice(990),
  );
});

test('two nodes that have recorded a fact in the same millisecond find their difference', () => {
  const [own, other] = [merge([create(1)]), merge([create(1, { author: 'b' })])];
  assert.deepEqual(mergeEvents(other, selectDifferingEvents(own, summarizeRecord(other))).record, own);
});

test('a reader keeps unknown fields, and omits unknown kinds and damaged lines', () => {
  const events = [create(1, { newField: 1 }), create(2, { kind: 'new-kind' })];
  assert.deepEqual(parseEventLines(`${formatEventLines(events)}\n{"id":\nnull`), events.slice(0, 1));
});
