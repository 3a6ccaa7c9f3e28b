import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rankReplicas } from './standby-choice.ts';

const replica = (node, changes = {}) => ({
  node,
  state: 'standby',
  source: 'n1',
  hasRoom: true,
  position: { lsn: 100 },
  ...changes,
});
const STANDBY = { node: 'n2', hasLink: true, isRelied: true, unlinkedSeconds: 0, waitedSeconds: 0 };

const rank = changes =>
  rankReplicas({
    primary: 'n1',
    peers: [replica('n2'), replica('n3', { position: { lsn: 120 } })],
    leaving: [],
    recentLsn: 100,
    setbacks: [],
    ...changes,
  });

test('the replica with the most transactions is invited first', () => {
  assert.deepEqual(rank({}).ready, ['n3', 'n2']);
});

test('the standby stays while it confirms, also if its report is old', () => {
  assert.deepEqual(rank({ invitation: { ...STANDBY, waitedSeconds: 14 }, recentLsn: 110 }).ready, [
    'n2',
    'n3',
  ]);
});

for (const [fault, changes] of Object.entries({
  'n2 has lost its connection': { invitation: { ...STANDBY, hasLink: false } },
  'n2 has confirmed no commit for 15 s': { invitation: { ...STANDBY, waitedSeconds: 15 } },
  'n2 does not apply the transactions': {
    invitation: STANDBY,
    peers: [replica('n2', { source: undefined }), replica('n3')],
  },
}))
  test(`the standby leaves if ${fault}`, () => {
    assert.deepEqual(rank(changes), { ready: ['n3'], prospect: 'n3', setbacks: ['n2'], fault });
  });

test('the only standby leaves before it is invited again, so that the waiting commits are released', () => {
  const peers = [replica('n2')];
  assert.equal(rank({ peers, invitation: { ...STANDBY, waitedSeconds: 15 } }).prospect, undefined);
  assert.deepEqual(rank({ peers, setbacks: ['n2'] }).ready, ['n2']);
});

test('an invited replica that does not connect gives way', () => {
  const invitation = { ...STANDBY, node: 'n3', hasLink: false, isRelied: false };
  assert.deepEqual(rank({ invitation: { ...invitation, unlinkedSeconds: 9 } }).ready, ['n3', 'n2']);
  assert.deepEqual(rank({ invitation: { ...invitation, unlinkedSeconds: 11 } }).ready, ['n2', 'n3']);
});

test('commits wait for no replica that is behind, full or about to stop', () => {
  const peers = [replica('n2', { position: { lsn: 99 } }), replica('n3', { hasRoom: false }), replica('n4')];
  assert.deepEqual(rank({ peers, leaving: ['n4'] }).ready, []);
});

test('a running copy is invited before a stopped one, and foreign data never', () => {
  const stopped = replica('n2', { state: 'stopped', source: undefined, position: undefined });
  assert.equal(rank({ peers: [stopped, replica('n3', { source: undefined })] }).prospect, 'n3');
  assert.equal(rank({ peers: [{ ...stopped, manualWork: {} }] }).prospect, undefined);
});
