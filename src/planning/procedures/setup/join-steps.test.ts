import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readStatedCluster } from '../../../../test/support/clusters/stated-cluster.ts';
import {
  change,
  formatNodes,
  INSTALL,
  LEFT,
  N1,
  N3,
  observe,
  recall,
  STOPPED,
  UNITS,
  WITHOUT_N3,
} from '../../../../test/support/hosts/setup-facts.ts';
import { parseDocument } from '../../../core/corosync/document.ts';
import type { HostState } from './facts.ts';
import { awaitCluster, decideJoin, giveJoinBack, hasJoined } from './join-steps.ts';

test('a host of another cluster with the same id has not joined, nor has one outside the membership', () => {
  assert.equal(hasJoined(observe(), N3), true);
  assert.equal(hasJoined(observe({ hosts: [N1, { ...N3, loadedAddresses: ['198.51.100.3'] }] }), N3), false);
  assert.equal(hasJoined(observe({ hosts: [WITHOUT_N3[0], N3] }), N3), false);
});

test('a failed join erases only a new node that it has installed itself', () => {
  const now = observe({ hosts: WITHOUT_N3, status: readStatedCluster(LEFT) });
  const goal = { node: { name: 'n3', id: 3 }, change, files: N3, isNew: true };
  assert.equal(giveJoinBack(now, recall(INSTALL), goal)?.action.kind, 'uninstall-node');
  assert.equal(giveJoinBack(now, recall(INSTALL), { ...goal, isNew: false }), undefined);
  assert.notEqual(giveJoinBack(now, recall(), goal)?.action?.kind, 'uninstall-node');
});

test('a join copies nothing from a member without a configuration, and is not complete with Corosync alone', () => {
  assert.equal(awaitCluster(observe(), { name: 'n1', isConfigured: false })?.kind, 'wait');
  assert.equal(hasJoined(observe({ hosts: [N1, { ...N3, activeUnits: ['corosync'] }] }), N3), false);
});

test('a node that joins again keeps its disabled start at boot, and any other host gets it enabled', () => {
  const listEnabled = (host: Partial<HostState>) => {
    const hosts = [WITHOUT_N3[0], { ...N3, ...STOPPED, enabledUnits: [], ...host }];
    const unchanged = { hosts: [], document: parseDocument(N1.configuration).document };
    const [copy, node] = [{ kind: 'copy-to-node' }, { name: 'n3', id: 3 }];
    const now = observe({ hosts }, copy, { kind: 'reload-corosync' });
    return decideJoin(now, { node, change: unchanged, files: N1, copy, erases: true })?.action.enabledUnits;
  };
  assert.deepEqual(listEnabled({}), []);
  assert.deepEqual(listEnabled({ hasResources: false }), UNITS);
  assert.deepEqual(listEnabled({ configuration: formatNodes([3]) }), UNITS);
});
