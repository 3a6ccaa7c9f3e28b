import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Bench, createRunningBench } from '../../../../test/support/clusters/controller-fixture.ts';
import { LoneController, startDc, startMember } from '../../../../test/support/machines/lone-controller.ts';
import { attribute } from '../../xml/element.ts';

function cleanUp(selection) {
  const { bench } = createRunningBench();
  for (const operation of ['monitor_10000', 'monitor_20000', 'start_0']) {
    const name = `fail-count-r#${operation}`;
    bench.request('a', { kind: 'attribute', operation: 'update', node: 'b', name, value: '1' });
  }
  bench.run(1000);
  bench.request('a', { kind: 'controller', operation: 'refresh', failuresOnly: true, ...selection });
  bench.run(1000);
  return bench.attributes('b').flatMap(text => /^fail-count-r#(.*)=/.exec(text)?.[1] ?? []);
}

test('a cleanup of one operation leaves the fail counts of the others', () => {
  assert.deepEqual(cleanUp({ failedOperation: 'monitor', interval: 10_000 }), ['monitor_20000', 'start_0']);
  assert.deepEqual(cleanUp({ failedOperation: 'monitor' }), ['start_0']);
  assert.deepEqual(cleanUp({}), []);
});

test('a simulated failure is recorded as the exit status of an agent', () => {
  const { bench } = createRunningBench();
  bench.request('a', { kind: 'controller', operation: 'fail', resource: 'r', node: 'b' });
  bench.run(1000);
  assert.ok(bench.history('b').includes('r_last_failure_0 0:1'), bench.history('b').join());
});

test('a node without pacemakerd is a member as long as the cluster layer has it', () => {
  const bench = new Bench();
  bench.killSupervisor('b');
  bench.killNode('c');
  bench.run(1000);
  bench.request('a', { kind: 'controller', operation: 'members' });
  const states = bench.replies.at(-1).output.children.map(node => attribute(node, 'state'));
  assert.deepEqual(states, ['member', 'member', 'lost']);
});

const readState = (node: LoneController) => attribute(node.request({ operation: 'dc' }).output, 'state');

test('the state of a node follows its start, its join, its shutdown and an election', () => {
  assert.equal(readState(new LoneController()), 'S_STARTING');
  assert.equal(readState(new LoneController().start('none')), 'S_PENDING');
  const node = startMember();
  const isStopping = () => attribute(node.request({ operation: 'dc' }).output, 'shutting-down');
  assert.deepEqual([readState(node), isStopping()], ['S_NOT_DC', undefined]);
  assert.deepEqual([readState(node.feed({ kind: 'shut-down' })), isStopping()], ['S_STOPPING', 'true']);
  assert.equal(
    readState(node.receive('c', { kind: 'vote', round: 1, featureSet: '3.0.0', uptime: 1 })),
    'S_ELECTION',
  );
});

test('the state of the DC shows joins, the scheduler and the transition', () => {
  const readWhile = (holds: RegExp) => {
    const dc = startDc();
    dc.holds = holds;
    return readState(dc.receive('b', { kind: 'join_announce' }).setOptions({ change: 1 }));
  };
  assert.deepEqual([/join_offer/, /join_ack/, /^compute/, /^$/].map(readWhile), [
    'S_INTEGRATION',
    'S_FINALIZE_JOIN',
    'S_POLICY_ENGINE',
    'S_IDLE',
  ]);
  assert.equal(readState(startDc().plan(['start r b'])), 'S_TRANSITION_ENGINE');
});

test('a ping is sent to a peer in any spelling, and its answer counts only for this controller', () => {
  const node = startMember().setMembers(['a', 'b']);
  assert.equal(node.request({ operation: 'ping', node: 'c' }).refusal, 'no-such-object');
  node.clear().request({ operation: 'ping', node: 'B' });
  const { reference } = node.effects[0].message.body;
  for (const run of [reference.run - 1, reference.run])
    node.receive('b', { kind: 'ping-response', reference: { ...reference, run }, state: 'S_IDLE' });
  assert.deepEqual(node.take(/./), ['to b: ping', 'reply ok']);
});

test('with ACLs, a user who can only read cannot change the cluster', () => {
  const role = '<acl_role id="r"><acl_permission id="p" kind="read" xpath="/cib"/></acl_role>';
  const configuration = `<acls>${role}<acl_target id="ann"><role id="r"/></acl_target></acls>`;
  const node = startMember({ options: { 'enable-acl': true }, configuration })
    .record('start r b')
    .clear();
  for (const operation of ['refresh', 'fail', 'remove-node', 'shut-down', 'dc'])
    node.request({ operation, node: 'b', resource: 'r' }, 'ann');
  assert.deepEqual(node.take(/./), [...new Array(4).fill('reply denied'), 'reply ok']);
});

/** The histories that a refresh deletes. */
const refresh = (node: LoneController, request = {}) =>
  node
    .clear()
    .request({ operation: 'refresh', ...request })
    .output.children.map(xml => `${attribute(xml, 'id')}@${attribute(xml, 'node')}`)
    .join(' ');

test('a refresh needs a DC', () =>
  assert.equal(new LoneController().start('none').request({ operation: 'refresh' }).refusal, 'no-dc'));

test('a refresh selects the histories of a node, of a resource, and of the members of a clone or bundle', () => {
  const resources =
    '<clone id="copies"><primitive id="r"/></clone><bundle id="box"><primitive id="s"/></bundle>';
  const node = startMember({ resources });
  for (const text of ['r:0 b', 's b', 'box-podman-0 b', 'copies-0 b', 'r:1 c']) node.record(`start ${text}`);
  assert.equal(refresh(node, { node: 'c' }), 'r:1@c');
  assert.deepEqual(node.take(/^(to|write|attribute)/), [
    'attribute delete c ^(fail-count|last-failure)-r:1(#.*)?$',
    'attribute delete c ^(fail-count|last-failure)-r(#.*)?$',
    'to c: lrm_delete r:1',
  ]);
  for (const resource of ['r', 'copies']) assert.equal(refresh(node, { resource }), 'r:0@b r:1@c');
  assert.equal(refresh(node, { resource: 'box' }), 's@b box-podman-0@b');
});

test('a cleanup selects the failures of an operation and interval, and fail counts without a record', () => {
  const node = startMember()
    .record('start r b', 1)
    .record('monitor s b interval=1000', 7)
    .record('start t b')
    .record('start u b');
  node
    .record('monitor found b op_target_rc=7')
    .setAttributes('b', { 'fail-count-u#stop_0': 1 })
    .record('start t c');
  const clean = request => refresh(node, { failuresOnly: true, ...request });
  assert.equal(clean({}), 'r@b s@b u@b');
  assert.equal(clean({ failedOperation: 'start' }), 'r@b');
  assert.match(node.take(/^attribute/).join(), /-r#start_\[0-9\]\+\$$/);
  assert.equal(clean({ interval: 1000 }), 's@b');
  assert.match(node.take(/^attribute/).join(), /-s#\.\*_1000\$$/);
});

test('a refresh deletes only stopped resources of an offline node, and nothing of a lost one', () => {
  for (const [name, field, up, down] of [
    ['c', 'expected', 'member', 'down'],
    ['far', 'expected_up', 'true', 'false'],
  ]) {
    const node = startMember().setMembers(['a', 'b']).record(`start r ${name}`).record(`stop s ${name}`);
    assert.equal(refresh(node.setNodeState(name, { [field]: up })), '');
    assert.equal(refresh(node.setNodeState(name, { [field]: down })), `s@${name}`);
    assert.deepEqual(node.readHistory(name), ['r_last_0 start 0']);
  }
});

test('a resource can fail only on an online node that has its history', () => {
  const node = startMember().record('start r b').record('start r c').setMembers(['a', 'b']).clear();
  for (const [resource, name] of [
    ['r', 'c'],
    ['s', 'b'],
    ['r', 'b'],
  ])
    node.request({ operation: 'fail', resource, node: name });
  assert.deepEqual(node.take(/./), [
    'reply no-such-object',
    'reply no-such-object',
    'to b: lrm_fail r',
    'reply ok',
  ]);
});

test('the removal of a node that has left deletes its entries and the caches of all daemons', () => {
  const node = startMember();
  assert.equal(node.request({ operation: 'remove-node', node: 'c' }).refusal, 'invalid');
  node.setMembers(['a', 'b']).clear().request({ operation: 'remove-node', node: 'c' });
  assert.deepEqual(node.take(/^(write|to|attribute|fencer)/), [
    "write delete /cib/configuration/nodes/node[@id='3']",
    "write delete /cib/status/node_state[@id='3']",
    'to all: rm_node_cache c',
    'attribute clear-node c',
    'fencer clear-node c',
  ]);
});

test('a remote node is removed only without a connection, with the histories of that', () => {
  const node = startMember().record('stop far b').setNodeState('far', { holder: 'b' });
  node.merge('nodes', '<node id="far" uname="far" type="remote"/>');
  assert.match(node.request({ operation: 'remove-node', node: 'far' }).message, /still connected to b/);
  node.setNodeState('far', { holder: '' }).clear().request({ operation: 'remove-node', node: 'far' });
  assert.deepEqual(node.take(/^(write|to b)/), [
    'to b: lrm_delete far',
    "write delete /cib/configuration/nodes/node[@id='far']",
  ]);
});

test('a client can shut down this node or an online peer', () => {
  const shutDown = (name?: string) => {
    const node = startMember().setMembers(['a', 'b']).clear();
    node.request({ operation: 'shut-down', node: name });
    return node.take(/^to|reply no/).join();
  };
  assert.deepEqual([undefined, 'a', 'b', 'c'].map(shutDown), [
    'to b: req_shutdown',
    'to b: req_shutdown',
    'to b: start_shutdown',
    'reply no-such-object',
  ]);
});

test('a hint goes to the executor, and a ping for this node is answered without a message', () => {
  const node = startMember();
  node.request({ operation: 'hint', resource: 'r' });
  node.request({ operation: 'ping', node: 'a' });
  assert.deepEqual(node.take(/./), ['hint r', 'reply ok', 'reply ok']);
});
