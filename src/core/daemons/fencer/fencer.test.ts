import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  defineDevice,
  FencerCluster,
  formatTopology,
} from '../../../../test/support/machines/fencer-cluster.ts';
import { nodeName } from '../../model/names.ts';

test('one peer fences the node, the controller gets the result, and each node announces it once', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n1', 'n3');
  assert.deepEqual(cluster.listRunningAgents(), ['n1 switch reboot n3']);
  assert.deepEqual(cluster.takeLog(), []);
  cluster.finishAgent(0);
  assert.deepEqual(cluster.takeLog(), [
    'n1 ended reboot n3 true',
    'n1 outcome 1 ok',
    'n2 ended reboot n3 true',
    'n3 ended reboot n3 true',
  ]);
});

test('a device is used twice by one peer, then by the next one, and last by the target itself', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n1', 'n2');
  const runs = [];
  while (cluster.runningAgents.length > 0) {
    runs.push(...cluster.listRunningAgents());
    cluster.finishAgent(1);
  }
  assert.deepEqual(
    runs,
    ['n1', 'n1', 'n3', 'n3', 'n2', 'n2'].map(node => `${node} switch reboot n2`),
  );
  assert.ok(cluster.takeLog().includes('n1 outcome 1 failed'));
});

test('without a device the result is no-device', () => {
  const cluster = new FencerCluster({ devices: [] });
  cluster.requestFencing('n1', 'n3');
  cluster.advanceTo(20_000);
  assert.ok(cluster.takeLog().includes('n1 outcome 1 no-device'));
});

test('identical requests are merged', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n1', 'n3');
  cluster.requestFencing('n2', 'n3', { request: 7 });
  assert.deepEqual(cluster.listRunningAgents(), ['n1 switch reboot n3']);
  cluster.finishAgent(0);
  const outcomes = cluster.takeLog().filter(line => line.includes('outcome'));
  assert.deepEqual(outcomes, ['n1 outcome 1 ok', 'n2 outcome 7 ok']);
  for (const state of cluster.states.values()) assert.equal(state.operations.size, 0);
});

test('a node that an administrator switches off is not switched on again by the DC', () => {
  const cluster = new FencerCluster();
  cluster.feed(nodeName('n2'), {
    ...{ kind: 'client-request', client: 1, request: 1, identity: { user: 'root', groups: [] } },
    body: { kind: 'fencer', operation: 'fence', target: nodeName('n3'), action: 'off' },
  });
  cluster.settle();
  cluster.requestFencing('n1', 'n3', { request: 7 });
  assert.equal(cluster.runningAgents.length, 1);
  cluster.finishAgent(0);
  assert.ok(cluster.takeLog().includes('n1 outcome 7 ok'));
  assert.equal(cluster.runningAgents.length, 0);
});

test('a target that rejoined during its fencing is fenced again by the next request', () => {
  const cluster = new FencerCluster();
  cluster.join(['n1', 'n2']);
  cluster.requestFencing('n1', 'n3');
  cluster.join(['n1', 'n2', 'n3']);
  cluster.recordIncarnation('n3', 'next/1');
  cluster.requestFencing('n1', 'n3', { request: 2 });
  assert.deepEqual(cluster.listRunningAgents(), ['n1 switch reboot n3']);
  cluster.finishAgent(0);
  assert.deepEqual(
    cluster.takeLog().filter(line => line.includes('outcome')),
    ['n1 outcome 1 ok'],
  );
  assert.equal(cluster.runningAgents.length, 1);
  cluster.finishAgent(0);
  assert.deepEqual(
    cluster.takeLog().filter(line => line.includes('outcome')),
    ['n1 outcome 2 ok'],
  );
});

test('one other peer replaces one that leaves the cluster while it uses a device', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n1', 'n1', { action: 'off' });
  assert.deepEqual(cluster.listRunningAgents(), ['n2 switch off n1']);
  cluster.join(['n1', 'n3']);
  // This event arrives before the order to the other peer.
  cluster.feed(nodeName('n1'), { kind: 'cib-changed', after: cluster.cib });
  cluster.settle();
  assert.deepEqual(cluster.listRunningAgents(), ['n2 switch off n1', 'n3 switch off n1']);
});

