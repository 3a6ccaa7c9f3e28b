import assert from 'node:assert/strict';
import { test } from 'node:test';
import { element, withChildren } from '../xml/element.ts';
import { readNodeHistory } from './node-history.ts';

const createHistory = (id: string) =>
  element('lrm_resource', { id, class: 'ocf', provider: 'p', type: 't' }, [
    element('lrm_rsc_op', { id: `${id}_last_0`, operation: 'start', 'rc-code': 0, 'op-status': 0 }),
  ]);

test('only changed resource histories are read again', () => {
  const [a, b, c] = [createHistory('a'), createHistory('b'), createHistory('c')];
  const xml = element('lrm_resources', {}, [a, b, c]);
  const previous = readNodeHistory(xml);
  const changed = withChildren(xml, [a, createHistory('b'), c, createHistory('d')]);
  const current = readNodeHistory(changed, { previous });
  assert.deepEqual(
    Object.fromEntries(
      current.resources.map(history => [history.id, previous.resources.includes(history) ? 'kept' : 'read']),
    ),
    { a: 'kept', b: 'read', c: 'kept', d: 'read' },
  );
  const { resources } = readNodeHistory(withChildren(xml, [b, c]), { previous });
  assert.deepEqual(resources, previous.resources.slice(1));
  assert.equal(resources[0], previous.resources[1]);
  assert.equal(readNodeHistory(xml, { previous }), previous);
});
