import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tabulate } from '../../../test/support/data/tabulate.ts';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { queryDeviceVote, queryVotes } from './votes.ts';

test('the votes of Corosync decide whether a node may leave, and its silence permits nothing', async () => {
  const query = (status: number, output: string) =>
    queryVotes(createTestSession(async () => ({ status, output, errors: '' })).session);
  const keepsQuorum = await query(
    0,
    'Nodes: 2\nNode ID: 1\nQuorate: Yes\nExpected votes: 3\nTotal votes: 3\nQuorum: 2\nFlags: Quorate\n    Nodeid      Votes Name\n 1 2 a (local)\n 2 1 b\n',
  );
  assert.deepEqual(tabulate(['a', 'b'], keepsQuorum), { a: false, b: true });
  await assert.rejects(query(255, ''), /cannot read the votes/);
});

for (const environment of [{ CIB_file: 'cib.xml' }, { PCMK_node_folder: 'node1' }])
  test(`with ${Object.keys(environment)}, the votes of this host's Corosync permit nothing`, async () => {
    const output = 'Total votes: 3\nQuorum: 2\n 1 1 a (local)\n';
    const { session } = createTestSession(async () => ({ status: 0, output, errors: '' }), { environment });
    assert.equal((await queryVotes(session))('a'), undefined);
  });

test('a member has the vote of the quorum device only if its client is alive and voting', async () => {
  const output =
    'Total votes: 4\nQuorum: 3\n 1 1 A,V,NMW a (local)\n 2 1 NR b\n 3 1 A,NV,NMW c\n 0 1 Qdevice\n';
  const { session } = createTestSession(async () => ({ status: 0, output, errors: '' }));
  const votes = await Promise.all(['a', 'b', 'c', 'd'].map(node => queryDeviceVote(session, node)));
  assert.deepEqual(votes, [true, false, false, false]);
});

test('a stopped Corosync, and one that lacks the node, have no answer on its leave', async () => {
  for (const output of ['Cannot initialize QUORUM service', 'Total votes: 3\nQuorum: 2\n 2 1 b\n']) {
    const { session } = createTestSession(async () => ({ status: 1, output, errors: '' }));
    assert.equal((await queryVotes(session))('a'), undefined);
  }
});
