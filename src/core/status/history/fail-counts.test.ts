import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type FailingResource, getFailCount } from './fail-counts.ts';

const createResource = (properties: Partial<FailingResource> = {}): FailingResource => ({
  id: 'web',
  flags: { unique: false, bundled: false },
  failureTimeout: 0,
  operations: [],
  launched: [],
  ...properties,
});
const createNode = (attributes: Readonly<Record<string, string>>) => ({
  attributes: new Map(Object.entries(attributes)),
});
const NOW = { now: 1000, effective: true };

test('the fail count of a resource is the sum over all its operations, with the time of the last failure', () => {
  const node = createNode({
    'fail-count-web#start_0': '2',
    'fail-count-web#monitor_10000': '1',
    'last-failure-web#start_0': '900',
    'last-failure-web#monitor_10000': '950',
    'fail-count-website#start_0': '7',
  });
  assert.deepEqual(getFailCount(createResource(), node, NOW), { count: 3, lastFailure: 950 });
});

test('a sum with INFINITY is INFINITY', () => {
  const node = createNode({ 'fail-count-web#start_0': 'INFINITY', 'fail-count-web#stop_0': '1' });
  assert.equal(getFailCount(createResource(), node, NOW).count, 1_000_000);
});

test('an instance of an anonymous clone has the failures of all instances, a unique one only its own', () => {
  const node = createNode({ 'fail-count-web:0#start_0': '2', 'fail-count-web:1#start_0': '3' });
  assert.equal(getFailCount(createResource({ id: 'web:0' }), node, NOW).count, 5);
  const unique = createResource({ id: 'web:0', flags: { unique: true, bundled: false } });
  assert.equal(getFailCount(unique, node, NOW).count, 2);
});

test('failures older than failure-timeout do not count', () => {
  const node = createNode({ 'fail-count-web#start_0': '2', 'last-failure-web#start_0': '900' });
  const resource = createResource({ failureTimeout: 60_000 });
  assert.equal(getFailCount(resource, node, NOW).count, 0);
  assert.equal(getFailCount(resource, node, { ...NOW, now: 959 }).count, 2);
  assert.equal(getFailCount(resource, node, { ...NOW, effective: false }).count, 2);
});

test('the fail count of a container can include the resources inside', () => {
  const node = createNode({ 'fail-count-guest#monitor_0': '4', 'fail-count-web#start_0': '1' });
  const container = createResource({ launched: [createResource({ id: 'guest' })] });
  assert.equal(getFailCount(container, node, { ...NOW, includeLaunched: true }).count, 5);
  assert.equal(getFailCount(container, node, NOW).count, 1);
});
