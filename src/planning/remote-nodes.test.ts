/** Plans, sweeps and the overview of a cluster with a remote node, a guest and a bundle. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { REMOTE_EXAMPLE, startOnPaper } from '../../test/support/clusters/paper-cluster.ts';
import { instant } from '../core/base/time.ts';
import { createOverview } from '../core/health/overview.ts';
import { showOnHosts } from '../page/overview/matrix-rows.ts';
import type { Step } from './base/steps.ts';
import { Planner } from './planner.ts';

const now = instant(Date.UTC(2030, 0, 1));

function start(text = REMOTE_EXAMPLE) {
  const status = startOnPaper(text, now);
  const planner = new Planner({ cib: status.cib, now });
  const listEffects = (step: Step) => {
    const { problems, warnings, effects } = planner.plan({ steps: [step] });
    return [
      ...[...problems, ...warnings].map(({ message }) => message),
      ...effects.map(({ text }) => text),
    ].join('; ');
  };
  return { planner, overview: createOverview(status), listEffects };
}

test('commands accept a remote or guest node that has no element in the configuration', () => {
  const { planner, listEffects } = start();
  assert.match(listEffects({ verb: 'standby', subject: 'far' }), /^web moves from far to \w+$/);
  assert.match(listEffects({ verb: 'standby', subject: 'box' }), /^inner moves from box to /);
  assert.equal(listEffects({ verb: 'move', subject: 'web', node: 'box' }), 'web moves from far to box');
  assert.equal(listEffects({ verb: 'standby', subject: 'web' }), 'there is no node web');
  assert.deepEqual(planner.intents({ steps: [{ verb: 'standby', subject: 'far' }] }), {
    'node far': 'Empty far (standby)',
  });
});

test('a lost remote node is fenced, and a lost guest is restarted', () => {
  const { listEffects } = start();
  assert.match(listEffects({ verb: 'fence', subject: 'far' }), /^far is fenced; .*web moves from far to /);
  assert.match(
    listEffects({ verb: 'fence', subject: 'box' }),
    /vm is recovered on node1.*inner is recovered on box/,
  );
});

test('the sweep has the remote nodes, and names one that nothing can fence', () => {
  const sweep = (text: string) => start(text).planner.sweep('node');
  assert.deepEqual(
    sweep(REMOTE_EXAMPLE).map(({ nodes, inactive }) => [...nodes, ...inactive].join()),
    ['far', 'node1', 'node2', 'node3'],
  );
  assert.deepEqual(sweep(`${REMOTE_EXAMPLE}location only web rule -inf: #uname ne far`)[0], {
    nodes: ['far'],
    inactive: ['web'],
  });
  const unfenced = REMOTE_EXAMPLE.replace('node3 far"', 'node3"');
  const [loss] = sweep(unfenced);
  assert.deepEqual(loss?.inactive, ['web']);
  assert.match(loss?.obstacles?.join() ?? '', /far cannot be fenced/);
  assert.deepEqual(
    start(unfenced).overview.problems.map(({ text }) => text),
    ['Nothing can fence far', 'inner, db lack a monitor'],
  );
});

test('the matrix shows the service of a bundle on the hosts of its containers', () => {
  const { planner, overview, listEffects } = start();
  assert.deepEqual(
    overview.problems.map(({ kind }) => kind),
    ['no-monitor'],
  );
  const { kind, host, isReplica } = overview.nodes.find(({ name }) => name === 'box') ?? {};
  assert.deepEqual([kind, host, isReplica], ['guest', 'node1', false]);
  const readCells = (id: string) =>
    showOnHosts(overview.resources, overview.nodes).find(row => row.id === id)?.cells;
  assert.deepEqual(readCells('inner'), { box: 'running' });
  assert.deepEqual(readCells('db'), { node2: 'promoted', node3: 'unpromoted' });
  assert.deepEqual(readCells('pods'), readCells('db'));
  assert.deepEqual(planner.places(null).pods?.toSorted(), ['node2', 'node3']);
  assert.match(listEffects({ verb: 'ban', subject: 'pods', node: 'node2', role: 'Promoted' }), /is promoted/);
});
