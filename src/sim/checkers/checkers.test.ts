import assert from 'node:assert/strict';
import { test } from 'node:test';
import { milliseconds } from '../../core/base/time.ts';
import type { ExecutorRequest } from '../../core/messages/executor.ts';
import { nodeName } from '../../core/model/names.ts';
import { OCF } from '../../core/model/operation-status.ts';
import { NO_DC } from '../../core/operation-history/transition-key.ts';
import { element } from '../../core/xml/element.ts';
import { COUNTERS } from '../counters.ts';
import { drawSettings, type PrimitiveSpec } from '../settings.ts';
import { CheckFailure, World } from '../world/world.ts';
import { AgentInputChecker } from './agent-input.ts';
import { DurabilityChecker } from './durability.ts';
import { ExclusivityChecker } from './exclusivity.ts';
import { GroupOrderChecker } from './group-order.ts';
import { DispatchChecker, FailCountChecker, MonitorChecker } from './operations.ts';

const [n1, n2, n3] = ['n1', 'n2', 'n3'].map(nodeName) as [never, never, never];
const createWorld = () => new World({ settings: { ...drawSettings(1, 3), noQuorumPolicy: 'stop' } });
const agentRun = (node: typeof n1, action: string, service = 'web') => ({
  node,
  service,
  action,
  parameters: {},
});

function createExclusivityChecker() {
  const world = createWorld();
  const copyLimits = new Map([['database', { copies: 3, promoted: 1 }]]);
  return { world, checker: new ExclusivityChecker(world, copyLimits) };
}

test('a service must not be started while it may be active on another node', () => {
  const proofs: readonly [string, (of: ReturnType<typeof createExclusivityChecker>) => void, boolean][] = [
    ['nothing', () => {}, false],
    ['a failed stop', ({ checker }) => checker.actionEnded(agentRun(n1, 'stop'), 1), false],
    ['a successful stop', ({ checker }) => checker.actionEnded(agentRun(n1, 'stop'), 0), true],
    [
      'a monitor that finds the service active',
      ({ checker }) => checker.actionEnded(agentRun(n1, 'monitor'), 0),
      false,
    ],
    [
      'a monitor that finds it stopped',
      ({ checker }) => checker.actionEnded(agentRun(n1, 'monitor'), 7),
      true,
    ],
    [
      'a demotion that finds it stopped',
      ({ checker }) => checker.actionEnded(agentRun(n1, 'demote'), 7),
      true,
    ],
    ['a successful demotion', ({ checker }) => checker.actionEnded(agentRun(n1, 'demote'), 0), false],
    ['a power loss', ({ world }) => world.truth.handlePowerLoss(n1), false],
    ['a clean shutdown', ({ world }) => world.truth.handleCleanLeave(n1), false],
    [
      'a power loss, then a clean shutdown',
      ({ world }) => {
        world.truth.handlePowerLoss(n1);
        world.truth.handleCleanLeave(n1);
      },
      true,
    ],
    [
      'a power loss, another start, then a clean shutdown',
      ({ world, checker }) => {
        world.truth.handlePowerLoss(n1);
        checker.actionStarted(agentRun(n1, 'start'));
        world.truth.handleCleanLeave(n1);
      },
      false,
    ],
    ['fencing of the node', ({ world }) => world.confirmFencing({ nodename: 'n1' }), true],
    ['fencing of another node', ({ world }) => world.confirmFencing({ nodename: 'n3' }), false],
  ];
  for (const [event, trigger, isProof] of proofs) {
    const trial = createExclusivityChecker();
    trial.checker.actionStarted(agentRun(n1, 'start'));
    trigger(trial);
    const startOnOtherNode = () => trial.checker.actionStarted(agentRun(n2, 'start'));
    if (isProof) assert.doesNotThrow(startOnOtherNode, event);
    else assert.throws(startOnOtherNode, CheckFailure, event);
  }
});

test('several copies of a clone may be active, but only one promoted', () => {
  const { checker } = createExclusivityChecker();
  for (const node of [n1, n2, n3]) checker.actionStarted(agentRun(node, 'start', 'database'));
  checker.actionStarted(agentRun(n1, 'promote', 'database'));
  assert.throws(() => checker.actionStarted(agentRun(n2, 'promote', 'database')), CheckFailure);
  checker.actionEnded(agentRun(n1, 'demote', 'database'), 0);
  checker.actionStarted(agentRun(n2, 'promote', 'database'));
});

test('two active copies of a primitive are a violation', () => {
  const { world, checker } = createExclusivityChecker();
  world.truth.set('web', n1, 'started');
  checker.serviceChanged('web');
  world.truth.set('web', n2, 'started');
  assert.throws(() => checker.serviceChanged('web'), CheckFailure);
});

