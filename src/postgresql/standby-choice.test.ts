import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPrimitive, formatSet, readStatedCluster } from '../../test/support/clusters/stated-cluster.ts';
import { createCopy, onFirstTimeline } from '../../test/support/hosts/fake-postgresql.ts';
import { CibDraft } from '../core/injection/cib-draft.ts';
import type { ServerFacts } from './queries.ts';
import { chooseStandby } from './standby-choice.ts';
import { wouldPromote } from './succession.ts';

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
