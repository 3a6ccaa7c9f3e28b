/** The warnings against settings with which a service runs twice, and the facts on which a drill or a fencing relies. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { formatPrimitive, readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { instant } from '../base/time.ts';
import { CibDraft } from '../injection/cib-draft.ts';
import { QUORUM_RULES } from '../model/quorum-rules.ts';
import { schedule } from '../scheduler/schedule.ts';
import { describeFencing, findFailedUnfencings } from './fencing-attempts.ts';
import { createOverview } from './overview.ts';
import { countVotesWithout } from './quorum.ts';
import { listMissingMonitors, listUnsafeSettings } from './settings.ts';
import { judgeTicket } from './tickets.ts';
import { listUnfenceableNodes } from './unfenceable-nodes.ts';

const start = (text: string) =>
  startOnPaper(
    `node 1: a\nprimitive power stonith:fence_x params pcmk_host_list=b\n${text}`,
    instant(Date.UTC(2026, 0, 1)),
  );
const DB = 'primitive db ocf:pacemaker:Stateful';

for (const [text, objects] of [
  [`${DB} op demote on-fail=ignore`, ['db']],
  [`${DB} op stop on-fail=block op monitor interval=5s on-fail=ignore`, []],
  [`${DB} meta requires=nothing`, ['db']],
  [`${DB} meta requires=quorum\nclone dbs db meta promotable=true`, ['db']],
  [`${DB} meta requires=quorum\nclone dbs db`, []],
  [`${DB} meta requires=quorum\nproperty fencing-enabled=false`, ['fencing-enabled']],
  ['primitive far ocf:pacemaker:remote meta requires=quorum', []],
  [`${DB} op stop on-fail=ignore`, ['db']],
  ['property startup-fencing=false', ['startup-fencing']],
  ['property no-quorum-policy=ignore', ['no-quorum-policy']],
  [
    'primitive disk stonith:fence_sbd\nproperty have-watchdog=true fencing-watchdog-timeout=10s',
    ['fencing-watchdog-timeout'],
  ],
  ['primitive disk stonith:fence_sbd', []],
  ['property have-watchdog=true fencing-watchdog-timeout=10s', []],
] as const)
  test(`${objects.length === 0 ? 'safe' : 'unsafe'}: ${text.replace('\n', '; ')}`, () =>
    assert.deepEqual(
      listUnsafeSettings(start(text)).map(({ object }) => object),
      objects,
    ));

for (const operation of [
  'monitor interval=0',
  'monitor interval=5s role=Stopped',
  'status interval=5s',
  'monitor interval=5s enabled=false',
])
  test(`"op ${operation}" is no monitor of a running service`, () =>
    assert.deepEqual(listMissingMonitors(start(`${DB} op ${operation}`)), [
      { object: 'db', message: 'db has no monitor' },
    ]));

test('a remote node needs a fence device, also beside a single cluster node, and a guest needs none', () => {
  const list = (text: string) => listUnfenceableNodes(start(text)).map(({ node }) => node);
  assert.deepEqual(list('primitive far ocf:pacemaker:remote'), ['far']);
  assert.deepEqual(list(`node 2: b\n${DB} meta remote-node=guest`), ['a']);
});

test('a node that has left has a vote only while its Corosync runs', () => {
  const status = readStatedCluster({ nodes: { n1: 'online', n2: 'online', n3: 'offline' } });
  assert.deepEqual(countVotesWithout(status, ['n2']), { votes: 1, neededVotes: 2, isQuorate: false });
  const draft = new CibDraft(status.cib);
  draft.setNodeState('n3', { in_ccm: true });
  assert.equal(
    countVotesWithout(schedule({ cib: draft.toCib(), now: status.now }).status, ['n2']).isQuorate,
    true,
  );
});

test('a remote node has no vote', () => {
  const status = start('node 2: b\nnode 3: c\nprimitive far ocf:pacemaker:remote');
  assert.deepEqual(countVotesWithout(status, ['b', 'c']), { votes: 1, neededVotes: 2, isQuorate: false });
});

const FOUR = 'votes=1:1,2:1,3:1,4:1 expected=4';

for (const [title, rules, lostNodes, isQuorate] of [
  ['half of the votes with the tie breaker have', `${FOUR} tie-breakers=1`, ['c', 'd'], true],
  ['half of the votes without the tie breaker have no', `${FOUR} tie-breakers=1`, ['a', 'b'], false],
  ['the tie breaker alone has no', `${FOUR} tie-breakers=1`, ['b', 'c', 'd'], false],
  ['in spite of two_node, one of four members has no', `${FOUR} two-node=1`, ['b', 'c', 'd'], false],
  ['a quorum device without a node has no', 'votes=1:0,2:0,3:0,4:0 expected=1 device=1', [...'abcd'], false],
] as const)
  test(`${title} quorum`, () => {
    const status = start(`node 2: b attributes "${QUORUM_RULES}"="${rules}"\nnode 3: c\nnode 4: d`);
    assert.equal(countVotesWithout(status, lostNodes).isQuorate, isQuorate);
  });

const fencing = (state: string, changes = {}) => ({ target: 'n1', action: 'off', state, ...changes });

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
    findFailedUnfencings({ nodes, options: { unfencing: true } }, events).map(({ subject }) => subject);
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

test('a ticket that is granted after the end of its lease is a failure, because two sites can have it', () => {
  const status = start('');
  const judge = (granted: boolean, seconds: number) => {
    const state = new Map([['expires', `${status.now / 1000 + seconds}`]]);
    return judgeTicket(status, { id: 'site', granted, standby: false, state })?.kind;
  };
  assert.equal(judge(true, -1), 'ticket-expired');
  assert.equal(judge(true, 60), undefined);
  assert.equal(judge(false, -1), undefined);
});
