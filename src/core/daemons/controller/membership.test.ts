import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LoneController, startDc, startMember } from '../../../../test/support/machines/lone-controller.ts';

const vote = (featureSet: string) => ({ kind: 'vote', round: 1, featureSet, uptime: 0 });

test('a change of the membership is published, and alerted for each other node that joins or leaves', () => {
  assert.deepEqual(new LoneController().start('none').take(/^alert/), [
    'alert node b member',
    'alert node c member',
  ]);
  assert.deepEqual(
    startMember()
      .setMembers(['a', 'b'], { peers: ['b', 'a'] })
      .take(/./),
    [
      'publish <membership quorate="true"><node id="1" uname="a" peer="true"/><node id="2" uname="b" peer="true"/></membership>',
      'alert node c lost',
    ],
  );
});

test('the loss of the DC starts an election', () =>
  assert.deepEqual(
    startMember()
      .setMembers(['a', 'c'])
      .take(/DC|vote/)
      .slice(0, 3),
    ['log info: lost the DC b', 'to all: vote', 'log notice: this node is the DC'],
  ));

test('a node without a DC announces itself at its first CIB and to a new peer, but not at other changes', () => {
  const node = new LoneController().start('none');
  assert.equal(node.take(/announce/).length, 2);
  assert.deepEqual(node.setOptions({ change: 1 }).setMembers(['a', 'b']).take(/^to/), []);
  assert.deepEqual(node.setMembers(['a', 'b', 'c']).take(/^to/), ['to all: join_announce']);
});

test('the announcement of a peer counts only until that peer leaves', () => {
  const announce = (node, peer: string) => node.receive(peer, { kind: 'join_announce' });
  const start = () => announce(new LoneController().start('none'), 'b');
  assert.deepEqual(announce(start().setMembers(['a', 'b']).setMembers(['a', 'b', 'c']), 'c').take(/vote/), [
    'to all: vote',
  ]);
  assert.deepEqual(
    announce(start().setMembers(['a', 'c']).setMembers(['a', 'b', 'c']), 'c').take(/vote/),
    [],
  );
});

function startVoting() {
  const node = new LoneController({ options: { 'election-timeout': '5s' } }).start('none').advance(1000);
  node.holds = /vote/;
  return node.receive('b', vote('3.99.0')).clear();
}

test('a candidate wins at election-timeout, and votes again when the peers change', () => {
  assert.deepEqual(
    startVoting()
      .advance(5000)
      .take(/is the DC/),
    ['log notice: this node is the DC'],
  );
  assert.deepEqual(startVoting().setMembers(['a', 'b']).take(/vote/), ['to all: vote']);
});

test('the vote of a peer ends the term of the DC, and its own vote does not', () => {
  assert.deepEqual(startDc().receive('a', vote('3.0.0')).take(/./), []);
  assert.deepEqual(startDc().receive('b', vote('3.0.0')).take(/./), [
    'log notice: this node is no longer the DC',
    'to b: no-vote',
  ]);
  assert.deepEqual(startMember().receive('c', vote('3.0.0')).take(/./), ['to c: no-vote']);
});

test('a node without a CIB neither votes nor joins', () => {
  const node = new LoneController().setMembers(['a', 'b']);
  assert.deepEqual(
    node.receive('b', vote('3.99.0')).receive('b', { kind: 'join_offer', join: 1 }).take(/^to/),
    [],
  );
});

test('the offer of a second DC starts an election, and that of a node that has left is ignored', () => {
  const offer = { kind: 'join_offer', join: 1 };
  assert.deepEqual(startMember().receive('c', offer).take(/./).slice(0, 2), [
    'log notice: two DCs, c and b: starting an election',
    'to all: vote',
  ]);
  assert.deepEqual(startMember().setMembers(['a', 'b']).clear().receive('c', offer).take(/./), []);
});

test('a DC without an executor that is recorded as down lets a joined node take over', () => {
  const start = (expected: string) => {
    const node = new LoneController().setNodeState('a', { expected }).start('a', { hasExecutor: false });
    node.holds = /vote/;
    return node
      .clear()
      .advance(61_000)
      .take(/vote|another DC/);
  };
  assert.deepEqual(start('down'), [
    'log notice: pacemaker-execd does not work: starting the election of another DC',
    'to all: vote',
  ]);
  assert.deepEqual(start('member'), []);
});

test('the end of a fencing is alerted', () => {
  const event = {
    kind: 'fencing-ended',
    id: 'x',
    target: 'c',
    action: 'off',
    ok: true,
    origin: 'b',
    client: 'ann',
  };
  assert.match(
    startMember()
      .feed(event)
      .take(/^alert/)
      .join(),
    /^alert fencing c Operation off/,
  );
});

test('a step of the clock is logged, and the DC reads the options again and runs the scheduler', () => {
  const dc = startDc();
  const rule = '<rule id="x"><date_expression id="d" operation="gt" start="2000-01-01"/></rule>';
  dc.merge(
    'crm_config',
    `<cluster_property_set id="late">${rule}<nvpair id="p" name="node-action-limit" value="3"/></cluster_property_set>`,
  );
  dc.host.clockOffset = 2e12;
  assert.deepEqual(
    dc
      .clear()
      .feed({ kind: 'clock-stepped', step: 5000 })
      .take(/^(log notice|compute)/),
    ['log notice: the clock of this host was set forward by 5 s', 'compute-transition'],
  );
  assert.equal(dc.state.options.nodeActionLimit, 3);
});
