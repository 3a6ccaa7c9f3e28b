import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tabulate } from '../../../../test/support/data/tabulate.ts';
import { InstanceMetaAttributes } from './meta-attributes.ts';

test('a meta-attribute that is set for one instance changes no other instance', () => {
  const common = new Map([
    ['priority', '1'],
    ['clone-max', '2'],
  ]);
  const [instance, otherInstance] = [new InstanceMetaAttributes(common), new InstanceMetaAttributes(common)];
  instance.set('clone-max', '3');
  instance.set('clone', '0');
  instance.set('clone', '1');
  assert.deepEqual(Object.fromEntries(instance), { clone: '1', 'clone-max': '3', priority: '1' });
  assert.deepEqual(
    ['clone', 'clone-max', 'priority', 'x'].map(name => instance.get(name)),
    ['1', '3', '1', undefined],
  );
  assert.deepEqual(
    tabulate(['clone', 'priority'], name => otherInstance.has(name)),
    { clone: false, priority: true },
  );
  assert.equal(otherInstance.get('clone-max'), '2');
});
