/** Single steps of `heal`, on CIBs that a simulated cluster has written. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../test/support/clusters/healing-cluster.ts';
import { EMPTY_RECORD, MAX_EVENTS, mergeEvents } from '../core/events/record.ts';
import { heal } from '../core/healing/heal.ts';
import { withAttribute } from '../core/xml/element.ts';
import { hideSecretsAndDigests } from '../planning/base/secrets.ts';
import { applyChange } from '../planning/change.ts';

const WEB = 'primitive web ocf:heartbeat:nginx params passwd=secret op monitor interval=10s';

const waiting = new HealingCluster(
  `${WEB}\nprimitive mail ocf:heartbeat:nginx\nlocation home { web mail } 50: n1`,
);
waiting.bringDown('web');
const { cib } = waiting.status;
const [{ due }] = waiting.notes.retries;
const edit = update => applyChange(cib, { update }, due).cib;
const findRetry = (edited, now = due) => heal({ cib: edited, now }).notes.retries[0];

test('an attempt begins at the end of the pause, with probes on all nodes and no clearing', () => {
  assert.equal(heal({ cib, now: due - 1 }).deadline, due);
  assert.equal(findRetry(cib, due - 1).state, 'waiting');
  const { notes, clearings } = heal({ cib, now: due });
  assert.equal(notes.retries[0].state, 'probing');
  assert.deepEqual(
    notes.retries[0].places.map(({ node }) => node),
    ['n1', 'n2', 'n3'],
  );
  assert.deepEqual(clearings, []);
});

test('a clock that was set back a day does not prolong the pause', () => {
  const now = due - 86_400_000;
  assert.equal(findRetry(cib, now).due, now + 10_000);
});

for (const [hold, edited] of [
  ['no-quorum', withAttribute(cib, 'have-quorum', '0')],
  ['maintenance', edit('property maintenance-mode=true')],
  ['unmanaged', edit(`${WEB} meta is-managed=false`)],
  ['on-fail', edit(`${WEB} op start on-fail=block`)],
  ['failure-timeout', edit(`${WEB} meta failure-timeout=1h`)],
])
  test(`an attempt that is due is held for: ${hold}`, () => {
    assert.partialDeepStrictEqual(findRetry(edited), { state: 'held', hold: { kind: hold }, attempts: 0 });
  });

test('a node is passed over if the success of the attempt would stop another service there', () => {
  assert.deepEqual(waiting.locate('mail'), [findRetry(cib).scope.node]);
  assert.partialDeepStrictEqual(findRetry(edit('colocation apart -inf: mail web')), {
    state: 'waiting',
    refused: [{ node: 'n1' }],
    objection: { victimList: 'mail' },
  });
});

test('a rehearsal waits for the start of another service', () => {
  const { notes, deadline } = heal({ cib: edit('primitive new ocf:heartbeat:nginx'), now: due });
  assert.equal(notes.retries[0].state, 'waiting');
  assert.equal(deadline, due + 5000);
});

test('the brake holds in the CIB of the page, whose digests do not depend on a password', () => {
  const cluster = new HealingCluster(`${WEB}\nlocation only web rule -inf: #uname ne n1`);
  cluster.bringDown('web', { actions: ['start', 'stop'] });
  cluster.run(30_000);
  const { status } = cluster;
  const { notes, plan } = heal({ cib: hideSecretsAndDigests(status), now: status.now });
  assert.equal(notes.fenced.length, 2);
  assert.notEqual(notes.fenced[0].definition, cluster.notes.fenced[0].definition);
  assert.deepEqual(plan.graph.synapses, []);
});

test('a full record drops the results of earlier attempts before any other event', () => {
  const create = (order, fact) => ({ id: String(order), order, time: order, author: 'n1', ...fact });
  const old = create(0, { kind: 'left', node: 'n2' });
  const results = Array.from({ length: MAX_EVENTS }, (_, i) =>
    create(i + 1, { kind: 'result', outage: 'web 1', attempt: i }),
  );
  const { events } = mergeEvents(EMPTY_RECORD, [old, ...results]).record;
  assert.deepEqual(events.slice(0, 2), [old, results[1]]);
});
