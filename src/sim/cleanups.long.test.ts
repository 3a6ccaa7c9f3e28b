/** A cleanup or a refresh restarts nothing that is healthy, and the record announces no change for it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecordedCluster } from '../../test/support/clusters/recorded-cluster.ts';
import { describeEvent } from '../core/events/sentences.ts';

const DEPENDENTS = `primitive fs ocf:heartbeat:Filesystem op monitor interval=10s
clone fs-clone fs meta clone-max=2
primitive app ocf:heartbeat:Dummy op monitor interval=10s
colocation app-with-fs inf: app fs-clone
primitive report ocf:heartbeat:Dummy op monitor interval=10s
colocation report-with-mail inf: report mail
primitive backup ocf:heartbeat:Dummy op monitor interval=10s
colocation backup-apart -inf: backup web
`;

/** Returns the calls of agents that change a service, and the decisions in the record. */
function refresh(cluster, request, probeMs) {
  const { world } = cluster;
  const calls = [];
  const original = world.agentBehaviour;
  world.agentBehaviour = run => {
    const behaviour = original.call(world, run);
    if (run.action !== 'monitor' && run.action !== 'meta-data')
      calls.push(`${run.action} ${run.service} on ${run.node}`);
    const isProbe = run.action === 'monitor' && Number(run.parameters.CRM_meta_interval ?? 0) === 0;
    // The probes that find nothing end first.
    const isActive = world.truth.roleOn(run.service, run.node) !== undefined;
    return isProbe && isActive ? { ...behaviour, duration: probeMs } : behaviour;
  };
  const known = cluster.readEvents('node2').length;
  cluster.send({ kind: 'controller', operation: 'refresh', ...request }, 'crm_resource');
  cluster.run(2000 + 3 * probeMs);
  world.agentBehaviour = original;
  const decisions = cluster
    .readEvents('node2')
    .slice(known)
    .flatMap(event => (event.kind === 'decision' ? describeEvent(event) : []))
    // A fence device is no service: its probe finds nothing after a refresh, and it is registered again.
    .filter(text => !text.startsWith('will start pdu on'));
  return [...calls, ...decisions];
}

const REQUESTS = [
  ...['db-clone', 'site', 'fs-clone', 'mail'].map(resource => ({ resource })),
  { resource: 'db-clone', node: 'node1' },
  { node: 'node1' },
  {},
];

test('a refresh changes no service, with quick and with long probes', () => {
  const cluster = new RecordedCluster(DEPENDENTS);
  const changes = [100, 2500].flatMap(probeMs =>
    REQUESTS.flatMap(request =>
      refresh(cluster, request, probeMs).map(text => `${JSON.stringify(request)}, ${probeMs} ms: ${text}`),
    ),
  );
  assert.deepEqual(changes, []);
});

test('the cleanup of a recovered primary, and the refresh of an unmanaged one, leave its address alone', () => {
  const cluster = new RecordedCluster();
  cluster.kill('db', 'node1');
  cluster.run(30_000);
  assert.deepEqual(refresh(cluster, { resource: 'db', failuresOnly: true }, 100), []);
  cluster.change('clone db-clone db meta promotable=true clone-max=2 is-managed=false');
  cluster.run(2000);
  assert.deepEqual(refresh(cluster, { resource: 'db-clone' }, 100), []);
});

test('a recovery does not wait for the probe of another resource', () => {
  const cluster = new RecordedCluster(
    'primitive slow ocf:heartbeat:Dummy op monitor interval=0 timeout=100s\n',
  );
  cluster.misbehave('slow', 'monitor', 'node1', { duration: 90_000 });
  cluster.send({ kind: 'controller', operation: 'refresh', resource: 'slow', node: 'node1' }, 'crm_resource');
  cluster.change(
    'primitive slow ocf:heartbeat:Dummy op monitor interval=0 timeout=100s meta target-role=Stopped',
  );
  cluster.kill('ip');
  cluster.run(20_000);
  assert.equal(cluster.world.truth.activeOn('ip').size, 1);
});
