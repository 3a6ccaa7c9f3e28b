import assert from 'node:assert/strict';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { type TestContext, test } from 'node:test';
import { formatPrimitive, formatSet, readStatedCluster } from '../../test/support/clusters/stated-cluster.ts';
import { createCopy, onFirstTimeline } from '../../test/support/hosts/fake-postgresql.ts';
import { wouldPromote } from '../agents/succession.ts';
import { CibDraft } from '../core/injection/cib-draft.ts';
import type { ServerFacts } from './queries.ts';
import { chooseStandby } from './standby-choice.ts';

const ban = (node: string) =>
  `<rsc_location id="not-${node}" rsc="clone" role="Promoted" node="${node}" score="-INFINITY"/>`;
const RULE =
  '<rsc_location id="l" rsc="clone"><rule id="r" role="Promoted" score="-INFINITY"><expression id="e" attribute="reports" operation="defined"/></rule></rsc_location>';
const PREFERENCE = '<rsc_location id="l" rsc="clone" role="Promoted" node="a" score="INFINITY"/>';

for (const [title, constraints, attributeOfC, expected] of [
  ['stays without a reason to change', PREFERENCE, 'rack', 'c'],
  ['changes if it is banned from the promoted role', ban('c'), 'rack', 'b'],
  ['changes if a rule bans it', RULE, 'reports', 'b'],
  ['changes if it is in maintenance', '', 'maintenance', 'b'],
  ['changes if it is delayed', '', 'delayed', 'b'],
  ['stays if it is delayed, and the other one is banned', ban('b'), 'delayed', 'c'],
  ['stays if all are banned', ban('b') + ban('c'), 'rack', 'c'],
] as const)
  test(`the synchronous standby ${title}`, async context => {
    const db = createCopy(context);
    const { cluster } = db.context;
    const { cib } = readStatedCluster({
      nodes: { a: 'online', b: 'online', c: 'online' },
      resources: `<clone id="clone">${formatSet('meta_attributes', 'clone', { promotable: 'true' })}${formatPrimitive('db')}</clone>`,
      constraints,
      history: ['a db promote', 'b db start', 'c db start'],
    });
    const draft = new CibDraft(cib);
    draft.setTransientAttribute('a', 'master-db', '1000');
    draft.setTransientAttribute('c', attributeOfC, 'true');
    const scheduler = context.mock.method(cluster, 'wouldPromote', async (standby: string) =>
      wouldPromote(draft.toCib(), { resource: 'db', primary: 'a', standby }),
    );
    const position = onFirstTimeline(256);
    const isDelayed = attributeOfC === 'delayed';
    db.peers = ['b', 'c'].map(node => ({
      node,
      state: 'standby',
      position,
      isDelayed: isDelayed && node === 'c',
    }));
    const senders = db.peers.map(({ node }) => ({ name: node, state: 'streaming', flushed: 256 }));
    const facts = {
      position,
      senders,
      flushed: 256,
      standbyNames: '"c"',
      failoverSlots: [],
    } as unknown as ServerFacts;
    const choose = async () =>
      (await chooseStandby(db.context, await cluster.read(), facts, undefined)).wanted;
    assert.equal(await choose(), expected);
    scheduler.mock.mockImplementation(() => Promise.reject(new Error('no answer')));
    assert.equal(await choose(), expected, 'the answer is stored');
    context.mock.method(cluster, 'readEpoch', async () => 'later');
    assert.equal(await choose(), isDelayed ? 'b' : 'c', 'a new configuration needs a new answer');
  });

const READY = [{ name: 'feed', isReady: true }];

