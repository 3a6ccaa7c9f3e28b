/** The record has only the decisions that the cluster carries out, and each effect with its own cause. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecordedCluster } from '../../../../test/support/clusters/recorded-cluster.ts';
import { RemoteCluster } from '../../../../test/support/clusters/remote-cluster.ts';
import { Checker } from '../../../sim/world/checker.ts';
import { listDurations } from '../../events/durations.ts';
import { listRecordedIncidents } from '../../events/incidents.ts';
import { describeEvent } from '../../events/sentences.ts';

const setAttribute = (cluster, node, name, value) =>
  cluster.send({ kind: 'attribute', operation: 'update', node, name, value }, 'attrd_updater');

const listDecisions = events =>
  events.flatMap(event => (event.kind === 'decision' ? describeEvent(event) : []));

test('a switchover announces no start of the instance that is being demoted, and records its slow notifications', () => {
  const cluster = new RecordedCluster();
  cluster.change('clone db-clone db meta promotable=true clone-max=2 notify=true');
  cluster.run(5000);
  const known = cluster.readEvents('node2').length;
  cluster.misbehave('db', 'demote', 'node1', { duration: 6000 });
  cluster.change('location cli-prefer-db db-clone role=Promoted inf: node2');
  cluster.run(3000);
  setAttribute(cluster, 'node1', 'master-db', '5');
  cluster.run(2000);
  cluster.misbehave('db', 'notify', 'node2', { duration: 4000 });
  cluster.run(20_000);
  const events = cluster.readEvents('node2').slice(known);
  assert.deepEqual(
    listDecisions(events).map(text => text.replace(/:.*/, '')),
    ['will demote db on node1', 'will promote db on node2', 'will move ip, web from node1 to node2'],
  );
  assert.equal(Math.round(listDurations(events)['db post-demote'] / 1000), 4);
});

test('a move because of an attribute or a promotion score is no effect of an earlier change', () => {
  const cluster = new RecordedCluster('location connected mail rule -inf: defined pingd and pingd lt 1\n');
  for (const [id, node, name, value, decision] of [
    ['first', 'node3', 'pingd', '0', /will move mail/],
    ['second', 'node1', 'master-db', '-INFINITY', /will promote db/],
  ]) {
    cluster.change(`primitive ${id} ocf:heartbeat:Dummy`);
    cluster.run(15_000);
    setAttribute(cluster, node, name, value);
    cluster.run(15_000);
    const [change, move] = listRecordedIncidents(cluster.readEvents('node2')).slice(-2);
    assert.match(listDecisions(change.events).join('\n'), new RegExp(`^will start ${id} on .*$`));
    assert.match(listDecisions(move.events).join('\n'), decision);
  }
});

test('the shutdown of a remote node is the reason for the stop of its connection and its services', () => {
  const cluster = new RemoteCluster();
  const lines = new Set();
  const log = new Checker();
  log.logged = (_node, { text }) => /^will (?:stop|move)/.test(text) && lines.add(text);
  cluster.world.addChecker(log);
  cluster.submit({ kind: 'attribute', operation: 'update', node: 'r1', name: 'shutdown', value: '1' });
  cluster.record(5000);
  assert.ok([...lines].some(line => line.startsWith('will stop r1 ')));
  for (const line of lines) assert.match(line, /: r1 is shutting down(?:;|$)/);
  assert.doesNotMatch([...lines].join('\n'), /fail/);
});
