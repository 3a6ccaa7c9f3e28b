import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createDcTurn, listWrites } from '../../../../../test/support/machines/dc-turn.ts';
import { element } from '../../../xml/element.ts';
import { formatXml } from '../../../xml/format.ts';
import { startTransition } from './transitions.ts';

/** The DC's writes of the field after a scheduler run, if its `node_state` has the error `recorded`. */
function listRecords({ recorded, crash }: { readonly recorded?: string; readonly crash?: string }): string[] {
  const turn = createDcTurn({ computing: { effect: 5, transition: 1 } });
  const state = element('node_state', { id: '1', uname: 'a', scheduler_crash: recorded });
  turn.state = { ...turn.state, cib: element('cib', {}, [element('status', {}, [state])]) };

  startTransition(turn, 5, { graph: { id: 1, settings: {}, synapses: [] }, problems: [], crash });
  return listWrites(turn).flatMap(({ body }) => formatXml(body.input).match(/scheduler_crash="[^"]*"/) ?? []);
}

test('the DC records a crash of its scheduler once, without a secret, until a run succeeds', () => {
  assert.deepEqual(listRecords({ crash: 'bad\npasswd=x' }), ['scheduler_crash="bad passwd=******"']);
  assert.deepEqual(listRecords({ recorded: 'bad', crash: 'bad' }), []);
  assert.deepEqual(listRecords({ recorded: 'bad' }), ['scheduler_crash=""']);
  assert.deepEqual(listRecords({}), []);
});