test('the peer that runs the last step sends the result if the coordinator has left the cluster', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n3', 'n3');
  assert.deepEqual(cluster.listRunningAgents(), ['n1 switch reboot n3']);
  cluster.join(['n1', 'n2']);
  cluster.settle();
  cluster.requestFencing('n2', 'n3', { request: 5 });
  cluster.finishAgent(0);
  assert.deepEqual(cluster.takeLog(), [
    'n1 ended reboot n3 true',
    'n2 ended reboot n3 true',
    'n2 outcome 5 ok',
  ]);
});

test('the peer that has finished the last step sends the result if the coordinator leaves before it has', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n3', 'n3');
  cluster.holds = effect => effect.kind === 'multicast' && effect.message.body.kind === 'result';
  cluster.finishAgent(0);
  cluster.holds = () => false;
  cluster.join(['n1', 'n2']);
  cluster.settle();
  assert.deepEqual(cluster.takeLog(), ['n1 ended reboot n3 true', 'n2 ended reboot n3 true']);
});

test('of equally suited peers, the first by name runs the device', () => {
  const cluster = new FencerCluster({ nodes: ['n2', 'n4', 'n1', 'n3'] });
  cluster.requestFencing('n2', 'n3');
  assert.deepEqual(cluster.listRunningAgents(), ['n1 switch reboot n3']);
});

test('a peer that joined after the request, and runs the last step, sends the result, too', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n3', 'n3');
  const [name, state] = [nodeName('n2'), cluster.states.get(nodeName('n2'))];
  assert.ok(state);
  cluster.states.set(name, { ...state, operations: new Map() });
  // The agent is started twice on each peer.
  cluster.finishAgent(1);
  cluster.finishAgent(1);
  assert.deepEqual(cluster.listRunningAgents(), ['n2 switch reboot n3']);
  cluster.join(['n1', 'n2']);
  cluster.settle();
  cluster.finishAgent(0);
  assert.deepEqual(cluster.takeLog(), ['n1 ended reboot n3 true', 'n2 ended reboot n3 true']);
});

test('a fencing ends if first the peer that runs its last step leaves the cluster, then the coordinator', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n3', 'n3');
  assert.deepEqual(cluster.listRunningAgents(), ['n1 switch reboot n3']);
  cluster.join(['n2', 'n3']);
  cluster.join(['n2']);
  assert.equal(cluster.states.get(nodeName('n2'))?.operations.size, 0);
});

test('a request that was merged into that of a lost coordinator is answered', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n1', 'n3');
  cluster.requestFencing('n2', 'n3', { request: 2 });
  cluster.join(['n2', 'n3']);
  cluster.settle();
  assert.deepEqual(cluster.takeLog(), ['n2 outcome 2 failed']);
});

test('the result of a run that has timed out does not count for the next one', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n1', 'n3');
  const [operation] = cluster.states.get(nodeName('n1'))?.operations.values() ?? [];
  assert.ok(operation !== undefined);
  cluster.advanceTo(100_000);
  assert.equal(cluster.runningAgents.length, 2);
  cluster.finishAgent(0);
  cluster.queue.push({
    from: nodeName('n1'),
    message: { kind: 'run-result', id: operation.id, run: 1, ok: true },
  });
  cluster.settle();
  assert.deepEqual(cluster.takeLog(), []);
  cluster.finishAgent(0);
  assert.ok(cluster.takeLog().includes('n1 outcome 1 ok'));
});

test('a peer that sends no result is replaced, but only after its agent must have ended', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n1', 'n1');
  cluster.states.delete(nodeName('n2'));
  cluster.advanceTo(137_000);
  assert.deepEqual(cluster.listRunningAgents(), ['n2 switch reboot n1']);
  cluster.advanceTo(138_000);
  assert.deepEqual(cluster.listRunningAgents(), ['n2 switch reboot n1', 'n3 switch reboot n1']);
  assert.deepEqual(cluster.takeLog(), []);
});

