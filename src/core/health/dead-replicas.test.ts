import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { failStarts, now, run, step } from '../../../test/support/clusters/paper-healing.ts';
import { judgeFailovers } from '../healing/node-losses.ts';
import { clearOnPaper } from '../healing/rehearse.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { createOverview } from './overview.ts';
import { listLineProblems } from './warning-line.ts';

/** The instance on the last node has failed to start. */
function failLastInstance(nodes: readonly string[], meta: string) {
  const text = `${nodes.map((name, i) => `node ${i + 1}: ${name} attributes master-db=${10 - i}`).join('\n')}
primitive power stonith:fence_x
primitive db ocf:pacemaker:Stateful op monitor interval=10s op monitor interval=9s role=Promoted
clone store db meta self-heal=true ${meta}`;
  return step(failStarts(startOnPaper(text, now - 600_000).cib, 'db', nodes.slice(-1)));
}

function judge(cib) {
  const status = readClusterStatus({ cib, now });
  const overview = createOverview(status, [], { failovers: judgeFailovers(status) });
  return { warnings: listLineProblems(overview).others, kinds: overview.problems.map(({ kind }) => kind) };
}

test('the line for monitoring warns of a dead replica, but not of a missing instance of another clone', () => {
  assert.deepEqual(judge(failLastInstance(['a', 'b', 'c'], 'promotable=true')).warnings, [
    'store has no instance on c',
  ]);
  assert.deepEqual(judge(failLastInstance(['a', 'b', 'c'], '')).warnings, []);
});

test('a failover needs an attempt for a dead replica only if no other one is left', () => {
  assert.ok(!judge(failLastInstance(['a', 'b', 'c'], 'promotable=true')).kinds.includes('last-resort'));
  assert.ok(judge(failLastInstance(['a', 'b'], 'promotable=true')).kinds.includes('last-resort'));
});

test('a replica that an attempt has just started gets no time to warm up', () => {
  const failed = failLastInstance(['a', 'b'], 'promotable=true');
  const started = run(
    clearOnPaper(load(failed, 'node 2: b attributes master-db=-1'), [{ resource: 'db', node: 'b' }]),
  );
  assert.match(judge(started).warnings.join(), /store on b is not ready/);
});

/** `shop` runs on a, and its start has failed on these nodes. */
function failSpares(spares: readonly string[], meta = '') {
  const text = `node 1: a\nnode 2: b\nnode 3: c\nprimitive power stonith:fence_x
primitive shop systemd:shop meta self-heal=true ${meta} op monitor interval=10s
location home shop 100: a`;
  return step(failStarts(startOnPaper(text, now - 600_000).cib, 'shop', spares));
}

test('the line for monitoring warns if the start has failed on all spare nodes', () => {
  assert.deepEqual(judge(failSpares(['b', 'c'])).warnings, [
    'After the loss of a, shop would need a new attempt on a node where it has failed',
  ]);
  assert.deepEqual(judge(failSpares(['b'])).warnings, []);
  assert.deepEqual(judge(failSpares(['b', 'c'], 'accept-no-failover=test')).warnings, []);
});
