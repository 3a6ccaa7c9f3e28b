/** How the DC joins, fences and records nodes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LoneController, startDc } from '../../../../../test/support/machines/lone-controller.ts';
import { formatXml } from '../../../xml/format.ts';

const CONNECTION = '<primitive id="far" class="ocf" provider="pacemaker" type="remote"/>';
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
  assert.equal(first.timeout, 7000);
  assert.equal(first.delay, 5000);
  assert.equal(second.delay, undefined);
  assert.equal(second.request - first.request, 1);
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
      'log err: cannot fence c: next attempt in 10 s',
      'compute-transition',
    ],
  ));

test('the count of failed fencings starts again after a success, and after a join', () => {
  const pauses = (between: (dc: LoneController) => unknown) => {
    const dc = startDc({ options: { 'stonith-max-attempts': 2 } });
    between(answer(dc.plan(['stonith - c']), FAILED));
    return answer(dc.plan(['stonith - c']), FAILED).take(/cannot fence/).length > 0;
  };
  assert.ok(pauses(() => {}));
  assert.ok(!pauses(dc => answer(dc.plan(['stonith - c']), { ok: true })));
  assert.ok(!pauses(dc => dc.receive('c', { kind: 'join_announce' })));
});

test('a fenced member is recorded as down without history and attributes, loses its actions, and gets no orders', () => {
  const dc = startDc().record('start r c').setAttributes('c', { x: 1 }).plan(['stop r c']).clear();
  endFencing(dc);
  assert.equal(
    dc.readFields('c', 'in_ccm crmd join expected crm-debug-origin'),
    'false offline down down fencing',
  );
  assert.deepEqual(dc.readHistory('c'), []);
  assert.deepEqual(dc.select('c', 'nvpair'), []);
  assert.equal(dc.state.dcState.actionDeadlines.size, 0);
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
  assert.equal(isKept(), false);
  assert.equal(isKept(announce()), false);
  assert.equal(isKept(other, announce([{ id: 1 }])), true);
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
  assert.equal(dc.advance(4999).take(/^log err/).length, 0);
  assert.equal(dc.advance(1).take(/^log err/).length, 1);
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

test('a node joins during its unfencing and during the fencing of another node, but not during its own', () => {
  const joins = (action: string) =>
    startDc()
      .plan([action])
      .clear()
      .receive('c', { kind: 'join_announce' })
      .take(/join_ack/).length > 0;
  assert.equal(joins('stonith - c stonith_action=on'), true);
  assert.equal(joins('stonith - b'), true);
  assert.equal(joins('stonith - c'), false);
});

test('a node that is no peer gets no offer', () =>
  assert.deepEqual(
    startDc().setMembers(['a', 'b']).clear().receive('c', { kind: 'join_announce' }).take(/./),
    [],
  ));

test('an agreement neither shortens the limit of a join nor ends an overdue one', () => {
  const agree = (dc: LoneController) => dc.feed({ kind: 'cib-agreed', agreed: true });
  const { dc } = offer();
  assert.deepEqual(
    agree(dc)
      .advance(59_999)
      .take(/^log err/),
    [],
  );
  assert.equal(agree(dc.advance(1)).readFields('c', 'crmd'), 'offline');
});

test('the fencing of a node that is down deletes its history, and is kept while the ring changes', () => {
  const dc = startDc().record('stop r c').setMembers(['a', 'b']).setNodeState('c', { expected: 'down' });
  assert.deepEqual(endFencing(dc).readHistory('c'), []);
  endFencing(dc.feed({ kind: 'ring-change', isPending: true })).setNodeState('c', { expected: 'member' });
  assert.equal(dc.feed({ kind: 'ring-change', isPending: false }).readFields('c', 'expected'), 'down');
});

test('a node that was fenced while absent has a whole limit for its next join', () => {
  const dc = endFencing(startDc().setMembers(['a', 'b']));
  dc.holds = /join_offer/;
  assert.equal(dc.setMembers(ALL).readFields('c', 'crmd'), 'online');
});

test('only the fencing of the transition, not its unfencing, may delete attributes without an abort', () => {
  const aborts = (action: string) => {
    const dc = startDc()
      .setMembers(ALL, { peers: ['a', 'b'] })
      .plan([action, 'stop r b'])
      .clear();
    return dc.setAttributes('c', { x: 1 }).take(/requested/).length > 0;
  };
  assert.equal(aborts('stonith - c'), false);
  assert.equal(aborts('stonith - c stonith_action=on'), true);
  assert.equal(aborts('clear_failcount r c'), true);
});

test('a node that leaves by its order aborts the transition only if it has further actions', () => {
  const aborts = (...actions: string[]) =>
    startDc()
      .plan(['stop s b', ...actions])
      .clear()
      .setMembers(['a', 'b'])
      .take(/requested/).length > 0;
  assert.ok(!aborts('do_shutdown - c', 'stopped r c kind=pseudo_event after=1'));
  assert.ok(aborts('do_shutdown - c after=1'));
  assert.ok(aborts('clear_failcount r c'));
});

test('a returning node that is lost is expected again only if the rest has quorum without a majority', () => {
  const lose = (members: string[], quorate: boolean) => {
    const dc = startDc().setMembers(['a', 'b']).setNodeState('c', { expected: 'down' });
    dc.holds = /join_offer/;
    return dc.setMembers(ALL).setMembers(members, { quorate }).readFields('c', 'expected');
  };
  assert.deepEqual(
    [lose(['a'], true), lose(['a'], false), lose(['a', 'b'], true)],
    ['member', 'down', 'down'],
  );
});

test('with a quorum from a device, an absent node that the CIB has as stopped counts as never seen', () => {
  const dc = startDc().setMembers(['a']).setNodeState('c', { expected: 'down' });
  assert.equal(dc.readFields('c', 'expected'), 'down');
  assert.equal(dc.setMembers(['a'], { quorate: true }).readFields('c'), undefined);
});

test('after a restart, a stopped node stays known as stopped from the agreement with a majority until the quorum is lost', () => {
  const agree = (node: LoneController) => node.feed({ kind: 'cib-agreed', agreed: true, hasTerm: true });
  const meet = (node: LoneController) => node.setMembers(['a', 'b']);
  const losePeerAfter = (history: (node: LoneController) => void) => {
    const node = new LoneController()
      .setNodeState('b', { join: 'down' })
      .setNodeState('c', { in_ccm: 'false', crmd: 'offline', join: 'down', expected: 'down' });
    node.peers = ['a'];
    history(node.start('none'));
    agree(node.setMembers(['a', 'b'], { peers: ['a'] }));
    return node.advance(60_000).readFields('c', 'expected');
  };
  const histories = {
    agreed: node => agree(meet(node)),
    'not agreed': meet,
    'agreed without quorum': node => agree(node.setMembers(['a', 'b'], { quorate: false })),
    'quorum lost': node => agree(meet(node)).setMembers(['a']),
  };
  for (const [name, history] of Object.entries(histories))
    assert.equal(losePeerAfter(history), name === 'agreed' ? 'down' : undefined, name);
});

test('after a restart, the DC waits once for members that can complete a majority, before a stopped node counts as never seen', () => {
  const losePeer = ({ votes = 2, quorate = true } = {}) => {
    const node = new LoneController()
      .setNodeState('b', { join: 'down' })
      .setNodeState('c', { in_ccm: 'false', crmd: 'offline', join: 'down', expected: 'down' });
    node.peers = ['a'];
    const all = ['a', 'b', 'c', 'd'].map((name, i) => ({
      id: `${i + 1}`,
      name,
      votes: name === 'd' ? votes : 1,
    }));
    const report = (names: string, peers: string) =>
      node.feed({
        kind: 'membership',
        members: all.filter(({ name }) => names.includes(name)),
        peers: [...peers],
        quorate,
        configuredNodes: all,
      });
    const agree = () => node.feed({ kind: 'cib-agreed', agreed: true, hasTerm: true });
    node.start('none');
    report('abd', 'ab');
    node.feed({ kind: 'cib-agreed', agreed: false }).advance(20_000);
    report('a', 'a');
    report('ad', 'a');
    agree();
    const readAfter = (ms: number) => [
      node.advance(ms).readFields('b', 'crmd'),
      node.readFields('c', 'expected'),
    ];
    return { node, report, agree, readAfter };
  };
  const joined = losePeer();
  assert.deepEqual(joined.readAfter(9000), ['online', 'down']);
  joined.node.feed({ kind: 'cib-agreed', agreed: false });
  joined.report('ad', 'ad');
  joined.agree();
  assert.deepEqual(joined.readAfter(0), ['offline', 'down']);

  const crashing = losePeer();
  crashing.node.advance(5000).feed({ kind: 'cib-agreed', agreed: false });
  for (const peers of ['ad', 'a']) crashing.report('ad', peers);
  crashing.agree();
  assert.deepEqual(crashing.readAfter(4999), ['online', 'down']);
  assert.deepEqual(crashing.readAfter(1), ['offline', undefined]);

  for (const hopeless of [{ votes: 1 }, { quorate: false }])
    assert.deepEqual(losePeer(hopeless).readAfter(0), ['offline', undefined]);
});

test('a remote node with an entry gets none of the fields of a cluster node', () => {
  const dc = startDc({ resources: CONNECTION }).setNodeState('far', { incarnation: 'boot/1' });
  dc.merge('nodes', '<node id="far" uname="far"/>');
  assert.equal(endFencing(dc, { target: 'far' }).readFields('far', 'crmd expected_up'), '- false');
});

test('a pending migrate_from is adopted only after the end of the migrate_to of its resource', () => {
  const ends = 'migrate_source=b migrate_target=c';
  const isAdopted = (source: string, result) => {
    const dc = startDc()
      .setMembers(ALL, { peers: ['a', 'b'] })
      .record(`migrate_to ${source} b ${ends}`, result);
    dc.record(`migrate_from r c ${ends}`, 'pending', { transitionKey: '2:2:0:x' }).plan([]);
    return dc.take(/still running on c/).length > 0;
  };
  assert.equal(isAdopted('r', 0), true, 'ended');
  assert.equal(isAdopted('r', 'pending'), false, 'pending');
  assert.equal(isAdopted('s', 0), false, 'another resource');
});

test('the join of a node does not fail its unfencing', () => {
  const dc = startDc()
    .plan(['stonith - c stonith_action=on'])
    .clear()
    .receive('c', { kind: 'join_announce' });
  assert.deepEqual(dc.take(/joined without/), []);
});

test('a failed start counts once without start-failure-is-fatal', () => {
  const dc = startDc({ options: { 'start-failure-is-fatal': false } });
  assert.deepEqual(dc.record('start r c', 1).take(/^attribute/), ['attribute failure r#start_0 c value++']);
});