test('a result that arrives twice is announced once', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n1', 'n3');
  cluster.finishAgent(0);
  cluster.takeLog();
  const [entry] = cluster.states.get(nodeName('n1'))?.history ?? [];
  assert.ok(entry !== undefined);
  cluster.queue.push({ from: nodeName('n2'), message: { kind: 'result', entry } });
  cluster.settle();
  assert.deepEqual(cluster.takeLog(), []);
});

test('requests for other targets or actions are not merged', () => {
  const cluster = new FencerCluster({ nodes: ['n1'] });
  cluster.requestFencing('n1', 'n3');
  cluster.requestFencing('n1', 'n2');
  cluster.requestFencing('n1', 'n3', { action: 'off' });
  assert.deepEqual(cluster.finishAllAgents(), [
    'n1 switch reboot n3',
    'n1 switch reboot n2',
    'n1 switch off n3',
  ]);
});

test('a fencing fails with its coordinator if a step is still missing, or the last one has failed', () => {
  for (const levels of [['a,b'], ['a', 'b']]) {
    const devices = [defineDevice('a', { pcmk_off_retries: '1' }), defineDevice('b')];
    const cluster = new FencerCluster({ devices, cib: formatTopology('n3', ...levels) });
    cluster.requestFencing('n3', 'n3', { action: 'off' });
    cluster.requestFencing('n2', 'n3', { action: 'off' });
    cluster.join(['n1', 'n2']);
    cluster.finishAgent(levels.length === 1 ? 0 : 1);
    assert.deepEqual([cluster.takeAnswers(), cluster.runningAgents], [['failed'], []]);
  }
});

test('the result of the successor counts after the former coordinator has reported a failure', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n3', 'n2');
  cluster.feed(nodeName('n3'), { kind: 'executor-disconnected' });
  assert.deepEqual(cluster.listRunningAgents(), ['n1 switch reboot n2']);
  // Frozen, n3 has left the cluster. It then sees itself alone, and merges with the others.
  cluster.join(['n1', 'n2']);
  cluster.settle();
  cluster.join(['n3']);
  cluster.settle();
  assert.ok(cluster.takeLog().includes('n3 outcome 1 failed'));
  cluster.join(['n1', 'n2', 'n3']);
  cluster.settle();
  cluster.requestFencing('n1', 'n2', { request: 2 });
  cluster.finishAgent(0);
  assert.ok(cluster.takeLog().includes('n1 outcome 2 ok'));
  for (const state of cluster.states.values()) {
    assert.equal(state.operations.size, 0);
    assert.deepEqual(
      state.history.map(({ ok }) => ok),
      [true],
    );
  }
});

test('with dynamic-list the agent lists its targets, by their names on the device', () => {
  const devices = [
    {
      id: 'dyn',
      agent: 'fence_x',
      parameters: { pcmk_host_map: 'n3:port-9', pcmk_host_check: 'dynamic-list' },
    },
  ];
  const cluster = new FencerCluster({ devices });
  cluster.requestFencing('n1', 'n3');
  assert.deepEqual(cluster.listRunningAgents(), ['n1 dyn list', 'n2 dyn list', 'n3 dyn list']);
  for (let count = 0; count < 3; count += 1) cluster.finishAgent(0, 'port-9,\nport-8,\n');
  assert.deepEqual(cluster.listRunningAgents(), ['n1 dyn reboot port-9']);
});

