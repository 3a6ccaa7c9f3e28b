import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from '../../../../test/support/clusters/paper-cluster.ts';
import { readStatedCluster } from '../../../../test/support/clusters/stated-cluster.ts';
import {
  INSTALL,
  LEFT,
  ONLINE,
  observe,
  REMOVAL,
  recall,
  WITHOUT_N3,
} from '../../../../test/support/hosts/setup-facts.ts';
import { schedule } from '../../../core/scheduler/schedule.ts';
import { decideInit, giveInitBack } from './init-steps.ts';
import { giveRemovalBack } from './remove-steps.ts';

test("a repeated init keeps the administrator's defaults", () => {
  const { status } = schedule({
    cib: load(ONLINE.cib, 'rsc_defaults resource-stickiness=0'),
    now: ONLINE.now,
  });
  assert.equal(decideInit(observe({ status }), { files: undefined, erases: false }), undefined);
});

const stopUnit = (unit: string) => ({ kind: 'unit', verb: 'stop', unit });

test('a failed init or removal starts the node again that it has stopped', () => {
  const now = observe({ hosts: WITHOUT_N3, status: readStatedCluster(LEFT) });
  const start = { action: { kind: 'start-cluster', hosts: [{ name: 'n3' }] } };
  assert.partialDeepStrictEqual(giveInitBack(now, recall(), observe()), start);
  assert.partialDeepStrictEqual(giveRemovalBack(now, recall(stopUnit('pacemaker')), REMOVAL), start);
  assert.equal(giveInitBack(now, recall(INSTALL), observe()), undefined);
  assert.equal(giveRemovalBack(now, recall(), REMOVAL), undefined);
});