test('no action of a transition may be requested twice', () => {
  const checker = new DispatchChecker(createWorld());
  const request = (interval: number, userData: string): ExecutorRequest => ({
    kind: 'execute',
    action: {
      asker: 'controller',
      call: 1,
      resource: 'web',
      agent: { standard: 'ocf', provider: 'sim', type: 'Service' },
      operation: interval > 0 ? 'monitor' : 'start',
      interval: milliseconds(interval),
      timeout: milliseconds(1000),
      parameters: {},
      userData,
    },
  });
  for (const [node, interval, key] of [
    [0, 0, '1:1'],
    [1, 0, '1:1'],
    [0, 0, '1:2'],
    [0, 9, '1:3'],
    [0, 0, `4:0:7:${NO_DC}`],
    [0, 0, `4:0:7:${NO_DC}`],
  ] as const) {
    checker.executorRequested(node, request(interval, key));
  }
  assert.throws(() => checker.executorRequested(0, request(0, '1:1')), CheckFailure);
  assert.throws(() => checker.executorRequested(0, request(9, '1:3')), CheckFailure);
});

const cibWithFailCount = (count: string) =>
  element('cib', {}, [
    element('configuration'),
    element('status', {}, [
      element('node_state', { id: 1, uname: 'n1' }, [
        element('nvpair', { id: 'a', name: 'fail-count-web#monitor_10000', value: count }),
      ]),
    ]),
  ]);

test('a fail count must not exceed the number of failures', () => {
  const checker = new FailCountChecker(createWorld());
  checker.actionEnded(agentRun(n1, 'monitor'), 7);
  checker.actionEnded(agentRun(n2, 'monitor'), 7);
  checker.actionEnded(agentRun(n1, 'monitor'), 0);
  assert.deepEqual(checker.findExcessiveCounts(cibWithFailCount('1')), []);
  assert.deepEqual(checker.findExcessiveCounts(cibWithFailCount('INFINITY')), []);
  assert.equal(checker.findExcessiveCounts(cibWithFailCount('2')).length, 1);
  checker.actionEnded(agentRun(n1, 'monitor'), undefined);
  assert.deepEqual(checker.findExcessiveCounts(cibWithFailCount('2')), []);
});

const cibWithCounter = (value: number) =>
  element('cib', {}, [
    element('configuration', {}, [
      element('crm_config', {}, [
        element('cluster_property_set', { id: 'counters' }, [
          element('nvpair', { id: 'modify', name: 'modify', value }),
        ]),
      ]),
    ]),
  ]);

test('a change acknowledged with quorum must not be lost unless a majority has lost it', () => {
  const world = createWorld();
  const checker = new DurabilityChecker(world);
  const counters = new Map(COUNTERS.map(counter => [counter, 5]));
  checker.acknowledged('modify', 3, { peers: [n1, n2] });
  assert.equal(checker.findWrongCounters(cibWithCounter(2), counters).length, 1);
  assert.deepEqual(checker.findWrongCounters(cibWithCounter(3), counters), []);
  assert.equal(checker.findWrongCounters(cibWithCounter(6), counters).length, 1);
  for (const index of [0, 1]) {
    world.node(index).disk.startWrite(1, { cib: cibWithCounter(3) });
    world.node(index).disk.finishWrite(1);
  }
  checker.diskLost(2);
  assert.equal(checker.findWrongCounters(cibWithCounter(2), counters).length, 1);
  checker.diskLost(1);
  assert.deepEqual(checker.findWrongCounters(cibWithCounter(2), counters), []);
});

test('a change may be lost with a disk that had stored it before the reply', () => {
  const counters = new Map(COUNTERS.map(counter => [counter, 5]));
  for (const valueOnLostDisk of [2, 3]) {
    const world = createWorld();
    const checker = new DurabilityChecker(world);
    for (const [index, value] of [3, valueOnLostDisk, 2].entries()) {
      world.node(index).disk.startWrite(1, { cib: cibWithCounter(value) });
      world.node(index).disk.finishWrite(1);
    }
    checker.diskLost(1);
    world.node(1).disk.replace(undefined);
    checker.acknowledged('modify', 3, { peers: [n1, n2, n3] });
    assert.equal(checker.findWrongCounters(cibWithCounter(2), counters).length, 3 - valueOnLostDisk);
  }
});

