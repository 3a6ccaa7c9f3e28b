import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecordedCluster } from '../../../test/support/clusters/recorded-cluster.ts';
import { describeRecord } from './record.ts';
import { formatIncident, toJson } from './story-text.ts';

test('a hanging stop is one incident with the request as its only cause, and the primary is away until its promotion', () => {
  const cluster = new RecordedCluster();
  const from = cluster.node('node2').clock();
  cluster.misbehave('db', 'stop', 'node1', { hangShare: 1 });
  cluster.change('node 1: node1 attributes master-db=100 standby=on');
  cluster.run(90_000);
  const { incidents, lines } = describeRecord(cluster.readEvents('node3'), { from });
  const [incident, ...others] = JSON.parse(toJson(incidents));
  assert.deepEqual(incident.causes, ['root (crm on node2) set standby=on for node1']);
  assert.equal(incident.complete, true);
  assert.deepEqual(others, []);
  const { seconds, to } = incident.absences.find(({ resource }: { resource: string }) => resource === 'db');
  assert.equal(
    to,
    incident.actions.find(({ operation }: { operation: string }) => operation === 'promote').time,
  );
  assert.ok(seconds > 30 && seconds < 50);
  assert.match(
    incidents.map(formatIncident).join(''),
    /what .*decided .*will fence node1: the stop of db on node1 has failed.*done .*was fenced.*away .*db: \d\d\.\d s, until/s,
  );
  assert.ok(lines.some(({ subjects, text }) => subjects.includes('db') && text.includes('still running')));
});
