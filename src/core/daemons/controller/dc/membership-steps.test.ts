/** How the DC joins, fences and records nodes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LoneController, startDc } from '../../../../testing/lone-controller.ts';
import { formatXml } from '../../../xml/format.ts';

const ALL = ['a', 'b', 'c'];
const listRequests = ({ effects }: LoneController) =>
  effects.filter(({ kind }) => kind === 'send-to-fencer').map(({ body }) => body);
const answer = (dc: LoneController, outcome, { request, target } = listRequests(dc).at(-1)) =>
  dc.clear().feed({ kind: 'fence-outcome', request, target, ...outcome });
const endFencing = (dc: LoneController, changes = {}) =>
  dc.feed({
    kind: 'fencing-ended',
    target: 'c',
    action: 'off',
    ok: true,
    origin: 'b',
    targetIncarnation: 'boot/1',
    isManual: false,
    ...changes,
  });
const FAILED = { ok: false, refusal: 'failed', message: 'why' };

test('a fencing has the timeout of the graph, its delay, and a number of its own', () => {
  const dc = startDc().plan(['stonith - b priority_fencing_delay=5', 'stonith - c stonith_action=off'], {
    settings: { 'stonith-timeout': '7s' },
  });
  const [first, second] = listRequests(dc);
  assert.deepEqual(
    [first.timeout, first.delay, second.delay, second.request - first.request],
    [7000, 5000, undefined, 1],
  );
  assert.equal(dc.take(/requesting/)[1], 'log info: requesting fencing of c (off)');
  assert.equal(listRequests(startDc().plan(['stonith - c']))[0].timeout, 60_000);
});

test('a successful unfencing sets the attributes of the node once, and a fencing sets none', () => {
  const dc = startDc().plan([
    'stonith - c stonith_action=on digests_all=x digests_secure=y',
    'stop r c after=1',
  ]);
  const [request] = listRequests(dc);
  assert.deepEqual(answer(dc, { ok: true }).take(/^(attribute|to)/), [
    'attribute update c #node-unfenced 1000',
    'attribute update c #digests-all x',
    'attribute update c #digests-secure y',
    'to c: lrm_invoke_all r_stop_0',
  ]);
  assert.deepEqual(answer(dc, { ok: true }, request).take(/./), []);
  assert.deepEqual(answer(startDc().plan(['stonith - c']), { ok: true }).take(/^attribute/), []);
});

test('a fencer that does not answer within 20 times the timeout has failed', () => {
  const dc = startDc().plan(['stonith - c'], { settings: { 'stonith-timeout': '1s' } });
  assert.deepEqual(dc.advance(19_999).take(/failed:/), []);
  assert.deepEqual(dc.advance(1).take(/failed:/), [
    'log warning: fencing of c failed: no answer from the fencer',
  ]);
});

test('without a device the DC tries again as after a finished transition', () =>
  assert.deepEqual(
    answer(startDc().plan(['stonith - c']), { ...FAILED, refusal: 'no-device' }).take(
      /^(log (err|info: fenc)|compute)/,
    ),
    [
      'log info: fencing of c failed: why',
      'log err: cannot fence c: waiting for a change in the cluster',
      'compute-transition',
    ],
  ));

test('the count of failed fencings starts again after a success, and after a join', () => {
  const givesUp = (between: (dc: LoneController) => unknown) => {
    const dc = startDc({ options: { 'stonith-max-attempts': 2 } });
    between(answer(dc.plan(['stonith - c']), FAILED));
    return answer(dc.plan(['stonith - c']), FAILED).take(/cannot fence/).length > 0;
  };
  assert.ok(givesUp(() => {}));
  assert.ok(!givesUp(dc => answer(dc.plan(['stonith - c']), { ok: true })));
  assert.ok(!givesUp(dc => dc.receive('c', { kind: 'join_announce' })));
});

test('a fenced member is recorded as down without history and attributes, loses its actions, and gets no orders', () => {
  const dc = startDc().record('start r c').setAttributes('c', { x: 1 }).plan(['stop r c']).clear();
  endFencing(dc);
  assert.equal(
    dc.readFields('c', 'in_ccm crmd join expected crm-debug-origin'),
    'false offline down down do_state_transition',
  );
  assert.deepEqual(
    [dc.readHistory('c'), dc.select('c', 'nvpair'), dc.state.dcState.actionDeadlines.size],
    [[], [], 0],
  );
  assert.deepEqual(dc.take(/^attribute|has left/), [
    'log info: node c has left the cluster',
    'attribute clear-node c',
  ]);
  assert.deepEqual(dc.plan(['stop s c']).take(/lrm_invoke/), []);
  assert.equal(dc.readFields('c', 'crmd'), 'offline');
});

test('a fencing is kept until an agreed CIB shows it, so that a node can join afterwards', () => {
  const dc = startDc().setMembers(['a', 'b']).feed({ kind: 'cib-agreed', agreed: false });
  endFencing(dc.setNodeState('c', { expected: 'down' })).setNodeState('c', { expected: 'member' });
  assert.equal(dc.feed({ kind: 'cib-agreed', agreed: true }).readFields('c', 'expected'), 'down');
  assert.equal(dc.state.unrecordedFencings.size, 0);
});

test('a manual confirmation is recorded, also for a node that is down already', () => {
  const dc = endFencing(endFencing(startDc().setMembers(['a', 'b'])), { isManual: true });
  assert.deepEqual(
    [dc.readFields('c', 'crm-debug-origin'), dc.state.unrecordedFencings.size],
    ['manual_confirmation', 0],
  );
  const remote = startDc({ resources: CONNECTION }).setNodeState('far', {
    expected_up: 'true',
    incarnation: 'boot/1',
  });
  assert.equal(endFencing(remote, { target: 'far', isManual: true }).state.unrecordedFencings.size, 0);
});

const NOTIFY = {
  operationKey: 'r_post_notify_stop_0',
  operation: 'notify',
  kind: 'rsc_op',
  inputs: [],
  node: { name: 'b', uuid: '2' },
  resource: { id: 'r' },
};
const announce = (inputs = []) => ({
  ...NOTIFY,
  inputs,
  attributes: [
    ['CRM_meta_notify_stop_resource', 'r:1'],
    ['CRM_meta_notify_stop_uname', 'c'],
  ],
});

test('the scheduler gets the instances of a fenced node until their notification is sent or no longer planned', () => {
  const fence = () => {
    const dc = startDc().record('start r c').setMembers(['a', 'b']).plan(['stonith - c']);
    dc.holds = /^compute/;
    return answer(endFencing(dc), { ok: true });
  };
  const hasInstance = ({ effects }: LoneController) =>
    formatXml(effects.findLast(({ kind }) => kind === 'compute-transition').cib).includes('fenced_instance');
  const isKept = (...actions) => {
    const dc = fence().advance(500);
    assert.ok(hasInstance(dc));
    const synapses = actions.map((action, i) => ({
      id: i,
      priority: 0,
      actions: [{ ...action, id: i + 1 }],
      inputs: action.inputs,
    }));
    dc.graphs.push({ synapses });
    return hasInstance(dc.release().advance(1000).setOptions({ change: 'next' }).advance(1000));
  };
  const other = { ...NOTIFY, attributes: [] };
  assert.deepEqual(
    [isKept(), isKept(announce()), isKept(other, announce([{ id: 1 }]))],
    [false, false, true],
  );
});

function offer(holds = /join_offer/, settings = {}) {
  const dc = startDc(settings);
  dc.holds = holds;
  return { dc: dc.receive('c', { kind: 'join_announce' }).clear(), join: dc.state.dcState.lastJoinId };
}

test('a node with an incompatible feature set is refused', () => {
  const { dc, join } = offer();
  const reason = 'feature set 2.0.0 is incompatible with 3.16.1';
  assert.deepEqual(dc.receive('c', { kind: 'join_request', join, featureSet: '2.0.0' }).take(/^(log|to)/), [
    `log err: refusing the join of c: ${reason}`,
    `to c: join_ack_nack ${reason}`,
  ]);
  assert.equal(dc.readFields('c', 'join'), 'banned');
});

test('a request or a confirmation counts only for the present join, and in its turn', () => {
  const { dc, join } = offer();
  const confirmation = { kind: 'join_confirm', join, incarnation: 'boot/2', running: [] };
  dc.receive('c', { kind: 'join_request', join: join - 1, featureSet: '3.16.1' }).receive('c', confirmation);
  assert.deepEqual(dc.take(/./), []);
  const accepted = offer(/join_ack/).dc.receive('c', { kind: 'join_request', join, featureSet: '3.16.1' });
  assert.deepEqual(accepted.receive('c', { ...confirmation, join: join - 1 }).take(/./), []);
});

test('a member that does not join within its limit loses its actions, and counts as lost', () => {
  const dc = startDc().plan(['stop r c']);
  dc.holds = /join_offer/;
  assert.deepEqual(
    dc
      .receive('c', { kind: 'join_announce' })
      .advance(60_000)
      .take(/^log err/),
    ['log err: c has not joined within 60s: its pacemakerd or its pacemaker-execd does not work'],
  );
  assert.deepEqual(
    [dc.state.dcState.actionDeadlines.size, dc.readFields('c')],
    [0, 'true offline down member'],
  );
});

test('a limit that has passed without an agreed CIB leaves the time for one join', () => {
  const { dc } = offer();
  dc.feed({ kind: 'cib-agreed', agreed: false }).advance(70_000).feed({ kind: 'cib-agreed', agreed: true });
  assert.deepEqual([dc.advance(4999).take(/^log err/).length, dc.advance(1).take(/^log err/).length], [0, 1]);
});

test('the limit of a join continues if this node wins another election', () => {
  const { dc } = offer(/^to c: join_offer/);
  dc.advance(30_000).receive('b', { kind: 'vote', round: 1, featureSet: '3.99.0', uptime: 0 });
  assert.equal(dc.advance(30_000).take(/^log err/).length, 1);
});

test('a peer that leaves during its join does not delay the scheduler, and one that returns gets an offer', () => {
  const { dc } = offer();
  assert.equal(dc.setMembers(['a', 'b']).take(/^compute/).length, 1);
  assert.deepEqual(dc.setMembers(ALL).take(/^to/), ['to c: join_offer']);
});

test('a join has the failures of the node and of its remote nodes counted', () => {
  const dc = startDc().setNodeState('far', { holder: 'c' }).setNodeState('other', { holder: 'b' });
  dc.record('start r c', 1)
    .record('start s far', 1)
    .record('start t other', 1)
    .clear()
    .receive('c', { kind: 'join_announce' });
  assert.deepEqual(dc.take(/^attribute/), [
    'attribute failure r#start_0 c INFINITY',
    'attribute failure s#start_0 far INFINITY',
  ]);
});

test('the DC deletes the shutdown request of a pacemakerd that has ended, and the state of a node that has never joined', () => {
  const dc = startDc()
    .setAttributes('c', { shutdown: 5 })
    .setMembers(ALL, { peers: ['a', 'b'] });
  assert.deepEqual([dc.take(/^attribute/), dc.select('c', 'nvpair')], [['attribute delete c shutdown'], []]);
  dc.merge('status', '<node_state id="4" uname="d"/>').merge('status', '<node_state id="5"/>');
  assert.deepEqual([dc.readFields('d'), dc.readFields('c', 'expected')], [undefined, 'member']);
});

test('a configured node that is fenced gets a node_state, unless it only has the type of another kind of node', () => {
  for (const [type, fields] of [
    ['', 'down'],
    ['type="member"', 'down'],
    ['type="normal"', 'down'],
    ['type="ping"', undefined],
  ]) {
    const dc = startDc().merge('nodes', `<node id="4" uname="d" ${type}/>`);
    assert.equal(
      endFencing(dc, { target: 'd', targetIncarnation: 'none' }).readFields('d', 'expected'),
      fields,
    );
  }
});

test('the entries of a node follow its new name or id, and the log says so', () => {
  const renamed = startDc().merge('nodes', '<node id="3" uname="old"/>');
  assert.deepEqual(renamed.take(/^log (warn|notice)/), [
    'log notice: the node with the id 3 is now named c, and no longer old',
  ]);
  assert.deepEqual(startDc().merge('status', '<node_state id="3" uname="old"/>').readFields('c', 'id'), '3');
  const dc = startDc()
    .setMembers(ALL, { peers: ['a', 'b'] })
    .delete("//node[@id='3']");
  assert.ok(!formatXml(dc.cib).includes('<node id="3"'));
  assert.deepEqual(dc.merge('nodes', '<node id="9" uname="c"/>').take(/^log (warn|notice)/), [
    'log warning: c has a new id: deleting the entry with the id 9, and its attributes',
  ]);
  assert.ok(formatXml(dc.cib).includes('<node id="3"'));
});

test('a listed node does not replace the entry of a node that is expected to be up', () => {
  for (const [expected, isAdded] of [
    ['member', false],
    ['down', true],
  ]) {
    const dc = new LoneController().merge('nodes', '<node id="3" uname="old"/>');
    dc.merge('status', `<node_state id="3" uname="old" expected="${expected}"/>`).peers = ['a', 'b'];
    assert.equal(formatXml(dc.start('a').cib).includes('<node id="3" uname="c"'), isAdded);
  }
});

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
  assert.deepEqual(
    [{ incarnation: 'x' }, { holder: 'b' }, { expected_up: 'false' }, { x: 1 }].map(count),
    [1, 1, 1, 0],
  );
});

test('an unconfigured remote node is deleted with its attributes when it is down and has no holder', () => {
  const isDeleted = fields => startDc().setNodeState('far', fields).readFields('far') === undefined;
  assert.deepEqual([{}, { holder: 'c' }, { expected_up: 'true' }].map(isDeleted), [true, false, false]);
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
  assert.deepEqual(
    [count(lose().record('stop r far')), count(lose().setNodeState('far', { node_fenced: 5 }))],
    [0, 0],
  );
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
  assert.deepEqual([aborts(dc => dc), aborts(dc => dc.record('stop r far'))], [true, false]);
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
