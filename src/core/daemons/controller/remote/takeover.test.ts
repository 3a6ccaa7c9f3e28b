import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  EMPTY_LISTING,
  type LoneController,
  startMember,
} from '../../../../../test/support/machines/lone-controller.ts';
import { attribute } from '../../../xml/element.ts';

const connect = (node: LoneController) => node.run('start far');

/** The records that remain when this node connects to a node with the given ones. */
function takeOver(records, { resources = '<primitive id="r"/>', prepare = node => node, ...settings } = {}) {
  const node = prepare(startMember({ resources, ...settings }));
  for (const [operation, ...result] of records) node.record(operation.replace(/^\w+/, '$& r far'), ...result);
  const [history] = connect(node).select('far', 'lrm_resource');
  return [
    ...node.readHistory('far'),
    ...(history && attribute(history, 'needs-probe') ? ['probe'] : []),
  ].join(', ');
}

const RUNS = 'r_last_0 start 0, probe';
const MUST_STOP = 'r_last_0 monitor 1, r_last_failure_0 monitor 1';
const INTERRUPTED = {
  exitReason: 'The connection to the node ended during an operation: the resource must be stopped',
};
const MUST_DEMOTE = 'r_last_0 monitor 9, r_last_failure_0 monitor 9';
const LOST = { executionStatus: 8 };
const DELETED = { resources: '' };
const NEVER = { constraints: '<rsc_location id="l" rsc="r" node="far" resource-discovery="never"/>' };

for (const [title, records, expected, settings] of [
  ['a running resource keeps its last record', [['start'], ['monitor interval=5']], RUNS],
  ['a promoted resource keeps its last record', [['monitor op_target_rc=8', 8]], 'r_last_0 monitor 8, probe'],
  ['a stopped resource is probed', [['stop']], '', DELETED],
  ['a failed resource is probed', [['start', 1]], ''],
  ['a failure of a monitor is dropped', [['start'], ['monitor interval=5', 7]], RUNS],
  [
    'a deleted resource keeps a later failure',
    [['start'], ['monitor interval=5', 7]],
    'r_last_0 start 0, r_last_failure_0 monitor 7, probe',
    DELETED,
  ],
  [
    'a deleted resource drops an earlier failure',
    [['monitor interval=5', 7], ['start'], ['monitor interval=9', 'pending']],
    RUNS,
    DELETED,
  ],
  ['a resource that has migrated is probed', [['start'], ['migrate_to']], ''],
  ['a migration before the last start is dropped', [['migrate_to'], ['start']], RUNS],
  ['a pending start becomes a failure', [['start', 'pending']], MUST_STOP],
  ['a pending migrate_from becomes a failure', [['start'], ['migrate_from', 'pending']], MUST_STOP],
  ['a pending promotion becomes a failure of a promoted instance', [['promote', 'pending']], MUST_DEMOTE],
  ['the failure of an interrupted promotion stays', [['monitor', 9, INTERRUPTED]], MUST_DEMOTE],
  ['a start that has lost its connection becomes a failure', [['start', 1, LOST]], MUST_STOP],
  ['such a start does not count after its stop', [['start', 1, LOST], ['stop']], ''],
  ['a start that has timed out is probed', [['start', 0, { executionStatus: 2 }]], ''],
  ['a pending stop is probed', [['stop', 'pending']], ''],
  ['a pending stop of a deleted resource becomes a failure', [['stop', 'pending']], MUST_STOP, DELETED],
  ['a pending probe of a deleted resource becomes a failure', [['monitor', 'pending']], MUST_STOP, DELETED],
  ['a pending probe that the DC repeats is dropped', [['monitor', 'pending']], '', NEVER],
  ['a pending stop of a resource without probes becomes a failure', [['stop', 'pending']], MUST_STOP, NEVER],
  ['the failure of an interruption stays', [['monitor', 1, INTERRUPTED]], MUST_STOP],
  [
    'the failure of an interruption stays during its stop',
    [
      ['monitor', 1, INTERRUPTED],
      ['stop', 'pending'],
    ],
    MUST_STOP,
  ],
  ['the failure of an interruption ends with its stop', [['monitor', 1, INTERRUPTED], ['stop']], ''],
  [
    'another failure is dropped during its stop',
    [
      ['monitor', 1],
      ['stop', 'pending'],
    ],
    '',
  ],
])
  test(`at a new connection, ${title}`, () => assert.equal(takeOver(records, settings), expected));

