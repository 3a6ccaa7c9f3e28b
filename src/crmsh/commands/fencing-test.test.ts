import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { reportFencingTest } from './fencing-test.ts';

const outputs = [
  { host: 'node1', lines: ['covers node1 power', 'covers node2 power', 'works power', 'tested'] },
  {
    host: 'node2',
    lines: ['covers node1 power', 'covers node2 power', 'fails power login failed', 'tested'],
  },
];

function report(nodes: readonly string[]) {
  const { session, takeOutput, takeErrors } = createTestSession(() => Promise.reject(new Error('unused')));
  return { ok: reportFencingTest(session, nodes, outputs), output: takeOutput(), errors: takeErrors() };
}

test('a node counts as covered only if a device works on another node', () => {
  const covered = report(['node2']);
  assert.equal(covered.ok, true);
  assert.match(covered.output, /node2: power \(from node1\)/);
  const uncovered = report(['node1', 'node2']);
  assert.equal(uncovered.ok, false);
  assert.match(uncovered.errors, /node1: no other node has a working fence device for it/);
});

test('the reason of a failed device is printed', () => {
  assert.match(report(['node2']).errors, /node2: the fence device power does not work: login failed/);
});

test('a host whose test did not finish is an error', () => {
  const { session, takeErrors } = createTestSession(() => Promise.reject(new Error('unused')));
  const unfinished = { host: 'node1', lines: ['covers node2 power', 'works power'] };
  assert.equal(reportFencingTest(session, ['node2'], [unfinished]), false);
  assert.match(takeErrors(), /node1: the test of the fence devices did not finish/);
});

test('a node whose peer could not be asked is not checked, and not without a device', () => {
  const stopped = { host: 'node2', lines: ['tested'], isStopped: true };
  for (const answers of [[outputs[0]], [outputs[0], stopped]]) {
    const { session, takeOutput, takeErrors } = createTestSession(() => Promise.reject(new Error('unused')));
    reportFencingTest(session, ['node1', 'node2'], answers);
    assert.match(takeOutput(), /node1: not checked, because node2 could not test the devices/);
    assert.equal(takeErrors(), '');
  }
});
