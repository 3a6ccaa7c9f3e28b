/** The calls that the agents receive when a fencing has several devices, levels and peers. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  defineDevice,
  FencerCluster,
  formatTopology,
} from '../../../../test/support/machines/fencer-cluster.ts';
import { milliseconds } from '../../base/time.ts';
import type { FencingAction } from '../../messages/client.ts';
import { nodeName } from '../../model/names.ts';
import { EXECUTION } from '../../model/operation-status.ts';

const BROKEN = {
  fails: 'on off reboot',
  pcmk_on_retries: '1',
  pcmk_off_retries: '1',
  pcmk_reboot_retries: '1',
};

const DEVICES = [
  ...['a', 'b', 'c', 'd'].map(id => defineDevice(id)),
  ...['bad', 'bad2'].map(id => defineDevice(id, BROKEN)),
  defineDevice('stuck', { ...BROKEN, fails: 'on' }),
  defineDevice('stay', { pcmk_reboot_action: 'off' }),
  { ...defineDevice('provider'), providesUnfencing: true as const },
  ...['disk', 'automatic', 'on_target', 'off_on_target', 'no_on', 'no_reboot', 'no_metadata'].map(id =>
    defineDevice(id, {}, `fence_${id}`),
  ),
  defineDevice('bad_disk', BROKEN, 'fence_disk'),
];

interface Scenario {
  /** Default: those of the levels. */
  readonly devices?: string;
  readonly levels?: readonly string[];
  readonly action: FencingAction;
  /** Default: only n1, and the target is `spare`. */
  readonly nodes?: readonly string[];
  readonly target?: string;
}

function fence({ levels = [], devices = levels.join(), action, nodes, target = 'spare' }: Scenario): string {
  const cluster = new FencerCluster({
    devices: DEVICES.filter(({ id }) => devices.split(',').includes(id)),
    cib: formatTopology(target, ...levels),
    nodes: nodes ?? ['n1'],
  });
  cluster.requestFencing('n1', target, { action });
  const calls = cluster.finishAllAgents().map(call =>
    call
      .split(' ')
      .slice(nodes ? 0 : 1, 3)
      .join(' '),
  );
  return `${calls.join(', ')} => ${cluster.takeAnswers()}`;
}

const THREE = { nodes: ['n1', 'n2', 'n3'], target: 'n3' };

const SCENARIOS: Readonly<Record<string, readonly [Scenario, string]>> = {
  'without levels, the first device that succeeds ends the fencing': [
    { devices: 'bad,c,d', action: 'off' },
    'bad off, c off => ok',
  ],
  'without levels, the fencing fails after all devices': [
    { devices: 'bad,bad2', action: 'off' },
    'bad off, bad2 off => failed',
  ],
  'an agent without the action reboot switches the target off': [
    { devices: 'no_reboot', action: 'reboot' },
    'no_reboot off => ok',
  ],
  'a level ends at its first failure, and the next one starts': [
    { levels: ['bad,a', 'b,bad2', 'c,d', 'a'], action: 'off' },
    'bad off, b off, bad2 off, c off, d off => ok',
  ],
  'a level with a device that no node has is skipped': [
    { levels: ['missing,a', 'b'], action: 'off' },
    'b off => ok',
  ],
  'a level is not complete without its missing device': [
    { levels: ['a,missing'], action: 'off' },
    'a off => failed',
  ],
  'a device outside of the levels is not used': [
    { levels: ['bad'], devices: 'bad,a', action: 'off' },
    'bad off => failed',
  ],
  'a reboot with several devices switches all off, then all on; a failed on does not matter': [
    { levels: ['stuck,a'], action: 'reboot' },
    'stuck off, a off, stuck on, a on => ok',
  ],
  'each level decides between reboot and off': [
    { levels: ['bad', 'a,bad2,b', 'c'], action: 'reboot' },
    'bad reboot, a off, bad2 off, c reboot => ok',
  ],
  'all devices of other peers are used before the target fences itself': [
    { ...THREE, devices: 'bad,bad2', action: 'off' },
    'n1 bad off, n1 bad2 off, n2 bad off, n2 bad2 off, n3 bad off, n3 bad2 off => failed',
  ],
  'after a failure the next level starts, before other peers repeat the first': [
    { ...THREE, levels: ['bad', 'a'], action: 'off' },
    'n1 bad off, n1 a off => ok',
  ],
  'other peers repeat the levels when all have failed': [
    { ...THREE, levels: ['a,bad'], action: 'off' },
    'n1 a off, n1 bad off, n1 a off, n2 bad off, n1 a off, n3 bad off => failed',
  ],
  'the target does not repeat a level while another peer has a level to try': [
    { nodes: ['n1', 'n3'], target: 'n3', levels: ['bad', 'bad,a', 'b'], action: 'off' },
    'n1 bad off, n1 b off => ok',
  ],
  'the target runs a step of a level that no other peer may run': [
    { ...THREE, levels: ['off_on_target', 'a'], action: 'off' },
    'n3 off_on_target off => ok',
  ],
  'the target does not switch itself on in its reboot': [
    { levels: ['a,b'], action: 'reboot', target: 'n1' },
    'a off, b off => ok',
  ],
  'all automatic devices unfence, also those of other levels': [
    { levels: ['disk', 'automatic'], devices: 'disk,automatic,provider,a', action: 'on', target: 'n1' },
    'disk on, automatic on, provider on => ok',
  ],
  'automatic devices of failed levels unfence, too': [
    { levels: ['bad,disk', 'a'], action: 'on', target: 'n1' },
    'bad on, a on, disk on => ok',
  ],
  'an unfencing fails with any automatic device': [
    { devices: 'bad_disk,disk', action: 'on', target: 'n1' },
    'bad_disk on, disk on => failed',
  ],
  'an unfencing waits for the devices that only the target offers': [
    { ...THREE, devices: 'a,disk', action: 'on' },
    'n1 a on, n3 disk on => ok',
  ],
  'a device that unfences on the target cannot unfence an absent node': [
    { devices: 'on_target', action: 'on' },
    ' => no-device',
  ],
  'a level that unfences on the target cannot unfence an absent node': [
    { levels: ['on_target'], action: 'on' },
    ' => no-device',
  ],
  'an agent without the action on cannot unfence': [{ devices: 'no_on', action: 'on' }, ' => no-device'],
};

