import assert from 'node:assert/strict';
import { test } from 'node:test';
import { element } from '../../../xml/element.ts';
import { readResources } from './history.ts';
import { restoreHistory } from './saved-history.ts';

const resource = (id: string, operation: string, call: number) =>
  element('lrm_resource', { id, class: 'ocf', type: 'Dummy' }, [
    element('lrm_rsc_op', {
      id: `${id}_last_0`,
      operation,
      'call-id': call,
      'rc-code': 0,
      'op-status': 0,
      interval: 0,
    }),
  ]);

const list = history =>
  [...history].map(([id, { records }]) => `${id} ${[...records.values()][0].operation}`);

test('a new pacemakerd takes the later history of each resource in the CIB, or the saved one if the CIB has none', () => {
  const recorded = [resource('a', 'start', 8), resource('b', 'stop', 9), resource('c', 'start', 3)];
  const saved = readResources([
    resource('a', 'stop', 22),
    resource('b', 'start', 4),
    resource('d', 'start', 5),
  ]);
  assert.deepEqual(list(restoreHistory(element('lrm_resources', {}, recorded), saved)), [
    'a stop',
    'b stop',
    'c start',
  ]);
  assert.deepEqual(restoreHistory(undefined, saved), saved);
});
