import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../../test/support/clusters/paper-cluster.ts';
import { DatabaseHosts, NOW } from '../../../../test/support/hosts/database-hosts.ts';
import { CibDraft } from '../../../core/injection/cib-draft.ts';
import { schedule } from '../../../core/scheduler/schedule.ts';
import { withAttribute } from '../../../core/xml/element.ts';
import { lookAhead } from '../outlook.ts';
import { planDrill, requireRecovery } from './drill.ts';

test('a drill fences a primary of PostgreSQL only if the recorded standby can take over', () => {
  const planWith = (standby: string) => {
    const draft = new CibDraft(new DatabaseHosts().cib);
    draft.setTransientAttribute(standby, 'master-postgresql-server', '1');
    const context = { durations: {}, detectionMs: undefined, keepsQuorum: () => true };
    return planDrill({ cib: draft.toCib(), now: NOW }, { kind: 'fence', node: 'a', mayStop: [] }, context);
  };
  assert.equal(planWith('b').refusals, undefined);
  assert.match(planWith('c').refusals.join(), /has no primary afterwards/);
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