for (const [title, [scenario, expected]] of Object.entries(SCENARIOS))
  test(title, () => assert.equal(fence(scenario), expected));

for (const device of ['disk', 'automatic', 'on_target', 'provider', 'stay', 'no_on', 'no_metadata']) {
  test(`a reboot with several devices leaves the device ${device} off`, () => {
    const calls = fence({ ...THREE, levels: [`${device},a`], action: 'reboot' });
    assert.equal(calls, `n1 ${device} off, n1 a off, n1 a on => ok`);
  });
}

test('each step has the timeout of its device for its action, or else that of the request', () => {
  const timeouts = { pcmk_off_timeout: '4000s', pcmk_on_timeout: '1500ms', pcmk_reboot_timeout: '9' };
  const devices = [defineDevice('a', timeouts), defineDevice('b')];
  const cluster = new FencerCluster({ devices, cib: formatTopology('n3', 'a,b') });
  cluster.requestFencing('n1', 'n3');
  for (const timeout of [4_000_000, 60_000, 1500, 60_000]) {
    cluster.advanceTo(cluster.now + timeout - 1);
    assert.deepEqual(
      cluster.runningAgents.map(({ action }) => action.timeout),
      [timeout],
    );
    cluster.finishAgent(0);
  }
  assert.deepEqual(cluster.takeAnswers(), ['ok']);
});

test('the requested delay applies to the first run, that of a device to each off, and -1 disables all', () => {
  const devices = [
    defineDevice('a', { pcmk_delay_base: '2' }),
    defineDevice('b', { pcmk_delay_base: '9', pcmk_delay_max: '3' }),
  ];
  for (const [delay, expected] of [
    [5000, [7000, 3000, 0, 0]],
    [-1, [0, 0, 0, 0]],
  ] as const) {
    const cluster = new FencerCluster({ devices, cib: formatTopology('n3', 'a,b') });
    cluster.sendRequest('n1', {
      operation: 'fence',
      target: nodeName('n3'),
      action: 'reboot',
      delay: milliseconds(delay),
    });
    const waits = expected.map(() => {
      const start = cluster.now;
      while (cluster.runningAgents.length === 0 && cluster.now < 60_000) cluster.advanceTo(cluster.now + 500);
      cluster.finishAgent(0);
      return cluster.now - start;
    });
    assert.deepEqual([waits, cluster.takeAnswers()], [expected, ['ok']]);
  }
});

