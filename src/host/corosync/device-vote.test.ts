import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseVote } from './device-vote.ts';

for (const [title, rows, expected] of [
  ['both nodes have the vote', '1 1 A,V,NMW 10.0.0.1 (local) 2 1 A,V,NMW 10.0.0.2 0 1 Qdevice', true],
  ['only this node has it, on two links', '1 1 NR 10.0.0.1 2 1 A,V,MW 10.0.0.2, fd00::2 (local)', true],
  ['this node does not reach the device', '1 1 A,V,NMW 10.0.0.1 2 1 A,NV,NMW 10.0.0.2 (local)', false],
  ['its daemon hangs', '1 1 A,V,NMW 10.0.0.1 2 1 NA,V,NMW 10.0.0.2 (local)', false],
  ['its daemon is stopped', '1 1 A,V,NMW 10.0.0.1 2 1 NR 10.0.0.2 (local)', false],
  ['no daemon has ever started', '1 1 10.0.0.1 (local) 2 1 10.0.0.2', false],
  ['Corosync does not answer', '', undefined],
])
  test(`the vote of the quorum device: ${title}`, () => assert.equal(parseVote(rows), expected));
