import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecordedCluster } from '../../../../test/support/clusters/recorded-cluster.ts';
import { Checker } from '../../../sim/world/checker.ts';
import { listAbsences } from '../../events/absences.ts';
import { listRecordedIncidents } from '../../events/incidents.ts';
import { describeEvent } from '../../events/sentences.ts';
import { formatPeerMessage, parsePeerMessage } from '../../messages/peer-codec.ts';

/** Runs the cluster, and returns the events that node2 has got since the function began. */
function record(cluster: RecordedCluster, cause: () => void, durationMs = 60_000) {
  const known = cluster.readEvents('node2').length;
  cause();
  cluster.run(durationMs);
  return cluster.readEvents('node2').slice(known);
}

test('after a power cut of the DC, the time away is that of the service, and the node gets the record when it returns', () => {
  const cluster = new RecordedCluster();
  const cutAt = cluster.node('node1').clock();
  const events = record(cluster, () => cluster.node('node1').powerOff());
  const absences = listAbsences(events);
  assert.deepEqual(
    absences.map(({ resource, end }) => `${resource} ${end?.kind === 'result' && end.operation}`).sort(),
    ['db promote', 'ip start', 'web start'],
  );
  for (const { from } of absences) assert.ok(Math.abs(from - cutAt) < 500);
  assert.ok(events.some(event => event.kind === 'joined' && event.node === 'node1'));
  for (const node of ['node1', 'node3'])
    assert.deepEqual(cluster.readEvents(node), cluster.readEvents('node2'));
});

test('results that the DC has not sent before its end are recorded by another node', () => {
  const cluster = new RecordedCluster();
  const dc = cluster.node(cluster.node('node2').supervisor?.process.state.controller.dc ?? '');
  const events = record(cluster, () => {
    cluster.change('location cli-prefer-mail mail inf: node2');
    cluster.run(10_000, () => dc.supervisor?.process.state.recorder.outbox?.events.at(-1)?.kind === 'result');
    dc.powerOff();
  });
  assert.equal(
    events.filter(event => event.kind === 'result' && event.resource === 'mail' && event.operation === 'stop')
      .length,
    1,
  );
});

test('the view of an isolated node adds no absence for the services of the others', () => {
  const cluster = new RecordedCluster();
  const events = record(cluster, () => {
    cluster.breakFencing();
    cluster.world.network.partition([0, 0, 1]);
    cluster.run(10_000);
    cluster.world.network.partition([0, 0, 0]);
  });
  assert.ok(events.some(event => event.kind === 'lost' && event.node === 'node1' && !event.hasQuorum));
  assert.deepEqual(new Set(listAbsences(events).map(({ resource }) => resource)), new Set(['mail', 'vm']));
});

test('the record outlasts a power failure of all nodes', () => {
  const cluster = new RecordedCluster();
  const before = cluster.readEvents('node2');
  for (const node of cluster.world.nodes) node.reset();
  cluster.run(60_000);
  assert.deepEqual(cluster.readEvents('node3').slice(0, before.length), before);
});

test('promotion scores alone are no incident', () => {
  const cluster = new RecordedCluster();
  const events = record(cluster, () => cluster.change('node 2: node2 attributes master-db=80'), 5000);
  assert.deepEqual(describeEvent(events[0] as never), ['the promotion score of db on node2 is 80']);
  assert.deepEqual(listRecordedIncidents(events), []);
});

test('a late promotion score belongs to the incident of its own resource only', () => {
  const cluster = new RecordedCluster();
  record(cluster, () => cluster.kill('db', 'node2'), 25_000);
  record(cluster, () => cluster.change('node 2: node2 attributes master-db=8'), 5000);
  record(cluster, () => cluster.change('node 3: node3 attributes master-other=8'), 1000);

  const { events } = listRecordedIncidents(cluster.readEvents('node2')).at(-1);
  const scores = events.filter(({ isScore }) => isScore).map(({ subjects }) => subjects.at(-1));
  assert.deepEqual(scores, ['db']);
});

test('a decision that the next transition drops is recorded as withdrawn', () => {
  const cluster = new RecordedCluster();
  const events = record(cluster, () => {
    cluster.change('location cli-prefer-db db-clone role=Promoted inf: node2');
    cluster.run(200);
    cluster.change('location cli-prefer-db db-clone role=Promoted inf: node1');
  });
  assert.ok(events.flatMap(event => describeEvent(event)).includes('will no longer demote db on node1'));
});

test('readers need the whole CIB, get no output of agents and no password, and cannot add a request', () => {
  const cluster = new RecordedCluster(`property enable-acl=true
role all read xpath:/cib
role part read ref:mail
acl_target reader all
acl_target guest part`);
  const events = record(cluster, () => {
    cluster.change(
      'primitive pdu stonith:fence_apc params ip=192.0.2.2 password=hunter3 options="user=a,password=hunter4"',
    );
    cluster.misbehave('mail', 'start', 'node3', { startFailureShare: 1 });
    cluster.kill('mail');
  });
  assert.match(JSON.stringify(events), /set password=\*{6}.*No space left/);
  assert.doesNotMatch(JSON.stringify(cluster.readEvents('node2')) + cluster.readLog('node2'), /hunter/);
  assert.deepEqual(
    cluster.readEvents('node2', 'reader'),
    cluster.readEvents('node2').filter(({ kind }) => kind !== 'output'),
  );
  const node = cluster.node('node2');
  const denied = { ok: false, refusal: 'denied', message: 'Permission denied' };
  assert.deepEqual(cluster.request(node, { kind: 'events', operation: 'query' }, 'guest'), denied);
  const request = { kind: 'events', operation: 'add-request', text: 'x', details: '', subjects: [] } as const;
  assert.deepEqual(cluster.request(node, request, 'reader'), denied);
});

test('the start of 100 resources shares its messages, and its probes no event', () => {
  const cluster = new RecordedCluster();
  const messages: Parameters<typeof formatPeerMessage>[0][] = [];
  cluster.world.addChecker(
    Object.assign(new Checker(), { messageSent: (_: string, message: never) => messages.push(message) }),
  );
  Object.assign(cluster.world.settings.agents, { start: 20 });
  const text = Array.from({ length: 100 }, (_, i) => `primitive r${i} ocf:pacemaker:Dummy`).join('\n');
  const events = record(cluster, () => cluster.change(text), 30_000);
  assert.equal(events.filter(({ kind }) => kind === 'result').length, 100);
  const own = messages.filter(({ to }) => to === 'recorder');
  assert.ok(own.length < 35, `${own.length} messages`);
  for (const message of own)
    assert.deepEqual(parsePeerMessage(formatPeerMessage(message)), { ok: true, message });
});