test('the result is timeout after a timeout, and no-device only if no agent is installed', () => {
  for (const [statuses, answer] of [
    [[EXECUTION.notInstalled, EXECUTION.timeout], 'timeout'],
    [[EXECUTION.notInstalled, EXECUTION.notInstalled], 'no-device'],
    [[EXECUTION.done, EXECUTION.notInstalled], 'failed'],
  ] as const) {
    const cluster = new FencerCluster({
      devices: ['a', 'b'].map(id => defineDevice(id, BROKEN)),
      nodes: ['n1'],
    });
    cluster.requestFencing('n1', 'n3');
    for (const status of statuses) cluster.finishAgent(1, '', status);
    assert.deepEqual(cluster.takeAnswers(), [answer]);
  }
});

test('the target waits with its own devices until a slow peer has sent its last offer', () => {
  for (const levels of [[], ['d']]) {
    const cluster = new FencerCluster({
      devices: [{ id: 'd', agent: 'fence_x', parameters: {} }],
      cib: formatTopology('n2', ...levels),
      nodes: ['n1', 'n2'],
    });
    cluster.requestFencing('n1', 'n2');
    cluster.runningAgents.reverse();
    cluster.finishAgent(0, 'n2');
    cluster.advanceTo(40_000);
    cluster.finishAgent(0, 'n2');
    assert.deepEqual(cluster.listRunningAgents(), ['n1 d reboot n2']);
  }
});

test('a fencing does not wait for the offer of a peer that has left', () => {
  const cluster = new FencerCluster();
  cluster.feed(nodeName('n2'), { kind: 'executor-disconnected' });
  cluster.requestFencing('n1', 'n3');
  cluster.join(['n1']);
  cluster.settle();
  assert.deepEqual(cluster.listRunningAgents(), ['n1 switch reboot n3']);
});

test('a slow device of another level does not delay the first level by more than 8 s', () => {
  const devices = [defineDevice('a'), { id: 'slow', agent: 'fence_x', parameters: {} }];
  const cluster = new FencerCluster({ devices, cib: formatTopology('n3', 'a', 'slow'), nodes: ['n1', 'n2'] });
  cluster.requestFencing('n1', 'n3');
  cluster.advanceTo(9000);
  assert.ok(cluster.listRunningAgents().includes('n1 a reboot n3'));
});

test('the coordinator sends one result, whatever happens before that arrives', () => {
  const cluster = new FencerCluster({ nodes: ['n1'] });
  cluster.holds = effect => effect.kind === 'multicast' && effect.message.body.kind === 'result';
  cluster.requestFencing('n1', 'n3');
  cluster.finishAgent(0);
  cluster.feed(nodeName('n1'), { kind: 'tick' });
  assert.equal(cluster.heldEffects.length, 1);
});

test('the history names the node whose agent has failed', () => {
  const cluster = new FencerCluster({ devices: [defineDevice('a', BROKEN)], nodes: ['n1'] });
  cluster.requestFencing('n1', 'n3');
  cluster.finishAgent(1);
  const [entry] = cluster.states.get(nodeName('n1'))?.history ?? [];
  assert.deepEqual([entry?.ok, entry?.delegate], [false, 'n1']);
});

test('a run has the timeout of the request, and without one fencing-timeout', () => {
  const cluster = new FencerCluster();
  for (const [target, timeout] of [
    ['n2', 7000],
    ['n3', 0],
  ])
    cluster.feed('n1', { kind: 'fence', request: 1, target, action: 'off', timeout });
  cluster.settle();
  assert.deepEqual(
    cluster.listSent('run').map(({ timeout }) => timeout),
    [7000, 60_000],
  );
});

for (const [first, second, calls, answers] of [
  ['on', 'off', ['a on', 'a off', 'b off'], 'failed,ok'],
  ['off', 'on', ['a off', 'b off'], 'failed,ok'],
] as const)
  test(`an unfencing of the DC yields to a fencing of that node, if ${first} is requested first`, () => {
    const cluster = new FencerCluster({
      devices: DEVICES.filter(({ id }) => id === 'a' || id === 'b'),
      cib: formatTopology('spare', 'a,b'),
      nodes: ['n1'],
    });
    for (const action of [first, second]) cluster.requestFencing('n1', 'spare', { action });
    assert.deepEqual(
      cluster.finishAllAgents().map(call => call.split(' ').slice(1, 3).join(' ')),
      calls,
    );
    assert.equal(String(cluster.takeAnswers()), answers);
  });
