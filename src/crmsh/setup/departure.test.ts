import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createDatabase } from '../../../test/support/clusters/paper-database.ts';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { admitDeparture } from './departure.ts';

async function remove(node, options = {}) {
  const input = createDatabase({ slots: [{ name: 'feed' }] });
  const request = async ({ operation }) =>
    operation === 'query' ? { ok: true, output: input.cib } : { ok: false, refusal: 'denied', message: 'no' };
  const { session, takeErrors } = createTestSession(async () => ({ status: 255, output: '', errors: '' }), {
    connect: async () => ({ request, close: () => undefined }),
  });
  Object.assign(session.options, { yes: true, ...options });

  return { isAdmitted: await admitDeparture(session, readClusterStatus(input), node), errors: takeErrors() };
}

test('the removal of the primary is refused for a logical slot, unless --may-lose names it', async () => {
  const { isAdmitted, errors } = await remove('n1');
  assert.equal(isAdmitted, false);
  assert.match(errors, /the logical slot feed of shop would stay behind on n1/);

  assert.equal((await remove('n1', { mayLose: ['feed'] })).isAdmitted, true);
});

test('the removal of a standby has no finding', async () =>
  assert.deepEqual(await remove('n3'), { isAdmitted: true, errors: '' }));
