import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant, milliseconds } from '../../base/time.ts';
import type { AttributeSyncResponse } from '../../messages/attributes.ts';
import { type NodeName, nodeName } from '../../model/names.ts';
import { addResponse, computeTable, createMerge } from './merge.ts';

const [a, b, c, remote] = ['a', 'b', 'c', 'remote'].map(nodeName) as [NodeName, NodeName, NodeName, NodeName];

const createResponse = (syncedPeers: readonly NodeName[], value: string): AttributeSyncResponse => ({
  kind: 'sync-response',
  syncId: 'x',
  syncedPeers,
  attributes: [
    {
      ...{ name: 'size', private: false, utilization: false, dampening: milliseconds(0), failures: [] },
      values: [a, b, c, remote].map(node => [node, value] as const),
    },
  ],
});

/** The merged values of the nodes a, b, c and remote. */
function mergeValues(...responses: readonly AttributeSyncResponse[]) {
  const merge = responses.reduce(addResponse, createMerge('x', new Map()));
  const values = computeTable(merge, instant(0), [a, b, c]).get('size')?.values;
  return { a: values?.get(a), b: values?.get(b), c: values?.get(c), remote: values?.get(remote) };
}

test('a node keeps the value of its own partition; for a node of none, that of the largest one counts', () => {
  const values = mergeValues(createResponse([a], 'small'), createResponse([b, c], 'large'));
  assert.deepEqual(values, { a: 'small', b: 'large', c: 'large', remote: 'large' });
});

test('saved values count only if pacemakerd was restarted on all nodes, and not for a node whose host was', () => {
  const saved = { ...createResponse([a], 'saved'), isOutdated: true };
  assert.deepEqual(mergeValues(saved, createResponse([b, c], 'recent')), {
    a: 'recent',
    b: 'recent',
    c: 'recent',
    remote: 'recent',
  });
  const empty = { ...createResponse([b], ''), isOutdated: true, attributes: [] };
  assert.deepEqual(mergeValues(saved, empty), { a: 'saved', b: undefined, c: 'saved', remote: 'saved' });
});

test('a value of a remote node that the largest partition has deleted does not return', () => {
  const small = createResponse([a], 'small');
  const attributes = small.attributes.map(attribute => ({ ...attribute, name: 'other' }));
  const large = { ...createResponse([b, c], 'large'), attributes };
  assert.deepEqual(mergeValues(small, large), { a: 'small', b: undefined, c: undefined, remote: undefined });
});
