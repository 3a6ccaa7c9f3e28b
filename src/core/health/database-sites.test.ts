import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startWithDc } from '../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../base/time.ts';
import { rehearseLosses } from '../healing/node-losses.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { findDatabaseProblems } from './database-problems.ts';

const now = instant(Date.UTC(2026, 0, 1));

/** n1 is the primary. */
function startSites({ standby = 'n3', parameter = 'params site_attribute=room', roomOfN3 = 'room=b' } = {}) {
  const text = `node 1: n1 attributes master-db=1000 room=a\nnode 2: n2 attributes master-db=10 room=a
node 3: n3 attributes master-db=10 ${roomOfN3}\nnode 4: n4 attributes master-db=10 room=b
primitive power stonith:fence_xvm\nprimitive db ocf:pacemaker:PostgreSQL ${parameter}\nclone shop db meta promotable=true
property no-quorum-policy=ignore db_REPL_INFO="system=7 generation=2 primary=n1 standby=${standby}"\n`;
  return { cib: startWithDc(text, now), now };
}

for (const [title, situation, expected] of [
  ['at another site', {}, /^$/],
  [
    'at the site of the primary',
    { standby: 'n2' },
    /^shop has no synchronous standby at another site: After the loss of n1 and n2/,
  ],
  ['at an unknown site', { roomOfN3: '' }, /"crm node attribute n3 set room SITE"/],
  ['at the site of the primary, without the parameter', { standby: 'n2', parameter: '' }, /^$/],
] as const)
  test(`the health of a database with a synchronous standby ${title}`, () => {
    const problems = findDatabaseProblems(readClusterStatus(startSites(situation)));
    assert.match(problems.map(({ text, details }) => `${text}: ${details}`).join(), expected);
  });

const sweepSites = (situation: Parameters<typeof startSites>[0]): readonly string[] =>
  rehearseLosses(startSites(situation), 'node-and-site').flatMap(({ site, loss }) =>
    site === undefined ? [] : `${site} ${loss.nodes}: ${loss.primaries ?? 'all run'}`,
  );

test('the loss of the site of the primary leaves a primary only with a synchronous standby at another site', () => {
  assert.deepEqual(sweepSites({}), ['room=a n1,n2: all run', 'room=b n3,n4: all run']);
  assert.deepEqual(sweepSites({ standby: 'n2' }), ['room=a n1,n2: shop', 'room=b n3,n4: all run']);
});

test('without the parameter, a sweep loses no site', () => {
  assert.deepEqual(sweepSites({ parameter: '' }), []);
});
