/** The statements about services that the cluster may not start or stop. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecordedCluster } from '../../test/support/clusters/recorded-cluster.ts';
import { listAbsences } from '../core/events/absences.ts';
import { judgeServices } from '../core/health/service-states.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { readCib } from './steered-cluster.ts';

function enterMaintenance(): RecordedCluster {
  const cluster = new RecordedCluster();
  cluster.change('property maintenance-mode=true');
  cluster.run(5000);
  return cluster;
}

/** Collects the states that any node gives the service from now on. */
function watchStates(cluster: RecordedCluster, id: string): Set<string> {
  const [states, seen] = [new Set<string>(), new WeakSet()];
  cluster.observers.add(() => {
    for (const node of cluster.world.nodes) {
      const cib = readCib(node);
      if (cib === undefined || seen.has(cib)) continue;
      seen.add(cib);
      const status = readClusterStatus({ cib, now: node.clock() });
      states.add(judgeServices(status).get(id).state);
    }
  });
  return states;
}

test('a requested stop leaves a service in maintenance running', () => {
  const cluster = enterMaintenance();
  const states = watchStates(cluster, 'site');
  cluster.change('group site ip web meta target-role=Stopped');
  cluster.run(5000);
  assert.deepEqual([...states], ['running']);
});

test('the primary of a DC that reboots at once in maintenance is away since that loss', () => {
  const cluster = enterMaintenance();
  cluster.node('node1').powerOff();
  cluster.run(1000);
  cluster.node('node1').powerOn();
  cluster.run(20_000);
  const absence = listAbsences(cluster.readEvents('node2')).find(({ resource }) => resource === 'db');
  assert.equal(absence?.cause.kind, 'lost');
});

for (const [name, id] of [
  ['node3', 'mail'],
  ['node1', 'db-clone'],
  ['node1', 'site'],
])
  test(`${id} is never down while the cluster software of ${name} restarts in maintenance`, () => {
    const cluster = enterMaintenance();
    const states = watchStates(cluster, id);
    const node = cluster.node(name);
    node.supervisor.handle({ kind: 'shut-down' });
    cluster.run(3000);
    node.restartCorosync('stopped', 5000);
    cluster.run(6000);
    node.startSupervisor();
    cluster.run(20_000);
    assert.ok(states.has('unknown') && !states.has('down'), [...states].join());
  });

test('a service is never down while pacemakerd restarts on all nodes', () => {
  const cluster = new RecordedCluster();
  const states = watchStates(cluster, 'mail');
  for (const node of cluster.world.nodes) node.endSupervisor(false);
  cluster.run(20_000);
  assert.ok(states.has('unknown') && !states.has('down'), [...states].join());
});

test('a service is never down while the cluster software restarts on all nodes in maintenance', () => {
  const cluster = enterMaintenance();
  const states = watchStates(cluster, 'mail');
  for (const node of cluster.world.nodes) node.supervisor.handle({ kind: 'shut-down' });
  cluster.run(10_000);
  for (const node of cluster.world.nodes) node.restartCorosync('stopped', 5000);
  cluster.run(6000);
  for (const node of cluster.world.nodes) node.startSupervisor();
  cluster.run(40_000);
  assert.ok(states.has('unknown') && !states.has('down'), [...states].join());
});

test('a stop of the whole cluster is no planned work after the exit of its first node', () => {
  const cluster = new RecordedCluster();
  const states = watchStates(cluster, 'mail');
  for (const node of cluster.world.nodes) node.supervisor.handle({ kind: 'shut-down' });
  cluster.run(10_000);
  assert.deepEqual([...states], ['running', 'down']);
});
