import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { COROSYNC_PROBES, findCorosyncRefusal, findUnloadedValues } from './corosync-file.ts';

const FILE =
  'totem {\ntoken: 3000\n}\nquorum {\ntwo_node: 1\n}\nnodelist {\nnode {\nname: a\nring0_addr: 10.0.0.1\n}\n}\n';
const loadedValues = `totem.token (u32) = 3000
quorum.two_node (u8) = 1
quorum.wait_for_all (u8) = 1
nodelist.node.0.name (str) = a
nodelist.node.0.ring0_addr (str) = 10.0.0.1`;

for (const [title, from, to, expected] of [
  ['a new comment', 'totem', '# new\ntotem', /^$/],
  ['a changed value', '3000', '5000', /\(totem.token\)/],
  ['a deleted value', 'two_node: 1', '', /\(quorum.two_node\)/],
  ['another value than the derived one', 'two_node', 'wait_for_all: 0\ntwo_node', /\(quorum.wait_for_all\)/],
  ['another address', '0.1', '0.9', /\(nodelist\)/],
])
  test(`the running Corosync is compared with a file with ${title}`, () =>
    assert.match(
      findUnloadedValues({ configuration: FILE.replace(from, to), loadedValues, refusal: '' }).join(),
      expected,
    ));

test('a stopped Corosync, and a refused file, are not compared', () => {
  assert.deepEqual(findUnloadedValues({ configuration: FILE, loadedValues: '', refusal: '' }), []);
  const facts = { configuration: '', loadedValues, refusal: 'Jan 1 10:10:13.694 error   [MAIN  ] no name' };
  assert.deepEqual(findUnloadedValues(facts), []);
  assert.match(findCorosyncRefusal(facts).join(), /refuses corosync.conf: no name$/);
});

for (const [status, expected] of [
  [0, ''],
  [8, 'parse error'],
  [9, 'parse error'],
  [124, ''],
])
  test(`the status ${status} of corosync -t is ${expected ? 'a' : 'no'} refusal`, () => {
    const script = `timeout() { echo 'a notice b'; echo parse error; return ${status}; }\n${COROSYNC_PROBES.refusal.script}`;
    assert.equal(spawnSync('sh', ['-c', script], { encoding: 'utf8' }).stdout.trim(), expected);
  });
