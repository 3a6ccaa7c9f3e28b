/** How the DC follows the `node_state` of a remote node. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LoneController, startDc } from '../../../../../test/support/machines/lone-controller.ts';

const CONNECTION = '<primitive id="far" class="ocf" provider="pacemaker" type="remote"/>';
const CONNECTED = { in_ccm: 'true', holder: 'c', expected_up: 'true', incarnation: 'boot/1' };
const connect = (fields = {}, options = {}) =>
  startDc({ resources: CONNECTION, options })
    .setNodeState('far', { ...CONNECTED, ...fields })
    .advance(500);

test('the DC alerts each change of a connection, and another node only of its own', () => {
  const dc = connect().setNodeState('far', { x: 1 }).setNodeState('far', { in_ccm: 'false' });
  assert.deepEqual(dc.take(/^alert/), ['alert node far member', 'alert node far lost']);
  for (const [holder, count] of [
    ['c', 0],
    ['a', 1],
  ]) {
    const node = new LoneController().start('b').clear();
    node.holds = /^write/;
    assert.equal(node.setNodeState('far', { ...CONNECTED, holder }).take(/^alert/).length, count);
  }
});

test('the scheduler runs after a change of the incarnation, the holder or the expectation of a remote node', () => {
  const count = fields =>
    connect()
      .clear()
      .setNodeState('far', fields)
      .take(/^compute/).length;
  assert.equal(count({ incarnation: 'x' }), 1);
  assert.equal(count({ holder: 'b' }), 1);
  assert.equal(count({ expected_up: 'false' }), 1);
  assert.equal(count({ x: 1 }), 0);
});

test('an unconfigured remote node is deleted with its attributes when it is down and has no holder', () => {
  const isDeleted = fields => startDc().setNodeState('far', fields).readFields('far') === undefined;
  assert.equal(isDeleted({}), true);
  assert.equal(isDeleted({ holder: 'c' }), false);
  assert.equal(isDeleted({ expected_up: 'true' }), false);
  assert.deepEqual(
    startDc()
      .setNodeState('far', {})
      .take(/^attribute/),
    ['attribute clear-node far'],
  );
});

test('a remote node whose state is lost stays expected, with a saved history until it has a new one or is fenced', () => {
  const lose = () => connect().record('start r far').delete("//node_state[@id='far']");
  const count = (dc: LoneController) => dc.select('far', 'saved_history').length;
  assert.deepEqual([lose().readFields('far', 'expected_up'), count(lose())], ['true', 1]);
  assert.equal(count(lose().record('stop r far')), 0);
  assert.equal(count(lose().setNodeState('far', { node_fenced: 5 })), 0);
  assert.equal(
    connect().setNodeState('far', { expected_up: 'false' }).readFields('far', 'expected_up'),
    'false',
  );
});

test('a holder without a node_state is cleared, unless start-up fencing will fence it', () => {
  const readHolder = (options, isConfigured = true) => {
    const dc = connect({}, options);
    if (isConfigured) dc.merge('nodes', '<node id="4" uname="d"/>');
    return dc.setNodeState('far', { holder: 'd' }).readFields('far', 'holder');
  };
  assert.equal(readHolder({}), 'd');
  assert.deepEqual(
    [
      readHolder({}, false),
      readHolder({ 'stonith-enabled': false }),
      readHolder({ 'startup-fencing': false }),
    ],
    ['-', '-', '-'],
  );
});

test('the transition is aborted if the history of a remote node was lost with its holder', () => {
  const aborts = prepare => {
    const dc = prepare(connect()).plan(['stop r b']);
    return dc.setNodeState('far', { holder: 'd' }).state.dcState.activeTransition.abortPriority > 0;
  };
  assert.equal(
    aborts(dc => dc),
    true,
  );
  assert.equal(
    aborts(dc => dc.record('stop r far')),
    false,
  );
});

const createPseudo = fields => ({
  kind: 'pseudo_event',
  operation: 'stonith',
  attributes: [],
  inputs: [],
  ...fields,
});

test('the pseudo fencing of a guest records it as fenced, with its instances, and leaves a cluster node alone', () => {
  const dc = connect()
    .record('start r far')
    .plan([createPseudo({ downed: ['far', 'c'] }), 'stop s b']);
  assert.deepEqual(dc.take(/^log notice/), [
    'log notice: the guest node far counts as fenced: its container has ended',
  ]);
  assert.deepEqual(
    [dc.readFields('far', 'expected_up'), dc.readHistory('far'), dc.readFields('c', 'expected')],
    ['false', [], 'member'],
  );
  assert.deepEqual(
    dc.state.dcState.fencedInstances.map(({ resource }) => resource),
    ['r'],
  );
});

test('maintenance is recorded only for a remote node that has a node_state', () => {
  const maintenance = ['far', 'other'].map(id => ({ id, maintenance: '1' }));
  const dc = connect()
    .clear()
    .plan([createPseudo({ operation: 'maintenance_nodes', maintenance })]);
  assert.deepEqual([dc.readFields('far', 'node_in_maintenance'), dc.take(/^write/).length], ['1', 1]);
});

test('without fencing, a lost holder is cleared', () => {
  const readHolder = options => connect({}, options).setMembers(['a', 'b']).readFields('far', 'holder');
  assert.deepEqual([readHolder({}), readHolder({ 'stonith-enabled': false })], ['c', '-']);
});

test('a remote node without a connection resource does not return after the loss of its state', () => {
  const dc = startDc().setNodeState('far', CONNECTED).clear().delete("//node_state[@id='far']");
  assert.deepEqual(dc.take(/^write/), []);
});
