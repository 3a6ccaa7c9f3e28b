import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant, seconds } from '../base/time.ts';
import { nodeId, nodeName } from '../model/names.ts';
import { addAbsences, NO_ABSENT_NODES, returnDeadline } from './absent-nodes.ts';

test("a peer's greeting cannot postpone the fencing of an absent node beyond the time for a restart", () => {
  const node = { id: nodeId('1'), name: nodeName('n1') };
  const timing = { now: instant(1000), reconnectTime: seconds(4) };
  const getDeadline = (remainingTime: number) =>
    returnDeadline(addAbsences(NO_ABSENT_NODES, [{ node, remainingTime }], timing));
  assert.equal(getDeadline(3000), 4000);
  assert.equal(getDeadline(86_400_000), 11_000);
});
