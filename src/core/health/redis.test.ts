import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { CibDraft } from '../injection/cib-draft.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { findRedisProblems, isStaleRedis } from './redis.ts';

const now = Date.UTC(2026, 0, 1);

function readStatus(agent, states = {}) {
  const text = `node 1: a\nnode 2: b\nproperty stonith-enabled=false\nprimitive cache-server ${agent}\nclone cache cache-server meta promotable=true notify=true`;
  const draft = new CibDraft(startOnPaper(text, now).cib);
  for (const [node, state] of Object.entries(states))
    draft.setTransientAttribute(node, 'cache-server-state', state);
  return readClusterStatus({ cib: draft.toCib(), now });
}

const describe = status => findRedisProblems(status).map(({ text, details = '' }) => `${text}. ${details}`);

test('only a Redis of the earlier recipe gets the advice to change its agent', () => {
  assert.match(
    describe(readStatus('ocf:heartbeat:redis wait_last_known_master=true'))[0],
    /"crm script run redis id=cache" changes the agent/,
  );
  assert.deepEqual(describe(readStatus('ocf:heartbeat:redis')), []);
});

for (const [state, advice] of [
  [
    'waiting: the latest keys are on a',
    /on b is not promoted: the latest keys are on a.*redis-takeover id=cache primary=b --plan/,
  ],
  ['conflict: its keys are no copy of this store', /on b follows no primary.*primary=b.*replace=/],
  ['hindered: the agent cannot log in', /cannot log in.*"crm script run redis id=cache" adds it/],
  ['primary: it has reached maxmemory', /on b: it has reached maxmemory/],
])
  test(`the state "${state}" is a problem with its remedy`, () => {
    const [problem, ...others] = describe(readStatus('ocf:pacemaker:Redis', { a: 'replica', b: state }));
    assert.match(problem, advice);
    assert.deepEqual(others, []);
  });

test('a load balancer sends no reads to a replica that is not listed', () => {
  const status = readStatus('ocf:pacemaker:Redis', { a: 'replica', b: 'unlisted: it waits' });
  assert.deepEqual([isStaleRedis(status, 'cache', 'a'), isStaleRedis(status, 'cache', 'b')], [false, true]);
});
