import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  formatPrimitive,
  formatSet,
  readStatedCluster,
} from '../../../../test/support/clusters/stated-cluster.ts';
import { schedule } from '../../scheduler/schedule.ts';
import { describeDecisions } from './decisions.ts';

for (const policy of ['stop_start', 'stop_only', 'stop_unexpected'])
  test(`the decision about a second copy has its flag with multiple-active=${policy}`, () => {
    const status = readStatedCluster({
      resources: `<group id="g">${formatSet('meta_attributes', 'g', { 'multiple-active': policy })}${formatPrimitive('shop')}</group>`,
      history: ['n1 shop monitor', 'n2 shop monitor'],
    });
    assert.partialDeepStrictEqual(describeDecisions(schedule(status)), [
      { isSecondCopy: true, reasons: ['shop is active on several nodes: n1, n2'] },
    ]);
  });
