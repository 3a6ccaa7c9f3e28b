import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fencing } from '../../../test/support/clusters/health-fixture.ts';
import { formatPrimitive, readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { describeFencing, findFailedUnfencings } from './fencing-attempts.ts';
import { createOverview } from './overview.ts';

for (const [title, events, isAdvised] of [
  ['after a failed fencing', [fencing('failed')], true],
  ['while the next attempt is pending', [fencing('pending'), fencing('failed')], true],
  ['after a later success', [fencing('success'), fencing('failed')], false],
  ['after a failure for another node', [fencing('failed', { target: 'n2' })], false],
  ['after a failed unfencing', [fencing('failed', { action: 'on' })], false],
] as const)
  test(`a confirmation by hand is ${isAdvised ? '' : 'not '}offered ${title}`, () =>
    assert.equal(describeFencing(events, 'n1').includes('--confirm=n1'), isAdvised));

test('a failed unfencing is reported for an online node, and a failed fencing is none', () => {
  const { nodes } = readStatedCluster({ nodes: { n1: 'online', n2: 'offline' } });
  const list = (...events) =>
    findFailedUnfencings({ nodes, options: { unfencing: true } }, { fencing: events }).map(
      ({ subject }) => subject,
    );
  assert.deepEqual(list(...['n1', 'n2'].map(target => fencing('failed', { target, action: 'on' }))), ['n1']);
  assert.deepEqual(list(fencing('failed')), []);
});

test('a lost node is not shown as offline, nor its service as running or stopped', () => {
  const { nodes, resources } = createOverview(
    readStatedCluster({
      options: { 'stonith-enabled': 'true' },
      nodes: { n1: 'online', n2: 'lost', n3: 'offline' },
      resources: formatPrimitive('db'),
      history: ['n2 db start'],
    }),
  );
  assert.deepEqual(
    nodes.map(({ state }) => state),
    ['online', 'lost', 'offline'],
  );
  assert.partialDeepStrictEqual(resources, [{ id: 'db', state: 'unknown', remark: 'on a lost node' }]);
});
