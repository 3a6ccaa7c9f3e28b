/**
 * The complete log of one node, from the level notice on, for everyday incidents of a simulated cluster. The times are seconds
 * since the incident began. After a change of the texts, run this file with UPDATE_EXPECTED=1 and read the difference.
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { RecordedCluster } from '../../../test/support/clusters/recorded-cluster.ts';
import { listRecordedIncidents } from '../../core/events/incidents.ts';

const INCIDENTS: Record<string, (cluster: RecordedCluster) => void> = {
  'power-cut': cluster => cluster.node('node1').powerOff(),
  standby: cluster => cluster.change('node 1: node1 attributes master-db=100 standby=on'),
  'killed-service': cluster => cluster.kill('web'),
  'killed-primary': cluster => cluster.kill('db', 'node1'),
  'migration-threshold': cluster => {
    cluster.kill('mail');
    cluster.run(30_000);
    cluster.kill('mail');
  },
  'failed-start': cluster => {
    cluster.misbehave('mail', 'start', 'node3', { startFailureShare: 1 });
    cluster.kill('mail');
    cluster.run(30_000);
    cluster.send(
      { kind: 'controller', operation: 'refresh', resource: 'mail', failuresOnly: true } as never,
      'crm_resource',
    );
  },
  'hanging-stop': cluster => {
    cluster.misbehave('db', 'stop', 'node1', { hangShare: 1 });
    cluster.kill('db', 'node1');
  },
  switchover: cluster => cluster.change('location cli-prefer-db db-clone role=Promoted inf: node2'),
  'live-migration': cluster => cluster.change('location cli-prefer-vm vm inf: node2'),
  'lost-quorum': cluster => {
    for (const name of ['node1', 'node3']) cluster.node(name).powerOff();
    cluster.run(30_000);
    cluster.node('node3').powerOn();
  },
  shutdown: cluster => cluster.node('node3').supervisor?.handle({ kind: 'shut-down' }),
  'failed-fencing': cluster => {
    cluster.change('property stonith-max-attempts=2');
    cluster.breakFencing();
    cluster.node('node1').powerOff();
    cluster.run(22_000);
    cluster.send({ kind: 'fencer', operation: 'confirm', target: 'node1' } as never, 'stonith_admin');
  },
  'boot-without-quorum': cluster => {
    for (const node of cluster.world.nodes) node.powerOff();
    cluster.node('node2').powerOn();
    cluster.run(60_000);
    cluster.node('node1').powerOn();
  },
};

/** These consist of two causes with a pause between them. */
const WITH_SEQUEL = ['migration-threshold', 'failed-start', 'lost-quorum', 'boot-without-quorum'];

/** Times, repetitions and the sequence of parallel actions depend on random numbers, which each new message changes. */
function listLines(log: string) {
  const [first, ...others] = log
    .replace(/^ *[\d.]+ /gm, '')
    .replace(/[\d.]+ m?s\b/g, 'TIME')
    .split('\n');
  return [first, ...new Set(others.sort())];
}

for (const [name, cause] of Object.entries(INCIDENTS)) {
  test(`the log of an incident: ${name}`, () => {
    const cluster = new RecordedCluster();
    const known = cluster.readEvents('node2').length;
    cause(cluster);
    cluster.run(70_000);
    const log = cluster.readLog('node2');
    const path = new URL(`${name}.txt`, import.meta.url);
    if (process.env.UPDATE_EXPECTED) writeFileSync(path, log);
    assert.deepEqual(listLines(log), listLines(readFileSync(path, 'utf8')));
    assert.doesNotMatch(log, /transition \d|_(?:start|stop|monitor)_\d|[0-9a-f]{8}-|pe-input| round=/);
    const incidents = listRecordedIncidents(cluster.readEvents('node2').slice(known));
    if (!WITH_SEQUEL.includes(name)) assert.equal(incidents.length, 1);
  });
}