test('with changed clocks, a change may be lost if its majority needed a node with a lost disk', () => {
  const counters = new Map(COUNTERS.map(counter => [counter, 6]));
  for (const clocksAgree of [true, false]) {
    const checker = new DurabilityChecker(createWorld());
    if (!clocksAgree) checker.faultInjected('step-clock');
    checker.diskLost(2);
    checker.acknowledged('modify', 3, { peers: [n1, n3] });
    assert.equal(checker.findWrongCounters(cibWithCounter(2), counters).length, clocksAgree ? 1 : 0);
    checker.acknowledged('modify', 4, { peers: [n1, n2, n3] });
    assert.equal(checker.findWrongCounters(cibWithCounter(3), counters).length, 1);
  }
});

test('an active service without a recent monitor is reported', () => {
  const world = createWorld();
  const checker = new MonitorChecker(world);
  world.truth.set('web', n1, 'started');
  world.queue.schedule(10_000, () => {});
  world.queue.runNext();
  assert.equal(checker.findUnmonitored(new Map([['web', 5000]])).length, 1);
  checker.actionStarted(agentRun(n1, 'monitor'));
  assert.deepEqual(checker.findUnmonitored(new Map([['web', 5000]])), []);
});

test('a member of a group must start after the previous one, and stop before it', () => {
  const world = createWorld();
  const members = ['first', 'second'].map(id => ({ id }) as PrimitiveSpec);
  const checker = new GroupOrderChecker(world, [{ kind: 'group', id: 'group', members }]);
  const start = (service: string, status: number) => {
    checker.actionStarted(agentRun(n1, 'start', service));
    checker.actionEnded(agentRun(n1, 'start', service), status);
  };
  assert.throws(() => start('second', 0), CheckFailure);
  start('first', 1);
  assert.throws(() => start('second', 0), CheckFailure);
  start('first', 0);
  start('second', 0);
  assert.throws(() => checker.actionStarted(agentRun(n1, 'stop', 'first')), CheckFailure);
  checker.actionStarted(agentRun(n1, 'stop', 'second'));
  checker.actionStarted(agentRun(n1, 'stop', 'first'));
});

test('an agent must get its own node, a valid notification, and the parameters with which its service was started', () => {
  const checker = new AgentInputChecker(createWorld());
  const createRun = (action: string, parameters: Readonly<Record<string, string>>) => ({
    ...agentRun(n1, action),
    parameters,
  });
  assert.throws(() => checker.actionStarted(createRun('start', { CRM_meta_on_node: 'n2' })), CheckFailure);
  assert.throws(
    () => checker.actionStarted(createRun('notify', { CRM_meta_notify_type: 'pre' })),
    CheckFailure,
  );
  assert.throws(() => checker.actionStarted(createRun('migrate_to', {})), CheckFailure);
  checker.actionEnded(createRun('start', { setting: 'a' }), 0);
  assert.throws(() => checker.actionStarted(createRun('stop', { setting: 'b' })), CheckFailure);
  checker.actionStarted(createRun('stop', { setting: 'a' }));
  checker.actionEnded(createRun('monitor', { CRM_meta_interval: '5000' }), OCF.notRunning);
  assert.throws(() => checker.actionStarted(createRun('stop', { setting: 'b' })), CheckFailure);
  checker.actionEnded(createRun('monitor', {}), OCF.notRunning);
  checker.actionStarted(createRun('stop', { setting: 'b' }));
});

test('after an interrupted start, only a stop proves that the service is stopped', () => {
  const { world, checker } = createExclusivityChecker();
  world.node(0).powerOn();
  checker.actionStarted(agentRun(n1, 'start'));
  checker.actionInterrupted(agentRun(n1, 'start'));
  checker.actionEnded(agentRun(n1, 'monitor'), OCF.notRunning);
  assert.throws(() => checker.actionStarted(agentRun(n2, 'start')), CheckFailure);
  checker.actionEnded(agentRun(n1, 'stop'), OCF.ok);
  checker.actionStarted(agentRun(n2, 'start'));
});

test('a change on the survivor of two nodes must be kept, unless the other node gets quorum without it', () => {
  const world = new World({ settings: drawSettings(1, 2) });
  const checker = new DurabilityChecker(world);
  const findLosses = () =>
    checker.findWrongCounters(cibWithCounter(2), new Map(COUNTERS.map(counter => [counter, 5])));
  const report = (peers, quorate: boolean, hosts = peers) =>
    checker.membershipReported({
      members: hosts.map(name => ({ name })),
      configuredNodes: [],
      peers,
      quorate,
    });
  world.node(0).disk.replace({ cib: cibWithCounter(3) });
  checker.acknowledged('modify', 3, { peers: [n1] });
  report([n2], false);
  report([n1, n2], true);
  report([n2], true, [n1, n2]);
  assert.equal(findLosses().length, 1);
  report([n2], true);
  assert.deepEqual(findLosses(), []);
});
