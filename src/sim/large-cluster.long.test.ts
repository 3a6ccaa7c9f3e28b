/** Whole clusters whose nodes get more orders than they may run at the same time. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { element, walk } from '../core/xml/element.ts';
import { LargeCluster } from './large-cluster.ts';
import { readCib } from './steered-cluster.ts';
import { Checker } from './world/checker.ts';

/** Records the runs of the resources' agents, and the most that ran at the same time. */
function createCluster(properties = {}) {
  const cluster = new LargeCluster({ nodes: 3, properties });
  const { world } = cluster;
  const running = new Set();
  const peaks = { node: 0, cluster: 0 };
  const starts = [];
  const watcher = new Checker();
  watcher.actionStarted = run => {
    if (run.action === 'meta-data' || !run.service.startsWith('r')) return;
    running.add(run);
    peaks.cluster = Math.max(peaks.cluster, running.size);
    peaks.node = Math.max(peaks.node, [...running].filter(({ node }) => node === run.node).length);
    if (run.action !== 'start') return;
    const others = [...world.truth.activeOn(run.service).keys()].filter(node => node !== run.node);
    assert.deepEqual(others, [], `${run.service} starts twice`);
    starts.push({ node: run.node, service: run.service, time: world.now });
  };
  watcher.actionEnded = run => void running.delete(run);
  world.addChecker(watcher);
  const worker = world.nodes.find(node => node !== cluster.dc);
  const controllerOf = node => node.supervisor.process.state.controller;
  return {
    ...{ cluster, world, peaks, starts, worker, watcher, controllerOf },
    startsSince: time => starts.filter(start => start.time > time),
    countPending: () =>
      [...walk(readCib(cluster.dc))].filter(({ attributes }) => attributes.join(' ').includes('op-status -1'))
        .length,
    /** Returns when the worker has starts in its queue, and others that are recorded and wait for a free slot. */
    beginStart() {
      cluster.addResources(120);
      const isBusy = () =>
        controllerOf(worker).local.waitingOrders.filter(order => order.record?.isConfirmed).length > 3;
      cluster.run(60_000, isBusy);
      assert.ok(isBusy() && controllerOf(worker).local.orderQueue.orders.length > 0);
    },
    setProperty(name, value) {
      const input = element('cluster_property_set', { id: 'cib-bootstrap-options' }, [
        element('nvpair', { id: name, name, value }),
      ]);
      assert.ok(
        cluster.request(cluster.dc, { kind: 'cib', operation: 'modify', section: 'crm_config', input }).ok,
      );
    },
  };
}

for (const count of [20, 100]) {
  test(`starting ${5 * count} resources takes at most twice the messages of ${count}`, () => {
    const [few, many] = [count, 5 * count].map(count => new LargeCluster({ nodes: 4 }).measureStart(count));
    assert.ok(many.actions > 4 * few.actions);
    assert.ok(many.messages <= 2 * few.messages, `${few.messages} and ${many.messages} messages`);
  });
}

test('a failover fences only the lost node, and a rejoin takes as many messages with few resources as with many', () => {
  const [few, many] = [20, 100].map(count => {
    const cluster = new LargeCluster({ nodes: 4 });
    cluster.measureStart(count);
    cluster.measureFailover();
    const work = cluster.measureRejoin();
    assert.equal(cluster.fenced.length, 1);
    assert.ok(work.actions >= count);
    return work.messages;
  });
  assert.ok(many <= 1.5 * few, `${few} and ${many} messages`);
});

test('a node runs as many queued actions at the same time as node-action-limit allows', () => {
  for (const limit of [1, 6]) {
    const { cluster, peaks, starts } = createCluster({ 'node-action-limit': limit });
    cluster.measureStart(45);
    assert.deepEqual([peaks.node, starts.length], [limit, 45]);
  }
});

test('a new DC gets the limits of all nodes', () => {
  const { cluster, peaks } = createCluster({ 'node-action-limit': 5 });
  const { dc } = cluster;
  dc.powerOff();
  cluster.runUntilIdle(() => cluster.fenced.length > 0);
  const { loads } = cluster.dc.supervisor.process.state.controller.dcState;
  assert.deepEqual(
    [...loads.values()].map(({ actionLimit }) => actionLimit),
    [5, 5],
  );
  cluster.measureStart(12);
  assert.equal(peaks.cluster, 10);
});

test('batch-limit counts the actions of all nodes, also if it is set during a start', () => {
  const { cluster, peaks, beginStart, setProperty } = createCluster();
  beginStart();
  setProperty('batch-limit', 2);
  cluster.run(2500);
  peaks.cluster = 0;
  cluster.runUntilIdle();
  assert.equal(peaks.cluster, 2);
});

test('no queued start begins after a change of the configuration, and none stays pending', () => {
  const { cluster, world, beginStart, setProperty, startsSince, countPending } = createCluster();
  beginStart();
  setProperty('maintenance-mode', true);
  const changedAt = world.now;
  cluster.runUntilIdle(() => true);
  assert.ok(world.now - changedAt < 3000, 'the transition ends with its running actions');
  assert.deepEqual(startsSince(changedAt + 10), []);
  assert.equal(countPending(), 0);
  setProperty('maintenance-mode', false);
  cluster.runUntilIdle();
});

