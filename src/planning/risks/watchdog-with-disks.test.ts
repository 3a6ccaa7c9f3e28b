import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../../core/base/time.ts';
import { judgeChange } from './check.ts';
import { selectRefusals } from './finding.ts';

const now = instant(Date.UTC(2026, 0, 1));
const DISKS = 'primitive pill stonith:fence_sbd';
const WAIT = 'property stonith-watchdog-timeout=30';

function listRefusals(before: string, update: string): readonly string[] {
  const { cib } = startOnPaper(`node 1: n1\nproperty have-watchdog=true\n${before}`, now);
  const findings = judgeChange({ cib, now }, load(cib, update), { interruptions: [] });
  return selectRefusals(findings).map(({ cause }) => cause);
}

test('a wait for the watchdogs and the disks of sbd are refused together, whichever comes first', () => {
  assert.deepEqual(listRefusals(DISKS, WAIT), ['watchdog-with-disks']);
  assert.deepEqual(listRefusals(WAIT, DISKS), ['watchdog-with-disks']);
});

test('a wait beside another device is accepted, and so is another change of a cluster that has both', () => {
  assert.deepEqual(listRefusals('primitive power stonith:fence_apc', WAIT), []);
  assert.deepEqual(listRefusals(`${DISKS}\n${WAIT}`, 'primitive shop Dummy'), []);
});
