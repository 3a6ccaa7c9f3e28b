import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listOptions } from './completion.ts';
import { listResourceOptions } from './resource-options.ts';

function listNames(kind: string, agent = '', meta = {}): readonly string[] {
  const { own, others } = listResourceOptions({ kind, agent, meta });
  return [...own, ...others].map(({ name }) => name);
}

for (const [title, names, first] of [
  ['a unit', listNames('primitive', 'systemd:shop'), 'check-url'],
  ['an address', listNames('primitive', 'ocf:heartbeat:IPaddr2'), 'reset-connections'],
  ['a guest', listNames('primitive', 'ocf:heartbeat:VirtualDomain', { 'remote-node': 'vm1' }), 'remote-node'],
  ['a clone', listNames('clone'), 'clone-max'],
  ['a group', listNames('group'), 'priority'],
  ['a fence device', listNames('primitive', 'stonith:fence_ipmilan'), 'priority'],
])
  test(`the options of ${title} begin with ${first}, and none is missing`, () => {
    assert.equal(names[0], first);
    assert.deepEqual(
      names.toSorted(),
      listOptions('resource')
        .map(({ name }) => name)
        .toSorted(),
    );
  });

test('the options of other kinds follow those for all resources', () => {
  const names = listNames('primitive', 'systemd:shop');
  for (const foreign of ['reset-connections', 'remote-node', 'clone-max'])
    assert.ok(names.indexOf(foreign) > names.indexOf('accept-no-monitor'), foreign);
});
