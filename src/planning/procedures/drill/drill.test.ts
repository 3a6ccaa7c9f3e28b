import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load, startOnPaper } from '../../../../test/support/clusters/paper-cluster.ts';
import { createDatabase } from '../../../../test/support/clusters/paper-database.ts';
import { NOW } from '../../../../test/support/hosts/database-hosts.ts';
import { PRODUCTS } from '../../../core/replication/products.ts';
import { schedule } from '../../../core/scheduler/schedule.ts';
import { withAttribute } from '../../../core/xml/element.ts';
import { lookAhead } from '../outlook.ts';
import { planDrill, requireRecovery } from './drill.ts';

const CONTEXT = { durations: {}, detectionMs: undefined, keepsQuorum: () => true };

for (const product of PRODUCTS)
  test(`a drill fences a primary of ${product} only if the recorded standby can take over`, () => {
    const planWithout = (standby: string) => {
      const input = createDatabase({ product, attributes: { [standby]: { 'master-db': '-INFINITY' } } });
      return planDrill(input, { kind: 'fence', node: 'n1', mayStop: [] }, CONTEXT);
    };
    assert.equal(planWithout('n3').refusals, undefined);
    assert.match(planWithout('n2').refusals.join(), /has no primary afterwards/);
  });

for (const [product, text, promoted] of [
  ['PostgreSQL', '', 'n2'],
  ['MariaDB', '', 'n2'],
  ['PostgreSQL', 'location home shop role=Promoted 500: n1', 'n1'],
  ['MariaDB', 'location home shop role=Promoted 500: n1', 'n2'],
] as const)
  test(`the drill expects ${promoted} to follow a crashed primary of ${product}${text && ' that a constraint prefers'}`, () => {
    const { cib, now } = createDatabase({ product });
    const { plan } = planDrill(
      { cib: load(cib, text), now },
      { kind: 'service', subject: 'db', mayStop: [] },
      CONTEXT,
    );
    assert.equal(plan.actions.find(({ operation }) => operation === 'promote').node, promoted);
  });

test('the drill of a service fails on a resource that it needs, but not on another one', () => {
  const { cib } = startOnPaper(
    `node 1: a
node 2: b
property stonith-enabled=false
primitive web ocf:pacemaker:Dummy op monitor interval=10s
primitive disk ocf:pacemaker:Dummy
primitive mail ocf:pacemaker:Dummy
order web-after-disk Mandatory: disk web`,
    0,
  );
  const { status } = lookAhead({ cib, now: NOW }, withAttribute(cib, 'dc-uuid', '1'));
  const input = { cib: status.cib, now: NOW };
  const context = { durations: {}, detectionMs: undefined, keepsQuorum: () => true };
  const drill = planDrill(input, { kind: 'service', subject: 'web', mayStop: [] }, context);
  assert.equal(drill.refusals, undefined);
  const failure = { kind: 'result', node: drill.node, outcome: 'failed' };
  const decideAfterFailedStart = (resource: string) =>
    requireRecovery(schedule(input), drill, [
      { ...failure, resource: 'web', operation: 'monitor' },
      { ...failure, resource, operation: 'start' },
    ]);
  assert.equal(decideAfterFailedStart('mail'), undefined);
  assert.equal(decideAfterFailedStart('disk')?.kind, 'stop');
});
