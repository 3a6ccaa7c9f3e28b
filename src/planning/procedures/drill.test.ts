import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DatabaseHosts, NOW } from '../../../test/support/hosts/database-hosts.ts';
import { CibDraft } from '../../core/injection/cib-draft.ts';
import { planDrill } from './drill.ts';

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
