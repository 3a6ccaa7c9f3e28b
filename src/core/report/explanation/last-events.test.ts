import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecordedCluster } from '../../../../test/support/clusters/recorded-cluster.ts';
import { readCib } from '../../../sim/steered-cluster.ts';
import { explain } from '../../scheduler/explain/explain.ts';
import { schedule } from '../../scheduler/schedule.ts';
import { formatLastEvents, listInvolvedIds } from './last-events.ts';

test('a service that is down gets the last change among its causes, and the last message of their agents', () => {
  const cluster = new RecordedCluster();
  cluster.change('location site-nowhere site -inf: node2');
  cluster.change('location mail-home mail 60: node3');
  cluster.change('primitive ip ocf:heartbeat:IPaddr2 params ip=192.0.2.1000 meta target-role=Stopped');
  cluster.change('location vm-home vm 60: node3');
  cluster.run(10_000);
  const node = cluster.node('node2');
  const plan = schedule({ cib: readCib(node), now: node.clock() });
  const output = { kind: 'output', time: node.clock(), resource: 'ip', operation: 'start', node: 'node1' };
  const events = [...cluster.readEvents('node2'), { ...output, lines: ['first', 'no such address'] }];
  const format = resource =>
    formatLastEvents(
      events,
      listInvolvedIds(plan.status, explain(plan, { about: 'resource', resource })),
      plan.status,
    );
  const [message, change] = format('web');
  assert.match(message, /^Last message of an agent, .*: start of ip on node1 printed: no such address$/);
  assert.match(change, /^Last change, .*: root \(crm on node2\) .*192\.0\.2\.1000/);
  assert.deepEqual(format('mail'), []);
});

test('a change is not named if the service has run since', () => {
  const cluster = new RecordedCluster();
  cluster.change('location mail-only mail rule -inf: #uname ne node3');
  cluster.run(120_000);
  cluster.misbehave('mail', 'start', 'node3', { startFailureShare: 1 });
  cluster.kill('mail');
  cluster.run(20_000);
  assert.deepEqual(cluster.locate('mail'), []);
  const lines = formatLastEvents(cluster.readEvents('node2'), new Set(['mail', 'mail-only']), {
    timeZone: () => 0,
  });
  assert.deepEqual(
    lines.map(line => line.split(',')[0]),
    ['Last message of an agent'],
  );
});