test('at a new connection, a resource with a shutdown lock is probed', () => {
  const lock = '<lrm id="far"><lrm_resources><lrm_resource id="r" shutdown-lock="5"/></lrm_resources></lrm>';
  const prepare = node =>
    node.merge('status', `<node_state id="far" uname="far" remote_node="true">${lock}</node_state>`);
  assert.equal(takeOver([['stop']], { prepare }), '');
});

test('a failed history is deleted only if the DC is certain to probe the resource', () => {
  const isKept = settings =>
    takeOver([['start', 1]], { resources: '<primitive id="r"/><primitive id="s"/>', ...settings }) !== '';
  const locate = (...lines: string[]) => ({
    constraints: lines
      .map((line, i) =>
        line.replace(
          /(\S+) (\S+) (\S+)/,
          `<rsc_location id="l${i}" resource-discovery="$1" rsc="$2" node="$3"/>`,
        ),
      )
      .join(''),
  });
  for (const line of ['never r far', 'never tag far', 'exclusive r b', 'exclusive tag far'])
    assert.ok(isKept(locate(line)), line);
  for (const line of ['never s far', 'never r b', 'always r far', 'exclusive r far', 'exclusive s b'])
    assert.ok(!isKept(locate(line)), line);
  assert.ok(isKept({ options: { 'enable-startup-probes': false } }));
  assert.ok(isKept({ prepare: node => node.setAttributes('far', { 'resource-discovery-enabled': false }) }));
  assert.ok(!isKept({ options: { 'enable-startup-probes': true, other: false } }));
});

test('a kept record is not replaced by the pending record of its probe, also after a restart', () => {
  const node = connect(startMember().record('start r far'));
  node.listing = {
    known: node.executed,
    connections: [{ ...EMPTY_LISTING, node: 'far', phase: 'open', openedBy: node.executed[0] }],
  };
  assert.deepEqual(node.start('b').order('monitor r far').advance(1000).readHistory('far'), [
    'r_last_0 start 0',
  ]);
  assert.deepEqual(node.order('stop r far').advance(1000).readHistory('far'), ['r_last_0 stop 193']);
});

test('a connection that the executor has opened again meanwhile is a new one', () => {
  const node = connect(startMember()).run('start r far').run('stop s far');
  const openedBy = { ...node.executed[0], userData: 'later' };
  node.listing = {
    known: [openedBy],
    connections: [{ ...EMPTY_LISTING, node: 'far', phase: 'open', openedBy }],
  };
  node.feed({ kind: 'executor-disconnected' }).feed({ kind: 'executor-connected' });
  node.receive('b', { kind: 'join_offer', join: 2 });
  assert.deepEqual(
    [node.readFields('far', 'incarnation'), node.readHistory('far')],
    ['later', ['r_last_0 start 0']],
  );
});

test('a result after the fencing of a remote node is not recorded', () => {
  const node = connect(startMember()).order('start r far').setNodeState('far', { node_fenced: 5 });
  assert.deepEqual(
    node
      .clear()
      .finish('start r far')
      .take(/^(ack|write)/),
    ['acknowledge 1'],
  );
});

const ENDS = 'migrate_source=a migrate_target=c';
const migrate = (node: LoneController, ...result) =>
  node
    .order(`migrate_to far ${ENDS}`)
    .record(`migrate_from far c ${ENDS}`, 'pending')
    .finish(`migrate_to far ${ENDS}`, ...result);

test('the next holder is named only after a successful move of the present connection', () => {
  const arrive = (node: LoneController, ...result) =>
    node.record(`migrate_from far c ${ENDS}`, ...result).readFields('far', 'holder');
  assert.equal(arrive(migrate(connect(startMember()))), 'c');
  assert.equal(arrive(migrate(connect(startMember())), 0, { executionStatus: 2 }), 'a');
  assert.equal(arrive(migrate(connect(startMember()), 1)), 'a');
  assert.equal(arrive(connect(migrate(connect(startMember())))), 'a');
});

test('a connection that moves keeps the records of the migrations on its node', () => {
  const node = connect(startMember()).run('migrate_from r far migrate_source=b migrate_target=far');
  assert.deepEqual(migrate(node).readHistory('far'), ['r_migrate_from_0 migrate_from 0']);
});

test('the stop of another resource does not end the connection', () =>
  assert.equal(connect(startMember()).order('stop r').readFields('far', 'holder'), 'a'));

test('a monitor on a remote node does not replace the parameters of the start', () => {
  const node = connect(startMember()).run('start r far +ip=1').run('monitor r far interval=5 +ip=2');
  assert.equal(node.order('stop r far +ip=3').findExecuted('stop r far').parameters.ip, '1');
});
