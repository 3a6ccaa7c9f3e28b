/** Whole clusters in which `pacemakerd` fails on an internal error again and again. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SmallCluster } from '../../test/support/clusters/small-cluster.ts';
import { addError, ERRORS_PART, hideMissingDc, listErrors } from '../core/daemons/controller/crash-loop.ts';
import { createOverview } from '../core/health/overview.ts';
import { schedule } from '../core/scheduler/schedule.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { element, idOf, walk } from '../core/xml/element.ts';
import { createCib } from '../playground/example.ts';

const POISON = element('template', { id: 'poison', class: 'lsb', type: 'x' });

function startCluster(names = ['a', 'b', 'c']) {
  const cib = createCib(`${names.map((name, i) => `node ${i + 1}: ${name}`).join('\n')}
primitive power stonith:fence_apc params pcmk_host_list="a b c"
alert note /bin/true`);
  const cluster = new SmallCluster(
    names,
    cib,
    (cib, transition, now) => schedule({ cib, transition, now }).graph,
  );
  cluster.run(30_000);
  const controllerOf = (name: string) => cluster.node(name).supervisor?.controller;
  /** Returns the nodes that have crashed. */
  const run = (seconds: number, crashes = (_state, _name) => false) => {
    const crashed: string[] = [];
    for (let i = 0; i < seconds; i += 1) {
      cluster.run(1000);
      for (const { name, status } of cluster.nodes) {
        const state = controllerOf(name);
        if (!crashes(state, name)) continue;
        crashed.push(name);
        status.set(
          ERRORS_PART,
          addError(listErrors([...status.values()]), state, { time: cluster.now, text: 'Error: bug' }),
        );
        cluster.killSupervisor(name);
        cluster.startSupervisor(name, state.cib);
      }
    }
    return crashed.sort().join('');
  };
  return {
    ...{ cluster, run, controllerOf },
    change: (operation: string) =>
      cluster.request('a', { kind: 'cib', operation, section: 'resources', input: POISON }),
    hasFenced: () => cluster.nodes.some(({ agentRuns }) => agentRuns.includes('power reboot')),
    listProblems: () =>
      createOverview(readClusterStatus({ cib: controllerOf('a').cib, now: cluster.now }))
        .problems.filter(({ kind }) => kind === 'internal-error')
        .map(({ subject, severity }) => `${subject} ${severity}`),
  };
}

const isPoisonedDc = ({ dcState, cib }) =>
  dcState !== undefined && [...walk(cib)].some(part => idOf(part) === 'poison');

for (const names of [['a'], ['a', 'b', 'c']])
  test(`a change that crashes each DC of ${names} fences nobody, is reported, and can be undone`, () => {
    const { cluster, run, change, controllerOf, hasFenced, listProblems } = startCluster(names);
    change('create');
    assert.equal(run(280, isPoisonedDc), names.map(name => name.repeat(3)).join(''));
    assert.equal(controllerOf('a').dc, undefined);
    assert.deepEqual(
      listProblems(),
      names.map(name => `${name} failed`),
    );
    const forSbd = readClusterStatus({
      cib: hideMissingDc(controllerOf('a'), controllerOf('a').cib, '1'),
      now: cluster.now,
    });
    assert.partialDeepStrictEqual(forSbd.dc, { name: 'a', online: true, pending: false });
    const alerts = cluster
      .node('a')
      .alerts.filter(({ CRM_alert_desc: text }) => /internal errors: Error: bug/.test(text));
    assert.equal(alerts.length, 1);
    change('delete');
    assert.equal(run(3, isPoisonedDc), '');
    assert.deepEqual(cluster.replies.at(-1), { ok: true });
    for (const name of names) assert.equal(controllerOf(name).join?.phase, 'joined');
    assert.deepEqual(listProblems(), []);
    assert.equal(hasFenced(), false);
  });

test('without a change, the nodes try again after five minutes', () => {
  const { run, change, controllerOf, listProblems } = startCluster();
  change('create');
  run(290, isPoisonedDc);
  assert.equal(controllerOf('a').dc, undefined);
  run(30);
  assert.notEqual(controllerOf('a').dc, undefined);
  assert.deepEqual(listProblems(), []);
});

test('a node without errors becomes the DC, and the declining nodes join it', () => {
  const { cluster, run, change, controllerOf, hasFenced, listProblems } = startCluster();
  change('create');
  run(30, isPoisonedDc);
  cluster.killNode('c');
  cluster.startNode('c');
  run(120);
  assert.equal(controllerOf('a').dc, 'c');
  assert.deepEqual(listProblems(), ['a attention', 'b attention']);
  assert.equal(hasFenced(), false);
});

test('a node that crashes after each join is fenced at the join limit', () => {
  const { run, hasFenced } = startCluster();
  assert.equal(
    run(50, ({ join }, name) => name === 'c' && join?.phase === 'joined'),
    'ccc',
  );
  assert.equal(hasFenced(), false);
  run(20);
  assert.equal(hasFenced(), true);
});
