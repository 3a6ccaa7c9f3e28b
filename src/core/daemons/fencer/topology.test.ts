import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tabulate } from '../../../../test/support/data/tabulate.ts';
import { defineDevice, FencerCluster } from '../../../../test/support/machines/fencer-cluster.ts';
import { findLevels } from '../../cib/fencing-levels.ts';
import { nodeName } from '../../model/names.ts';
import { isVerified } from '../../operation-history/device-history.ts';
import { element } from '../../xml/element.ts';

const level = (target: Record<string, string>, index: number, devices?: string) =>
  element('fencing-level', { ...target, index, devices });

test('the levels for the name of a node count, else those of the first pattern or attribute that matches', () => {
  const rack = (value: string) =>
    element('instance_attributes', {}, [element('nvpair', { name: 'rack', value })]);
  const nodes = element('nodes', {}, [
    element('node', { uname: 'Web' }, [rack('1'), rack('2')]),
    element('node', { uname: 'mail' }, [rack('1')]),
  ]);
  const topology = element('fencing-topology', {}, [
    level({ 'target-pattern': '^db' }, 1, 'pattern'),
    level({ 'target-pattern': '^d' }, 2, 'other'),
    level({ target: 'DB1' }, 3, 'c'),
    level({ target: 'db1' }, 1, 'a, b'),
    level({ 'target-attribute': 'rack', 'target-value': '2' }, 1, 'attribute'),
    level({ target: 'mail' }, 10, 'invalid'),
  ]);
  const cib = element('cib', {}, [element('configuration', {}, [nodes, topology])]);
  assert.deepEqual(
    tabulate(['db1', 'db2', 'web', 'mail'], name => findLevels(nodeName(name), cib, [])),
    { db1: [['a', 'b'], ['c']], db2: [['pattern']], web: [['attribute']], mail: undefined },
  );
});

function fenceAfter(...changes: readonly (readonly [index: number, devices?: string])[]) {
  const cluster = new FencerCluster({ devices: ['a', 'b', 'c'].map(id => defineDevice(id)), nodes: ['n1'] });
  for (const [index, devices] of changes) {
    const operation = devices === undefined ? 'remove-level' : 'register-level';
    cluster.sendRequest('n1', {
      operation,
      level: level({ target: devices ? 'spare' : 'SPARE' }, index, devices),
    });
  }
  cluster.requestFencing('n1', 'spare', { action: 'off' });
  return cluster.finishAllAgents().map(call => call.split(' ')[1]);
}

test('a level that is registered again keeps its devices, each once', () => {
  assert.deepEqual(fenceAfter([1, 'c'], [1, 'b'], [1, 'c']), ['c', 'b']);
});

test('a removed level is not used; index 0 removes all levels, and then any device fences', () => {
  assert.deepEqual(fenceAfter([1, 'b'], [1, 'a'], [2, 'c'], [1]), ['c']);
  assert.deepEqual(fenceAfter([1, 'b'], [2, 'c'], [0]), ['a']);
});

test('a level without a target or devices, or with an index outside of 1 to 9, is refused', () => {
  const cluster = new FencerCluster();
  const target = { target: 'n3' };
  const levels = [
    level({}, 1, 'a'),
    level(target, 1),
    level(target, 0, 'a'),
    level(target, 10, 'a'),
    level({ 'target-pattern': 'n(' }, 1, 'a'),
    level(target, 9, 'a'),
  ];
  for (const level of levels) cluster.sendRequest('n1', { operation: 'register-level', level });
  assert.deepEqual(cluster.takeAnswers(), ['invalid', 'invalid', 'invalid', 'invalid', 'invalid', 'ok']);
});

test('a device is verified on a node if its last operation there has succeeded, and was no stop', () => {
  const check = (...records: readonly (readonly [operation: string, exitStatus: number])[]) => {
    const operations = records.map(([operation, exitStatus], i) =>
      element('lrm_rsc_op', {
        id: `d_${i}`,
        operation,
        'call-id': i + 1,
        'rc-code': exitStatus,
        'op-status': 0,
        interval: 0,
      }),
    );
    const resources = element('lrm_resources', {}, [element('lrm_resource', { id: 'd' }, operations)]);
    assert.ok(!isVerified(undefined, 'd'));
    return isVerified(element('node_state', {}, [element('lrm', {}, [resources])]), 'd');
  };
  assert.ok(check(['monitor', 7], ['start', 0]));
  assert.equal(check(), false, 'no operation');
  assert.equal(check(['start', 0], ['stop', 0]), false, 'stopped');
  assert.equal(check(['start', 0], ['monitor', 1]), false, 'a failed monitor');
});
