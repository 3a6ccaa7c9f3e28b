/** The node `a` as the holder of the connection to the remote node `far`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tabulate } from '../../../../../test/support/data/tabulate.ts';
import {
  createListedAction,
  createResult,
  EMPTY_LISTING,
  formatPairs,
  LoneController,
  startDc,
  startMember,
} from '../../../../../test/support/machines/lone-controller.ts';
import { attribute, element } from '../../../xml/element.ts';
import { formatXml } from '../../../xml/format.ts';

const CONNECTION = '<primitive id="far" class="ocf" provider="pacemaker" type="remote"/>';
const MONITOR = 'monitor r far interval=1000';
const OWN_MONITOR = 'monitor far interval=1000';
const OUTCOME = /^execute|lrm_ack/;
const readFields = (node: LoneController) => node.readFields('far', 'in_ccm holder expected_up');
const createMember = ({ resources = '', ...settings } = {}) =>
  startMember({ resources: CONNECTION + resources, ...settings });
const connect = (node = createMember(), daemon = {}, text = 'start far') => node.run(text, 0, { daemon });
const serve = (node = createMember()) => connect(node).run('start r far +ip=1').run(MONITOR).clear();
const change = (node: LoneController, kind: string) =>
  node.reply({ kind: 'connection', node: 'far', change: { kind, reason: 'why' } });

test('a started connection makes this node the holder, and a failed start does not', () => {
  const node = connect();
  assert.deepEqual(
    [readFields(node), node.take(/^log/)],
    ['true a true', ['log notice: connected to the node far']],
  );
  assert.equal(node.select('far', 'lrm').length, 1);
  for (const result of [[1], [0, { status: 2 }], [0, { status: 1 }]])
    assert.equal(readFields(createMember().run('start far', ...result)), undefined);
  assert.equal(createMember().run('start r').state.servedNodes.size, 0);
});

test('the fields are written once, after the history, and only by a node that has joined', () => {
  const node = createMember()
    .order('start far')
    .receive('c', { kind: 'vote', round: 1, featureSet: '3.0.0', uptime: 1 });
  assert.equal(readFields(node.finish('start far')), undefined);
  node.holds = /^write/;
  const { effects } = node.clear().receive('c', { kind: 'join_offer', join: 1 }).feed({ kind: 'tick' });
  const writes = effects.flatMap(({ body }) =>
    body?.kind === 'cib-write' ? formatXml(body.body.input) : [],
  );
  assert.deepEqual(
    writes.filter(xml => xml.includes('remote_node')).map(xml => xml.includes('holder')),
    [false, true],
  );
});

test('a joining holder confirms only when the history of its remote node is written', () => {
  const node = serve().record('stop r far');
  node.holds = /^write.*far/;
  assert.deepEqual(node.receive('b', { kind: 'join_offer', join: 2 }).take(/confirm/), []);
  assert.deepEqual(node.release().take(/confirm/), ['to b: join_confirm']);
});

test('a result before the join does not replace the saved history of the other services', () => {
  const node = serve()
    .order('start s far')
    .receive('c', { kind: 'vote', round: 1, featureSet: '3.0.0', uptime: 1 });
  const saved = element('saved_history', { id: 'far' }, node.select('far', 'lrm'));
  node.delete('//node_state[@id="far"]/lrm').setNodeState('far', {}, [saved]);
  node.feed({ kind: 'cib-agreed', agreed: true, hasTerm: true }).clear().finish('start s far');
  assert.deepEqual(node.take(/^(write|acknowledge)/), []);
  node.receive('c', { kind: 'join_offer', join: 1 }).delete('//saved_history');
  assert.deepEqual(
    node.readHistory('far').filter(line => line.includes('_last_')),
    ['r_last_0 start 0', 's_last_0 start 0'],
  );
  assert.deepEqual(node.take(/^acknowledge/), ['acknowledge 3']);
});

test('an action on the remote node is recorded, saved and acknowledged in its name', () => {
  const node = connect().clear().run('start r far');
  assert.deepEqual(node.list(/^(execute|metadata|ack)/), [
    'metadata far',
    'execute start r far',
    'acknowledge 1',
  ]);
  assert.deepEqual(
    [node.readHistory('far', 'on_node'), node.readHistory()],
    [['r_last_0 a'], ['far_last_0 start 0']],
  );
  const { name, content } = node.effects.findLast(({ kind }) => kind === 'save-status');
  assert.deepEqual(
    [name, content.name, attribute(content.children[0], 'id')],
    ['remote-far/history-r', 'remote_history', 'r'],
  );
});

test('a DC that is the holder gets the acknowledgement for its remote node', () => {
  const dc = startDc({ resources: CONNECTION }).plan(['start far']).finish('start far').advance(1000);
  dc.plan(['notify r far via=a', 'stop s b after=1']).clear().finish('notify r far');
  assert.deepEqual(dc.take(/^to/), ['to b: lrm_invoke_all s_stop_0']);
});

test('the holder ends the burst of a remote node, and restores its deleted history and fields', () => {
  assert.equal(serve().order('stop r far').advance(250).readHistory('far')[0], 'r_last_0 stop 193');
  const history = serve().readHistory('far');
  assert.deepEqual(
    serve().delete("//node_state[@id='far']/lrm").advance(1).feed({ kind: 'tick' }).readHistory('far'),
    history,
  );
  const node = serve().record('stop r far').setNodeState('far', { holder: '', in_ccm: 'false' });
  assert.deepEqual([readFields(node), node.readHistory('far')], ['true a true', history]);
});

test('a resource on a remote node that is neither recorded nor configured is probed', () => {
  const node = serve().reply({ kind: 'forgotten', action: createListedAction('start s far') });
  assert.deepEqual(node.take(OUTCOME), ['execute monitor s far']);
});

test('the holder records a migration to its remote node', () => {
  const node = connect().record('migrate_to r b migrate_source=b migrate_target=far', 'pending');
  assert.deepEqual(node.readHistory('far'), ['r_migrate_from_0 migrate_from 193']);
});

test('a request for the history of a remote node is carried out by its holder, or reported as lost', () => {
  const request = { kind: 'lrm_delete', resource: 'r', node: 'far', transitionKey: '5:1:0:x' };
  const route = (node, changes = {}) =>
    node
      .clear()
      .receive('b', { ...request, ...changes })
      .take(/^(forget|to)/);
  assert.deepEqual(route(serve()), ['forget r far', 'to b: lrm_ack 5 ended']);
  assert.deepEqual(route(createMember().setNodeState('far', { holder: 'c' })), ['to c: lrm_delete 5 r far']);
  assert.deepEqual(route(createMember()), ['to b: lrm_ack 5 lost no node has a connection to far']);
  assert.deepEqual(route(createMember(), { transitionKey: undefined }), []);
});

test('without a connection, an order for a remote node is rejected and a result only acknowledged', () => {
  const node = createMember().order('stop r far', 5);
  assert.deepEqual(node.take(OUTCOME), ['to b: lrm_ack 5 lost a does not have the connection to far']);
  assert.equal(node.state.servedNodes.size, 0);
  node.reply({ kind: 'result', result: createResult(createListedAction('stop r far', 7)) });
  assert.deepEqual(node.reply({ kind: 'metadata', node: 'far' }).take(/./), ['acknowledge 7']);
});

test('an operation that ends the connection waits for the actions on its node, and a monitor does not', () => {
  for (const operation of ['stop', 'start', 'migrate_from']) {
    const node = serve()
      .order('stop r far')
      .clear()
      .order([`${operation} far`, OWN_MONITOR], 5);
    assert.deepEqual(node.take(OUTCOME), ['execute monitor far']);
    assert.deepEqual(node.finish('stop r far').take(OUTCOME), [`execute ${operation} far`]);
  }
  assert.deepEqual(serve().order('stop r far').clear().order('stop far class=lsb').take(OUTCOME), [
    'execute stop far',
  ]);
});

test('the stop of a connection records the node as down, and deletes its attributes, files and state', () => {
  const node = serve().run('stop far');
  assert.deepEqual(
    [readFields(node), node.list(/^attribute/)],
    ['false - false', ['attribute clear-node far']],
  );
  assert.equal(node.effects.find(({ name }) => name === 'remote-far/history-r').content, undefined);
  assert.equal(node.state.servedNodes.size, 0);
  assert.equal(node.readHistory('far').length, 2);
});

test('a lost connection leaves the node expected, and ends the orders for it', () => {
  const node = serve().order(['monitor s far op_target_rc=7 interval=5', 'cancel r far interval=1000'], 5);
  node.holds = /^write/;
  change(node.order('start t far', 7).clear(), 'lost').release();
  assert.deepEqual(node.take(/^(log|attribute|execute)|lrm_ack/), [
    'log warning: lost the connection to the node far: why',
    'to b: lrm_ack 7 lost the connection to far is ending',
    'to b: lrm_ack 5 lost a does not have the connection to far',
    'to b: lrm_ack 6 lost a does not have the connection to far',
    'attribute clear-node far',
    'execute monitor far',
  ]);
  assert.deepEqual([readFields(node), node.state.servedNodes.size], ['false - true', 0]);
});

test('a lost connection is probed only if no monitor will report the loss', () => {
  assert.deepEqual(change(serve().run(OWN_MONITOR).clear(), 'lost').take(OUTCOME), []);
  const cancelled = serve()
    .run(OWN_MONITOR, 1)
    .order('cancel far interval=1000')
    .finish(OWN_MONITOR, 193, { status: 1 });
  assert.deepEqual(change(cancelled.clear(), 'lost').take(OUTCOME), ['execute monitor far']);
  assert.deepEqual(change(serve().order('stop far').clear(), 'lost').take(OUTCOME), []);
});

test('a probe that finds no connection ends it, and other results of the connection do not', () => {
  assert.equal(readFields(serve().run('monitor far', 7)), 'false - true');
  for (const result of [
    ['monitor far', 0],
    ['monitor far', 1],
    ['reload-agent far', 7],
    [OWN_MONITOR, 7],
  ])
    assert.equal(readFields(serve().run(...result)), 'true a true', result.join());
});

test('the fencing of its node ends a connection once', () => {
  const node = serve().setNodeState('far', { node_fenced: 5 }).feed({ kind: 'tick' });
  assert.deepEqual(node.take(/^node-fenced/), ['node-fenced far']);
  assert.doesNotMatch(node.order('stop r far').take(OUTCOME).join(), /execute stop/);
});

test('a node stops serving when another holder is recorded', () => {
  const node = serve().setNodeState('far', { holder: 'c' });
  assert.deepEqual(
    [node.take(/^log/), readFields(node)],
    [['log warning: c has taken over the node far'], 'true c true'],
  );
  assert.deepEqual(node.finish(MONITOR, 7).take(/^(write|ack)/), ['acknowledge 2']);
});

const listConnection = (node: LoneController, changes = {}) => ({
  known: [node.findExecuted('start far')],
  connections: [
    {
      ...{ ...EMPTY_LISTING, node: 'far', phase: 'open', openedBy: node.findExecuted('start far') },
      ...{ known: [node.findExecuted('start r far')], recurring: [node.findExecuted(MONITOR)], ...changes },
    },
  ],
});

test('the next pacemakerd continues the connection, with the saved history of its node', () => {
  const node = connect().run('start r far').run(MONITOR);
  const [history, status] = [
    node.readHistory('far'),
    [node.effects.findLast(({ name }) => name?.startsWith('remote-')).content],
  ];
  node.listing = listConnection(node, { unacknowledged: [createResult(node.findExecuted(MONITOR))] });
  node.holds = /./;
  node.delete("//node_state[@id='far']/lrm").holds = undefined;
  node.clear().start('b', { status });
  assert.deepEqual(
    [node.readHistory('far'), readFields(node), node.take(/^ack|connected to/)],
    [history, 'true a true', ['acknowledge 2']],
  );
  assert.deepEqual(node.run('stop r far').readHistory('far'), ['r_last_0 stop 0']);
});

const reconnect = (node: LoneController, listing) => {
  node.listing = listing;
  return node.feed({ kind: 'executor-disconnected' }).clear().feed({ kind: 'executor-connected' });
};

test('a connection outlasts a reconnection to the executor that lists it', () => {
  const node = serve();
  const history = node.readHistory('far');
  assert.deepEqual(
    [reconnect(node, listConnection(node)).take(/^save|connected to/), node.readHistory('far')],
    [[], history],
  );
});

test('a connection that the executor no longer lists as open has vanished, and its results are acknowledged', () => {
  for (const changes of [{ phase: 'closed' }, { phase: 'connecting' }, { openedBy: undefined }]) {
    const node = serve();
    reconnect(
      node,
      listConnection(node, {
        ...changes,
        unacknowledged: [createResult(createListedAction('stop r far', 9))],
      }),
    );
    assert.deepEqual([readFields(node), node.take(/^(ack|attribute)/)], ['false - true', ['acknowledge 9']]);
  }
  assert.equal(readFields(reconnect(serve(), {})), 'false - true');
});

test('a new controller without the connection reads from its history how that has ended', () => {
  const restart = prepare => {
    const node = prepare(new LoneController()).setNodeState('far', {
      holder: 'a',
      in_ccm: 'true',
      expected_up: 'true',
    });
    node.listing = { known: [createListedAction('start far')] };
    return `${node.start('b').readFields('far', 'holder expected_up')} ${node.take(/clear-node/).length}`;
  };
  assert.equal(
    restart(node => node.record('stop far')),
    '- false 1',
  );
  assert.equal(
    restart(node => node.record('start far').record(OWN_MONITOR, 1)),
    '- true 1',
  );
  for (const prepare of [
    node => node.record('stop far', 1),
    node => node.record('stop far', 0, { exitReason: 'The connection had already ended' }),
    node => node.record(OWN_MONITOR, 1).record('start far'),
  ])
    assert.equal(restart(prepare), '- true 0');
});

const ENDS = 'migrate_source=a migrate_target=c';
const leave = (node = serve(), exitStatus = 0) =>
  node
    .order(`migrate_to far ${ENDS}`)
    .record(`migrate_from far c ${ENDS}`, 'pending')
    .clear()
    .finish(`migrate_to far ${ENDS}`, exitStatus);

test('a connection that moves away drops the monitors of its node, and names the next holder after its arrival', () => {
  const node = leave(serve().finish(MONITOR, 7).order(['monitor r far interval=5', 'notify r far'], 5));
  assert.deepEqual(node.take(/lrm_ack/), ['to b: lrm_ack 5 ended']);
  assert.deepEqual(node.readHistory('far'), ['r_last_0 start 0', 'r_last_failure_0 monitor 7']);
  assert.equal(readFields(node.record(`migrate_from far c ${ENDS}`)), 'true a true');
  assert.equal(readFields(node.finish('notify r far')), 'true c true');
  assert.equal(leave(serve(), 1).readHistory('far').length, 2);
});

test('a connection that moves away is not claimed again, unless a probe has found it here', () => {
  const clearHolder = (node: LoneController) =>
    node.setNodeState('far', { holder: '' }).readFields('far', 'holder');
  assert.deepEqual([leave(), leave().run('monitor far'), leave(serve(), 1)].map(clearHolder), [
    '-',
    'a',
    'a',
  ]);
});

const EARLIER = { in_ccm: 'true', expected_up: 'true', incarnation: 'earlier' };

test('a connection that has moved here continues the history when the old holder has named this node', () => {
  const node = createMember()
    .record('start r far +ip=1')
    .record('stop s far')
    .setNodeState('far', { ...EARLIER, holder: 'c' });
  connect(node, { uptimeSeconds: 1, startState: 'standby' }, 'migrate_from far').order(`${MONITOR} +ip=1`);
  assert.deepEqual(node.take(/^execute monitor/), []);
  assert.deepEqual(node.setNodeState('far', { holder: 'a' }).take(/^(log|attribute|execute)/), [
    'log notice: the connection to far has moved here',
    'execute monitor r far',
  ]);
  assert.deepEqual(node.readHistory('far', 'on_node'), ['r_last_0 a', 'r_monitor_1000 a', 's_last_0 a']);
  assert.equal(node.finish(MONITOR).order('stop r far +ip=2').findExecuted('stop r far').parameters.ip, '1');
});

test('only a new or young daemon gets its start state, and a young one loses its promotion scores', () => {
  const apply = (fields, daemon) =>
    connect(createMember().setNodeState('far', fields), { startState: 'standby', ...daemon })
      .take(/^attribute|joining/)
      .map(line => line.slice(0, 29));
  const joins = 'log notice: far is joining th';
  assert.deepEqual(apply({}, {}), [joins]);
  assert.deepEqual(apply(EARLIER, { uptimeSeconds: 60 }), []);
  assert.deepEqual(apply(EARLIER, { uptimeSeconds: 59 }), ['attribute delete far ^master-', joins]);
  assert.match(
    formatXml(connect(createMember(), { startState: 'online' }).cib),
    /name="standby" value="off"/,
  );
});

test('the watchdog of a remote node is checked once for each configuration, if the cluster relies on it', () => {
  const settings = { options: { 'stonith-watchdog-timeout': '10s' }, host: { watchdogTimeout: 5000 } };
  const count = (node: LoneController) => node.take(/^check-watchdog/).length;
  const node = createMember(settings).order('start far');
  node.holds = /^write/;
  assert.equal(count(node.finish('start far')), 1);
  assert.equal(count(node.release()), 0);
  assert.equal(count(node.setOptions({ x: 1 })), 1);
  assert.equal(count(connect()), 0);
  assert.equal(count(connect(createMember(settings), {}, 'start far container=vm')), 0);
  const list = (hosts: string) => {
    const resources = `<primitive id="w" type="fence_watchdog">${formatPairs('instance_attributes', 'i', { pcmk_host_list: hosts })}</primitive>`;
    return connect(createMember({ ...settings, resources }));
  };
  assert.equal(count(list('a far')), 1);
  assert.equal(count(list('a')), 0);
});

test('a daemon that requests its shutdown gets one answer, and in maintenance its connection is stopped', () => {
  const answer = (node: LoneController) =>
    change(node.clear(), 'shutdown-requested')
      .feed({ kind: 'tick' })
      .take(/^(log|attribute update|answer|execute)/);
  assert.deepEqual(answer(serve()), [
    'log notice: far requests its shutdown',
    'attribute update far shutdown 1000',
    'answer-shutdown far true',
  ]);
  assert.deepEqual(answer(serve().setNodeState('far', { node_in_maintenance: 1 })), [
    'log notice: far requests its shutdown in maintenance mode',
    'answer-shutdown far false',
    'execute stop far',
  ]);
});

test('in maintenance, a failed monitor of the connection becomes its stop', () => {
  const fail = (status: number, { maintenance = 1, text = OWN_MONITOR } = {}) =>
    serve()
      .setNodeState('far', { node_in_maintenance: maintenance })
      .order(text, 5)
      .clear()
      .finish(text, 1, { status });
  for (const status of [2, 4]) {
    const node = fail(status);
    assert.deepEqual(node.take(/^(ack|execute)|lrm_ack/), [
      'acknowledge 2',
      'to b: lrm_ack 5 ended',
      'execute stop far',
    ]);
    assert.doesNotMatch(node.readHistory().join(), /failure/);
  }
  for (const node of [
    fail(0),
    fail(4, { maintenance: 0 }),
    fail(4, { text: 'monitor far' }),
    fail(4, { text: `${OWN_MONITOR} class=lsb` }),
  ])
    assert.match(node.readHistory().join(), /failure/);
});

test('the expiry of a certificate is written for this node and the nodes that it serves, once it has joined', () => {
  const report = (node: LoneController) =>
    node
      .clear()
      .reply({
        kind: 'certificates',
        expiries: [undefined, 'far', 'other'].map(name => ({ node: name, expiry: '7' })),
      })
      .take(/./);
  assert.deepEqual(report(serve()), [
    'attribute update a #certificate-expires 7',
    'attribute update far #certificate-expires 7',
  ]);
  assert.deepEqual(report(new LoneController().start('none')), []);
});

test('a refresh leaves the last record of a working guest and its connection, until the probe', () => {
  const start = () =>
    connect(createMember().run('start vm').run('start other'), {}, 'start far container=vm');
  const refresh = (node: LoneController, resource: string) =>
    node
      .receive('b', { kind: 'lrm_delete', resource })
      .readHistory()
      .some(line => line.startsWith(resource));
  assert.deepEqual(
    tabulate(['vm', 'far', 'other'], resource => refresh(start(), resource)),
    { vm: true, far: true, other: false },
  );
  assert.ok(!refresh(start().run('monitor vm interval=5', 7), 'vm'));
  assert.ok(refresh(start().run('monitor vm interval=5', 7).run('start vm'), 'vm'));
  assert.ok(!refresh(serve(), 'far'));
  assert.ok(!refresh(change(start().order('stop r far'), 'lost'), 'vm'));
});
