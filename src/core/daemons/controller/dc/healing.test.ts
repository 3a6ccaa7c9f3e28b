import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPrimitive } from '../../../../../test/support/clusters/stated-cluster.ts';
import { type LoneController, startDc } from '../../../../../test/support/machines/lone-controller.ts';
import { type Clearing, readHealingNotes } from '../../../cib/healing-notes.ts';
import { formatPlace } from '../../../cib/note-fields.ts';

const RESOURCES = ['disk', 'db', 'web', 'other'].map(id => formatPrimitive(id)).join('');
const NO_NOTES = readHealingNotes(undefined);
const fence = (resource: string, node: string) => ({ resource, node, operation: 'stop', time: 1 });
const listFenced = ({ cib }: LoneController) => readHealingNotes(cib).fenced.map(formatPlace);

/** A run of the scheduler has this step of `self-heal`. */
function heal(dc: LoneController, notes: object, clearings: readonly Clearing[] = []): LoneController {
  dc.advance(5000).holds = /^compute/;
  const { effect } = dc.plan([]).advance(300).state.dcState.computing;
  const result = {
    graph: { settings: {}, synapses: [] },
    problems: [],
    healing: { notes: { ...NO_NOTES, ...notes }, clearings },
  };
  return dc.clear().feed({ kind: 'transition-computed', effect, result }).release();
}

test('the DC writes each change of the failures that have caused a fencing, and nothing else', () => {
  const dc = startDc();
  for (const fenced of [[fence('db', 'b')], [fence('db', 'c')], []]) {
    assert.deepEqual(listFenced(heal(dc, { fenced })), fenced.map(formatPlace));
    assert.deepEqual(heal(dc, { fenced }).take(/^write/), []);
  }
});

test('the scheduler waits for the end of all fail counts that an attempt clears, and a kept one stays', () => {
  const counts = { 'fail-count-db#start_0': 'INFINITY' };
  const dc = startDc().setAttributes('b', counts).setAttributes('c', counts);
  heal(dc, {}, [
    { resource: 'db', node: 'b' },
    { resource: 'db', node: 'c', keepsCount: true },
  ]);
  assert.deepEqual(
    dc.take(/^attribute/).map(line => line.match(/ ([bc])\b/)?.[1]),
    ['b'],
  );
  assert.deepEqual(
    dc
      .plan([])
      .advance(300)
      .take(/^compute/),
    [],
  );
  assert.equal(
    dc
      .delete('//node_state[@uname="b"]//nvpair')
      .advance(300)
      .take(/^compute/).length,
    1,
  );
});

test('a cleanup releases the brake only for its resource, node and operation', () => {
  const dc = heal(startDc({ resources: RESOURCES }), {
    fenced: [fence('db', 'b'), fence('db', 'c'), fence('web', 'b')],
  });
  dc.request({ operation: 'refresh', resource: 'db', node: 'b', failuresOnly: true });
  dc.request({ operation: 'refresh', resource: 'web', failuresOnly: true, failedOperation: 'start' });
  assert.deepEqual(listFenced(dc), ['db c', 'web b']);
});
