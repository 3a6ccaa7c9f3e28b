/** `--why`, the health and the story name the cause of an outage. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../../../test/support/clusters/healing-cluster.ts';
import { explainSubject } from '../../../../test/support/clusters/scheduler-scenario.ts';
import { listRecordedIncidents } from '../../events/incidents.ts';
import { describeIncident } from '../../events/story.ts';
import { createOverview } from '../../health/overview.ts';
import { type Cause, listCauses, listDownServices } from '../../health/summary.ts';
import { explain } from '../../scheduler/explain/explain.ts';
import { type Schedule, schedule } from '../../scheduler/schedule.ts';
import { formatXml } from '../../xml/format.ts';
import { readFencingHistory } from '../status/fencing-history.ts';
import { formatLastEvents, listAwaitedNodes } from './last-events.ts';

const WEB = 'primitive web nginx op monitor interval=10s\nlocation home web 50: n3';

const computePlan = ({ status: { cib, now } }: HealingCluster): Schedule => schedule({ cib, now });

function readCauses(cluster: HealingCluster): readonly Cause[] {
  const { output } = cluster.request(cluster.dc, { kind: 'fencer', operation: 'history' });
  return listCauses(createOverview(cluster.status, readFencingHistory(output)));
}

function readLastAttempts(cluster: HealingCluster): string {
  const nodes = listAwaitedNodes(explain(computePlan(cluster), { about: 'resource', resource: 'web' }));
  return formatLastEvents(cluster.readEvents('n1'), new Set(), cluster.status, nodes).join('\n');
}

test('units that fail alike are one cause, unless each lacks a file of its own', () => {
  const cluster = new HealingCluster(`${WEB}\nprimitive shop nginx op monitor interval=10s`);
  for (const id of ['web', 'shop']) cluster.bringDown(id);
  cluster.run(15_000);
  const count = describe => {
    const failures = cluster.status.failures.map((failure, i) => ({
      ...failure,
      record: Object.create(failure.record, { exitReason: { value: describe(failure.resource, i) } }),
    }));
    const overview = createOverview({ ...cluster.status, failures });
    return listCauses(overview).filter(({ kind }) => kind === 'failed-operation').length;
  };
  assert.equal(
    count((id, i) => `${id}.service has failed: [ALERT]    (${4000 + i}) : no space`),
    1,
  );
  assert.equal(
    count(id => `${id}.service has failed: /etc/${id}.conf is missing`),
    2,
  );
});

test('the last error line stands in for an exit reason, and is one cause on all nodes', () => {
  const cluster = new HealingCluster(WEB);
  cluster.printErrors((_, node) => `reading\nweb[${node.at(-1)}]: no disk on ${node}\n`);
  cluster.bringDown('web');
  assert.match(explainSubject(computePlan(cluster), 'web'), /the last failure: web\[1\]: no disk on n1/);
  const failures = readCauses(cluster).filter(({ kind }) => kind === 'failed-operation');
  assert.equal(failures.length, 1);
  assert.match(failures[0].details, /^The start returned 'error' \(web\[\d\]: no disk on n\d\)\.$/);
  const story = describeIncident(listRecordedIncidents(cluster.readEvents('n1')).at(-1));
  assert.match(story.causes.join('\n'), /monitor of web on n3 failed: .*: web\[3\]: no disk on n3/);
  assert.doesNotMatch(story.decisions.join(), /no disk/);
  assert.doesNotMatch(formatXml(cluster.status.cib), /exit-reason="[^"]/);
});

test('a later failure does not inherit the error line', () => {
  const cluster = new HealingCluster(WEB);
  let line = 'no process';
  cluster.printErrors(() => line);
  cluster.kill('web');
  cluster.run(15_000);
  assert.equal(cluster.status.failures[0].record.errorLine, 'no process');
  line = '';
  cluster.kill('web');
  cluster.run(15_000);
  assert.doesNotMatch(formatXml(cluster.status.cib), /no process/);
});

test('an unfencing that keeps failing is the first cause, until it succeeds', () => {
  const cluster = new HealingCluster('');
  const { world } = cluster;
  let failureShare = 1;
  world.fencingBehaviour = ({ action }) => ({
    ...world.settings.fencing,
    failureShare: action === 'on' ? failureShare : 0,
  });
  cluster.printErrors(resource => (resource === 'web' ? '' : 'cannot register the key'));
  cluster.change(
    `primitive power stonith:fence_sim params pcmk_host_list="n1 n2 n3" meta provides=unfencing\n${WEB}`,
  );
  cluster.run(20_000);
  assert.match(
    explainSubject(computePlan(cluster), 'web'),
    /^web is not running yet and cannot be started on n3 until .* unfenced .*the unfencing of n3 has not succeeded/,
  );
  assert.match(
    readLastAttempts(cluster),
    /^Last attempt, .*: unfencing of n\d failed: .*cannot register the key/,
  );
  const [{ kind, details }] = readCauses(cluster);
  assert.equal(kind, 'unfencing-failed');
  assert.match(details, /cannot register the key/);
  failureShare = 0;
  cluster.run(200_000);
  assert.deepEqual(cluster.locate('web'), ['n3']);
  assert.ok(readCauses(cluster).every(cause => cause.kind !== kind));
});

test('a failed fencing has its reason and the command for another attempt, also during the next one', () => {
  const cluster = new HealingCluster(WEB);
  cluster.printErrors(() => 'no route to the board');
  cluster.breakFencing();
  cluster.destroy('n3');
  cluster.run(20_000);
  assert.match(explainSubject(computePlan(cluster), 'web'), /"crm node fence n3" makes another/);
  assert.match(readLastAttempts(cluster), /: fencing of n3 failed: .*no route to the board/);
  for (let i = 0; i < 5; i += 1) {
    const [{ details, commands, corrections }] = readCauses(cluster);
    assert.match(details, /The last attempt failed: .*no route to the board/);
    assert.deepEqual(commands, ['crm node fence n3']);
    assert.deepEqual(corrections, [{ kind: 'step', step: { verb: 'fence', subject: 'n3' } }]);
    cluster.run(700);
  }
});

test('a service stays down during an attempt to start it', () => {
  const cluster = new HealingCluster(WEB);
  cluster.bringDown('web', { duration: 5000 });
  cluster.run(60_000, () => cluster.status.resourceById.get('web').pendingAction === 'start');
  const overview = createOverview(cluster.status);
  assert.equal(overview.resources.find(({ id }) => id === 'web').state, 'busy');
  assert.deepEqual(
    listDownServices(overview).map(({ id }) => id),
    ['web'],
  );
});

test('an offline node does not hide the ban that keeps the first member of a group stopped', () => {
  const cluster = new HealingCluster(
    'primitive ip Dummy\nprimitive web Dummy\ngroup site ip web\nlocation ban2 site -inf: n2\nlocation ban3 site -inf: n3',
  );
  cluster.destroy('n1');
  cluster.run(60_000);
  assert.match(explainSubject(computePlan(cluster), 'web'), /ip will not run, because.*ban2/s);
});
