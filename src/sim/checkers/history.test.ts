import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterEvent } from '../../core/events/event.ts';
import { LOST_MIGRATION_REASON } from '../../core/operation-history/migration.ts';
import { createCib } from '../../playground/example.ts';
import { SteeredCluster } from '../steered-cluster.ts';
import { HistoryChecker } from './history.ts';

test('the checker accepts a true record, and finds a false result and a missing return', () => {
  const cluster = new SteeredCluster(
    1,
    createCib('node 1: n1\nprimitive web Dummy op monitor interval=20\nproperty stonith-enabled=false'),
  );
  const { world } = cluster;
  const checker = new HistoryChecker(world, new Map());
  world.addChecker(checker);
  cluster.run(30_000);
  world.truth.set('web', world.node(0).member.name, undefined);
  checker.serviceChanged('web');
  cluster.run(40_000);
  assert.deepEqual(checker.findProblems(), []);
  const record = world.node(0).supervisor?.process.state.recorder.record;
  const events = record?.events ?? [];
  const falsify = (change: (event: ClusterEvent) => object): string => {
    Object.assign(record ?? {}, {
      events: events.map(event => (event.kind === 'result' ? { ...event, ...change(event) } : event)),
    });
    return checker.findProblems().join();
  };
  assert.match(
    falsify(() => ({ exitStatus: 3 })),
    /this has not happened/,
  );
  assert.match(
    falsify(() => ({ operation: 'migrate_to', exitReason: LOST_MIGRATION_REASON })),
    /this has not happened/,
  );
  assert.match(
    falsify(() => ({ isAvailable: false })),
    /but is available/,
  );
});

test('the checker finds the absence of a service that has never ended', () => {
  const cluster = new SteeredCluster(
    1,
    createCib('node 1: n1\nprimitive web Dummy op monitor interval=20\nproperty stonith-enabled=false'),
  );
  const checker = new HistoryChecker(cluster.world, new Map());
  cluster.world.addChecker(checker);
  cluster.run(30_000);
  // The checker is shown a service that continues.
  checker.serviceChanged = () => {};
  cluster.world.truth.set('web', cluster.world.node(0).member.name, undefined);
  cluster.run(40_000);
  assert.deepEqual(checker.findProblems(), []);
  const record = cluster.world.node(0).supervisor?.process.state.recorder.record;
  Object.assign(record, { events: record.events.filter(event => event.outcome !== 'failed') });
  assert.match(checker.findProblems().join(), /web is recorded as away \(web stopped .* but was available/);
});
