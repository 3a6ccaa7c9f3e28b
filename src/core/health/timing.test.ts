import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type ClusterFacts,
  formatDevice,
  readStatedCluster,
} from '../../../test/support/clusters/stated-cluster.ts';
import { parseDocument } from '../corosync/document.ts';
import { readCorosyncTimes } from '../corosync/times.ts';
import { checkTiming, type HostTimes } from './timing.ts';

function corosyncOf(nodeCount: number, totem = '', quorum = '') {
  const nodes = Array.from({ length: nodeCount }, (_, i) => `node {\nname: n${i + 1}\nnodeid: ${i + 1}\n}\n`);
  return readCorosyncTimes(
    parseDocument(`totem {\n${totem}\n}\nnodelist {\n${nodes.join('')}}\nquorum {\n${quorum}\n}\n`).document,
  );
}

const check = (facts: ClusterFacts, times: HostTimes = {}) =>
  checkTiming(
    readStatedCluster({ ...facts, options: { 'stonith-enabled': 'true', ...facts.options } }),
    times,
  ).join('\n');

test('the token timeout grows with the nodes, and the consensus must follow it', () => {
  assert.equal(corosyncOf(3).tokenMs, 3650);
  assert.equal(corosyncOf(3).consensusMs, 4380);
  assert.equal(check({}, { corosync: corosyncOf(3) }), '');
  assert.match(
    check({}, { corosync: corosyncOf(3, 'token: 10000\nconsensus: 3600') }),
    /consensus \(3.6 s\).*\(10.65 s\)/,
  );
  assert.equal(check({}, { corosync: corosyncOf(2, 'consensus: 1000') }), '');
});

test('the wait for a watchdog must be twice its timeout, which must outlast the quorum device', () => {
  const options = { 'have-watchdog': 'true', 'stonith-watchdog-timeout': '20s' };
  assert.equal(check({ options }, { sbd: { watchdogMs: 10_000 } }), '');
  assert.match(check({ options }, { sbd: { watchdogMs: 15_000 } }), /\(20 s\) is less than twice/);
  const corosync = corosyncOf(2, '', 'device {\nmodel: net\n}');
  assert.match(check({ options }, { corosync, sbd: { watchdogMs: 10_000 } }), /sync_timeout .* \(30 s\)/);
});

test('the fencing by a disk must have time for msgwait', () => {
  const sbd = { watchdogMs: 45_000, messageWaitMs: 90_000 };
  assert.match(
    check({ resources: formatDevice('f', {}, 'fence_sbd') }, { sbd }),
    /^the fencing timeout of f \(60 s\)[^\n]*$/,
  );
  assert.equal(
    check({ resources: formatDevice('f', { pcmk_reboot_timeout: '120' }, 'fence_sbd') }, { sbd }),
    '',
  );
  assert.match(check({}, { sbd: { ...sbd, messageWaitMs: 45_000 } }), /^msgwait/);
});

test('two nodes need no delay, and that of the priority must be the longest', () => {
  const times = { corosync: corosyncOf(2, '', 'two_node: 1') };
  assert.equal(check({ resources: formatDevice('f', {}) }, times), '');
  const resources = formatDevice('f', { pcmk_delay_base: 'n1:10s' });
  assert.equal(check({ resources }, times), '');
  assert.match(
    check({ resources, options: { 'priority-fencing-delay': '5s' } }, times),
    /\(5 s\) is not longer .* \(10 s\)/,
  );
});
