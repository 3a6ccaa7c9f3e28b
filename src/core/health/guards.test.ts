/** The warnings against settings with which a service runs twice, and the facts on which a drill or a fencing relies. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { instant } from '../base/time.ts';
import { CibDraft } from '../injection/cib-draft.ts';
import { schedule } from '../scheduler/schedule.ts';
import { countVotesWithout } from './quorum.ts';
import { listMissingMonitors, listUnsafeSettings } from './settings.ts';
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
] as const)
  test(`${objects.length === 0 ? 'safe' : 'unsafe'}: ${text.replace('\n', '; ')}`, () =>
    assert.deepEqual(
      listUnsafeSettings(start(text)).map(({ object }) => object),
      objects,
    ));

for (const operation of ['monitor interval=0', 'monitor interval=5s role=Stopped', 'status interval=5s'])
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