for (const [title, copiesOfB, copiesOfC, expected] of [
  ['changes to the one with a copy of a logical slot', READY, undefined, 'b'],
  ['changes if its own copy is only temporary', READY, [{ name: 'feed', isReady: false }], 'b'],
  ['stays if both have a copy', READY, READY, 'c'],
  ['stays if the other copy is of a dropped slot', [{ name: 'former', isReady: true }], undefined, 'c'],
] as const)
  test(`the synchronous standby ${title}`, async context => {
    const db = createCopy(context);
    const { cluster } = db.context;
    context.mock.method(cluster, 'wouldPromote', async () => true);
    const position = onFirstTimeline(256);
    db.peers = [
      { node: 'b', state: 'standby', position, slotCopies: copiesOfB },
      { node: 'c', state: 'standby', position, slotCopies: copiesOfC },
    ];
    const senders = db.peers.map(({ node }) => ({ name: node, state: 'streaming', flushed: 256 }));
    const facts = { position, senders, flushed: 256, standbyNames: '"c"', failoverSlots: [{ name: 'feed' }] };
    assert.equal((await chooseStandby(db.context, await cluster.read(), facts, undefined)).wanted, expected);
  });

/** The primary a and the standby b are at one site, and c is at another. b is closer behind. */
function createSites(context: TestContext, siteAttribute: string | undefined) {
  const db = createCopy(context);
  const { cluster } = db.context;
  const scheduler = context.mock.method(cluster, 'wouldPromote', async (_node: string) => true);
  const sites = context.mock.method(cluster, 'listNodesAtOtherSites', async () => ['c']);
  const position = onFirstTimeline(256);
  db.peers = ['b', 'c'].map(node => ({ node, state: 'standby', position }));

  const choose = async ({ awaited = 'b', streaming = ['b', 'c'], absent = [] } = {}) => {
    const senders = streaming.map((name, i) => ({ name, state: 'streaming', flushed: 256 - i }));
    const facts = { position, senders, flushed: 256, standbyNames: `"${awaited}"`, failoverSlots: [] };
    const reading = { ...(await cluster.read()), absent };
    return (await chooseStandby({ ...db.context, siteAttribute }, reading, facts, undefined)).wanted;
  };
  return { db, choose, scheduler, sites };
}

test('with the parameter, a standby at another site replaces the synchronous one', async context => {
  assert.equal(await createSites(context, 'room').choose(), 'c');
});

test('without the parameter, the agent reads no site', async context => {
  const { choose, sites } = createSites(context, undefined);
  assert.equal(await choose(), 'b');
  assert.equal(sites.mock.callCount(), 0);
});

test('a standby at another site is not preferred if it is delayed, or may not be promoted', async context => {
  const { db, choose, scheduler } = createSites(context, 'room');
  const { peers } = db;
  db.peers = peers.map(peer => ({ ...peer, isDelayed: peer.node === 'c' }));
  assert.equal(await choose(), 'b');

  db.peers = peers;
  scheduler.mock.mockImplementation(async node => node === 'b');
  assert.equal(await choose(), 'b');
});

test('a failure to read the sites does not prevent the choice', async context => {
  const { choose, sites } = createSites(context, 'room');
  sites.mock.mockImplementation(() => Promise.reject(new Error('no answer')));
  assert.equal(await choose({ awaited: 'lost' }), 'b');
});

for (const [title, before] of [
  ['has lost its connection', [{}, { streaming: ['b'] }]],
  ['was absent at the promotion', [{ streaming: ['b'], absent: ['c'] }]],
] as const)
  test(`a standby at another site that ${title} first streams for five minutes`, async context => {
    let now = 1000;
    const clock = context.mock.method(os, 'uptime', () => now);
    context.after(() => {
      clock.mock.restore();
      syncBuiltinESMExports();
    });
    const { choose } = createSites(context, 'room');
    for (const situation of before) await choose(situation);

    assert.equal(await choose(), 'b');
    assert.equal(await choose({ awaited: 'lost' }), 'c', 'the standby changes anyway');
    assert.equal(await choose({ awaited: 'c' }), 'c', 'it is the synchronous one already');
    now += 299;
    assert.equal(await choose(), 'b');
    now += 1;
    assert.equal(await choose(), 'c');
  });