test('a run waits for its delay and for the action limit of its device', () => {
  const parameters = { pcmk_host_list: 'n2 n3', pcmk_delay_base: 'n2:5s;n3:0s' };
  const cluster = new FencerCluster({ devices: [{ id: 'switch', agent: 'fence_x', parameters }] });
  cluster.requestFencing('n1', 'n2');
  cluster.requestFencing('n1', 'n3', { request: 2 });
  assert.deepEqual(cluster.listRunningAgents(), ['n1 switch reboot n3']);
  cluster.advanceTo(8000);
  assert.deepEqual(cluster.listRunningAgents(), ['n1 switch reboot n3']);
  cluster.finishAgent(0);
  assert.deepEqual(cluster.listRunningAgents(), ['n1 switch reboot n2']);
});

test('a manual confirmation completes a pending fencing', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n1', 'n3');
  const identity = { user: 'root', groups: [] };
  cluster.feed(nodeName('n2'), {
    ...{ kind: 'client-request', client: 1, request: 1, identity },
    body: { kind: 'fencer', operation: 'confirm', target: nodeName('n3') },
  });
  cluster.settle();
  assert.ok(cluster.takeLog().includes('n1 outcome 1 ok'));
});

test('a node unfences itself with all automatic devices', () => {
  const parameters = { pcmk_host_list: 'n1 n2 n3' };
  const cluster = new FencerCluster({
    devices: ['disk-1', 'disk-2'].map(id => ({ id, agent: 'fence_disk', parameters })),
  });
  cluster.requestFencing('n1', 'n2', { action: 'on' });
  assert.deepEqual(cluster.listRunningAgents(), ['n2 disk-1 on n2']);
  cluster.finishAgent(0);
  assert.deepEqual(cluster.listRunningAgents(), ['n2 disk-2 on n2']);
  assert.deepEqual(cluster.takeLog(), []);
  cluster.finishAgent(0);
  assert.ok(cluster.takeLog().includes('n1 outcome 1 ok'));
});

test('when the executor is lost, its runs fail and another peer continues', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n1', 'n3');
  cluster.feed(nodeName('n1'), { kind: 'executor-disconnected' });
  cluster.settle();
  assert.deepEqual(cluster.listRunningAgents().slice(1), ['n2 switch reboot n3']);
});

test('a joining node receives the fencing history', () => {
  const cluster = new FencerCluster();
  cluster.join(['n1', 'n2']);
  cluster.requestFencing('n1', 'n3');
  cluster.finishAgent(0);
  cluster.states.delete(nodeName('n3'));
  cluster.join(['n1', 'n2', 'n3']);
  cluster.settle();
  assert.equal(cluster.states.get(nodeName('n3'))?.history.length, 1);
});

test('a manual confirmation completes no unfencing, and no fencing of another node', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n1', 'n3', { action: 'on' });
  cluster.requestFencing('n1', 'n2');
  cluster.sendRequest('n2', { operation: 'confirm', target: nodeName('n3') });
  assert.deepEqual(
    cluster.takeLog().filter(line => line.includes('outcome')),
    [],
  );
});

test('a reboot that an administrator requests is not merged into a pending off, and no off into a reboot', () => {
  const cluster = new FencerCluster({ nodes: ['n1'] });
  cluster.requestFencing('n1', 'n3', { action: 'off' });
  cluster.sendRequest('n1', { operation: 'fence', target: nodeName('n3'), action: 'reboot' });
  cluster.sendRequest('n1', { operation: 'fence', target: nodeName('n3'), action: 'on' });
  assert.deepEqual(
    cluster.finishAllAgents(),
    ['off', 'reboot', 'on'].map(action => `n1 switch ${action} n3`),
  );
});

test('a late failure does not replace a success in the history', () => {
  const cluster = new FencerCluster();
  cluster.requestFencing('n1', 'n3');
  cluster.finishAgent(0);
  cluster.takeLog();
  const [entry] = cluster.states.get(nodeName('n1'))?.history ?? [];
  assert.ok(entry !== undefined);
  cluster.queue.push({ from: nodeName('n2'), message: { kind: 'result', entry: { ...entry, ok: false } } });
  cluster.settle();
  assert.deepEqual([cluster.takeLog(), cluster.states.get(nodeName('n1'))?.history], [[], [entry]]);
});