test('the DC recalls the queued orders when an attribute aborts the transition', () => {
  const { cluster, world, worker, beginStart, startsSince, controllerOf } = createCluster();
  beginStart();
  const { name } = worker.member;
  cluster.request(cluster.dc, {
    kind: 'attribute',
    operation: 'update',
    name: 'standby',
    value: 'on',
    node: name,
  });
  cluster.run(1000, () => controllerOf(cluster.dc).dcState.transitionRequest !== undefined);
  const abortedAt = world.now;
  cluster.runUntilIdle();
  assert.deepEqual(
    startsSince(abortedAt + 20).filter(({ node }) => node === name),
    [],
  );
});

test('a node without quorum starts no queued order', () => {
  const { cluster, world, worker, beginStart, startsSince, controllerOf } = createCluster({
    'node-action-limit': 2,
  });
  beginStart();
  for (const node of world.nodes) if (node !== worker) node.powerOff();
  cluster.run(20_000, () => !controllerOf(worker).view.quorate);
  const lostAt = world.now;
  assert.deepEqual(controllerOf(worker).local.orderQueue.orders, []);
  cluster.run(30_000);
  assert.deepEqual(startsSince(lostAt + 10), []);
});

for (const [fault, inject] of Object.entries({
  'the loss of the DC': ({ cluster }) => cluster.dc.powerOff(),
  'a restart of the DC': ({ cluster }) => cluster.dc.endSupervisor(false),
  'a restart of pacemakerd': ({ worker }) => worker.endSupervisor(false),
  'a cleanup of all histories': ({ cluster, worker }) => {
    for (let i = 1; i <= 120; i += 1) {
      const message = { to: 'controller', body: { kind: 'lrm_delete', resource: `r${i}` } };
      cluster.dc.supervisor.layer.send(worker.member.name, message);
    }
  },
})) {
  test(`after ${fault} with queued orders, each resource is active once, without a timeout`, () => {
    const bench = createCluster();
    const { cluster, world, beginStart, countPending } = bench;
    beginStart();
    const time = world.now;
    inject(bench);
    cluster.runUntilIdle();
    assert.ok(world.now - time < 60_000, `${world.now - time} ms`);
    assert.deepEqual([countPending(), cluster.fenced.length], [0, Number(fault === 'the loss of the DC')]);
  });
}

test('a failure reaches the DC at once, however busy its node is', () => {
  const { cluster, world, worker, watcher, beginStart, controllerOf } = createCluster();
  beginStart();
  const behave = world.agentBehaviour.bind(world);
  world.agentBehaviour = run => ({
    ...behave(run),
    startFailureShare: Number(run.node === worker.member.name),
  });
  let failedAt: number | undefined;
  watcher.resultReported = (_node, { action, exitStatus }) => {
    if (action.operation === 'start' && exitStatus !== 0) failedAt ??= world.now;
  };
  cluster.run(20_000, () => controllerOf(cluster.dc).dcState.activeTransition.abortPriority > 0);
  assert.ok(world.now - failedAt < 30, `${world.now - failedAt} ms`);
});

test('orders that wait behind starts of minutes do not time out, and are not shown as pending', () => {
  const { cluster, world, starts, countPending } = createCluster({ 'node-action-limit': 1 });
  const input = element('op_defaults', {}, [
    element('meta_attributes', { id: 'times' }, [
      element('nvpair', { id: 'timeout', name: 'timeout', value: '250s' }),
    ]),
  ]);
  assert.ok(
    cluster.request(cluster.dc, {
      kind: 'cib',
      operation: 'modify',
      section: 'op_defaults',
      input,
      allowCreate: true,
    }).ok,
  );
  cluster.runUntilIdle();
  const behave = world.agentBehaviour.bind(world);
  world.agentBehaviour = run => ({ ...behave(run), start: 100_000 });
  let peak = 0;
  cluster.observers.add(() => (peak = Math.max(peak, world.now % 1000 < 10 ? countPending() : 0)));
  const problems = [];
  world.note = line => line.includes('no result from') && problems.push(line);
  cluster.measureStart(15);
  assert.equal(starts.length, 15);
  assert.deepEqual(problems, []);
  assert.equal(peak, 3);
});

test('a restarted pacemakerd writes only the histories that the CIB lacks', () => {
  const { cluster, worker, watcher, controllerOf } = createCluster();
  cluster.measureStart(30);
  worker.endSupervisor(false);
  const id = ['r1', 'r2', 'r3'].find(id => !cluster.world.truth.roleOn(id, worker.member.name));
  const xpath = `//node_state[@uname='${worker.member.name}']//lrm_resource[@id='${id}']`;
  const input = element('lrm_rsc_op', { id: `${id}_last_0`, 'call-id': 0 });
  assert.ok(cluster.request(cluster.dc, { kind: 'cib', operation: 'modify', xpath, input }).ok);
  const written = [];
  watcher.messageSent = (node, { body }) => {
    const inputs = (node === worker.member.name && body.writes) || [];
    for (const { name, attributes } of inputs.flatMap(({ request }) =>
      request.input ? [...walk(request.input)] : [],
    ))
      if (name === 'lrm_resource') written.push(attributes[1]);
  };
  cluster.runUntilIdle(
    () => worker.supervisor !== undefined && controllerOf(worker).join?.phase === 'joined',
  );
  assert.deepEqual(written, [id]);
});
