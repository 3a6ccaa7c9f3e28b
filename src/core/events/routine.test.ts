import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EMPTY_RECORD, MAX_EVENTS, measureEvent, mergeEvents } from './record.ts';

const SETTLED = { kind: 'settled', hasQuorum: true };
const SCORE = { kind: 'attribute', node: 'a', name: 'master-db', value: '5' };
const CHANGE = { kind: 'configuration', client: 'crm_attribute', summaries: ['set standby=on for a'] };

const toEvents = facts =>
  facts.map((fact, order) => ({ id: `e${order}`, order, time: order, author: 'a', ...fact }));

for (const [name, routine] of Object.entries({
  'transient score': SCORE,
  'permanent score': { ...CHANGE, isScore: true },
  note: { ...CHANGE, summaries: ['set lpa_prd_lpt=1700000000 for a'] },
}))
  test(`a ${name} each minute for ten days pushes no change and no incident out of the record`, () => {
    const important = [
      CHANGE,
      SETTLED,
      SCORE,
      { kind: 'decision' },
      SCORE,
      SETTLED,
      SCORE,
      { ...SETTLED, running: ['db'] },
    ];
    const events = toEvents([...important, ...Array(14_400).fill([routine, SETTLED]).flat()]);
    let record = EMPTY_RECORD;
    for (let i = 0; i < events.length; i += 1001)
      ({ record } = mergeEvents(record, events.slice(i, i + 1001)));
    assert.deepEqual(record.events, [
      ...events.slice(0, important.length),
      ...events.slice(important.length - MAX_EVENTS),
    ]);
    assert.equal(
      record.size,
      record.events.reduce((sum, event) => sum + measureEvent(event), 0),
    );
    assert.deepEqual(
      mergeEvents(EMPTY_RECORD, events).record,
      record,
      'a node that gets all at once has the same',
    );
  });

test('a record that is full of changes takes a new score', () => {
  const events = toEvents([...Array(MAX_EVENTS).fill(CHANGE), SETTLED, SCORE, SETTLED]);
  assert.deepEqual(mergeEvents(EMPTY_RECORD, events).record.events, events.slice(3));
});
