import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseVotes } from './votes.ts';

const formatOutput = (ownRow: string): string => `Quorum provider:  corosync_votequorum
Node ID:          2
Quorate:          Yes

Total votes:      4
Quorum:           3
Flags:            Quorate Qdevice

    Nodeid      Votes    Qdevice Name
         1          2    A,V,NMW node1
         2          1 ${ownRow} (local)
         0          1            Qdevice
`;

test('the quorum device has votes, but is no member', () => {
  const { members, ...numbers } = parseVotes(formatOutput('   A,V,NMW node2'));
  assert.deepEqual(numbers, { ownId: 2, isQuorate: true, quorum: 3, total: 4, device: 1 });
  assert.deepEqual([...members.keys()], [1, 2]);
  assert.equal(members.get(1).votes, 2);
});

for (const [title, flags, name, hasDeviceVote] of [
  ['the node has it', '   A,V,NMW ', 'node2', true],
  ['the node has it, on two links', '    A,V,MW ', '10.0.0.2, fd00::2', true],
  ['the node does not reach the device', '  A,NV,NMW ', 'node2', false],
  ['its daemon hangs', '  NA,V,NMW ', 'node2', false],
  ['its daemon is stopped', '        NR ', 'node2', false],
  ['no daemon has ever started', '', 'node2', false],
])
  test(`the vote of the quorum device: ${title}`, () =>
    assert.deepEqual(parseVotes(formatOutput(`${flags}${name}`)).members.get(2), {
      name,
      votes: 1,
      hasDeviceVote,
    }));

test('a Corosync that does not answer has no votes', () =>
  assert.equal(parseVotes('Cannot initialize CMAP service\n'), undefined));
