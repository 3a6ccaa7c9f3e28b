import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Bench, createRunningBench } from '../../../../../test/support/clusters/controller-fixture.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { attribute, child, walk } from '../../../xml/element.ts';

/** The permanent attribute `standby` of a node. */
function standbyOf(bench: Bench, id: string): string | undefined {
  const node = child(sectionOf(bench.cib(), 'nodes') ?? bench.cib(), 'node', id);
  const pairs = node === undefined ? [] : [...walk(node)].filter(({ name }) => name === 'nvpair');
  assert.ok(pairs.length <= 1, 'one nvpair');
  return pairs[0] === undefined ? undefined : attribute(pairs[0], 'value');
}

test('a node that starts is put in standby before it joins, and taken out of it', () => {
  const bench = new Bench();
  const restart = (startState: 'online' | 'standby') => {
    bench.killNode('c');
    bench.run(1000);
    bench.host = { startState };
    bench.startNode('c');
    while (bench.controller('a').dcState?.joins.get(bench.node('c').name)?.phase !== 'confirmed')
      bench.run(1);
    return standbyOf(bench, '3');
  };
  assert.equal(restart('standby'), 'on');
  assert.equal(restart('online'), 'off');
  assert.equal(standbyOf(bench, '2'), undefined);
});

test('a restart of pacemakerd alone does not change the state of the node', () => {
  const { bench } = createRunningBench();
  bench.host = { startState: 'standby' };
  bench.killSupervisor('b');
  bench.run(1000);
  bench.startSupervisor('b');
  bench.run(5000);
  assert.equal(bench.nodeState('b'), 'true online member member');
  assert.equal(standbyOf(bench, '2'), undefined);
});
