import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createCluster, OPTIONS } from '../../../test/support/hosts/checked-spare.ts';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { refusal } from '../../core/ipc/exchange.ts';
import { element, withAttribute } from '../../core/xml/element.ts';
import { checkLocalNode } from './node-checks.ts';

/** The daemon refuses the request number `first`, and all others within `milliseconds`. */
async function checkDuringGap(context, first, milliseconds, io = {}) {
  const { hosts, status } = createCluster(context, '', '');
  const cib = withAttribute(status.cib, 'dc-uuid', '1');
  let [now, end, requests, writes] = [0, 0, 0, 0];
  const request = async ({ kind, operation }) => {
    if (requests++ === first) end = now + milliseconds;
    if (now < end) return refusal('not-connected', 'no cluster node is connected');
    if (operation === 'modify') writes += 1;
    return { ok: true, output: kind === 'cib' ? cib : element('node', { node: 'node1' }) };
  };
  const { session, takeErrors } = createTestSession(hosts.runCommand, {
    clock: { sleep: async duration => (now += duration) },
    connect: async () => ({ request, close: () => {} }),
    ...io,
  });
  return { ok: await checkLocalNode(session), errors: takeErrors(), writes, waited: now };
}

for (const [i, step] of ['first query', 'query of its name', 'last query', 'write'].entries())
  test(`the check of a remote node outlasts a lost connection at its ${step}`, OPTIONS, async context => {
    const { waited, ...outcome } = await checkDuringGap(context, i, 30_000);
    assert.deepEqual(outcome, { ok: true, errors: '', writes: 1 });
    assert.ok(waited >= 30_000);
  });

test('the check of a remote node fails after a minute without a connection', OPTIONS, async context =>
  assert.deepEqual(await checkDuringGap(context, 0, Infinity), {
    ok: false,
    errors: 'ERROR: no cluster node is connected\n',
    writes: 0,
    waited: 60_000,
  }),
);

test('the check of a host without a daemon fails at once', OPTIONS, async context => {
  const connect = () => Promise.reject(new Error('no cluster runs'));
  assert.deepEqual(await checkDuringGap(context, 0, 0, { connect }), {
    ok: false,
    errors: 'ERROR: no cluster runs\n',
    writes: 0,
    waited: 0,
  });
});
