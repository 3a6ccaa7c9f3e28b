/** A running clone is deleted or loses `globally-unique`, so the orders of the DC no longer describe its instances. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../test/support/clusters/healing-cluster.ts';
import { formatAdvice } from '../core/report/status/retries.ts';

const define = (meta: string) =>
  `primitive web ocf:heartbeat:nginx op monitor interval=10s\nclone webs web meta clone-max=2 clone-node-max=1 ${meta}`;

function startFormerlyUnique(): HealingCluster {
  const cluster = new HealingCluster(define('globally-unique=true'));
  cluster.change(define('globally-unique=false'));
  assert.deepEqual(cluster.record(20_000), []);
  return cluster;
}

/** The simulated agents ignore the number. But a stop without it leaves the history active, and is repeated. */
const listActions = (cluster: HealingCluster) =>
  cluster
    .record(30_000)
    .map(call => call.split(' ')[0])
    .sort();

test('the numbered instances stop once, and start again', () => {
  const cluster = startFormerlyUnique();
  cluster.change('stop webs');
  assert.deepEqual(listActions(cluster), ['stop', 'stop']);
  cluster.change('start webs');
  assert.deepEqual(listActions(cluster), ['start', 'start']);
  cluster.change('stop webs');
  assert.deepEqual(listActions(cluster), ['stop', 'stop']);
});

test('a new monitor watches the numbered instances, and their failures are recovered', () => {
  const cluster = startFormerlyUnique();
  cluster.change(define('').replace('10s', '5s'));
  assert.deepEqual(listActions(cluster), []);
  for (const node of cluster.locate('web')) cluster.kill('web', node);
  assert.deepEqual(listActions(cluster), ['start', 'start', 'stop', 'stop']);
  assert.equal(cluster.locate('web').length, 2);
});

for (const command of ['refresh webs', 'cleanup web'])
  test(`after a crash and "${command}", the probes and the stops have the numbers of the running instances`, () => {
    const cluster = startFormerlyUnique();
    for (const node of cluster.locate('web')) cluster.kill('web', node);
    cluster.run(15_000);
    const { world } = cluster;
    const [behave, nodes, calls] = [world.agentBehaviour, cluster.locate('web'), []];
    world.agentBehaviour = run => {
      const { CRM_meta_globally_unique: unique, CRM_meta_clone: number, CRM_meta_interval } = run.parameters;
      if (run.service === 'web' && nodes.includes(run.node) && !Number(CRM_meta_interval))
        calls.push(`${run.action} ${unique} ${number}`);
      return behave(run);
    };
    for (const text of [command, 'stop webs']) {
      cluster.change(text);
      cluster.run(15_000);
    }
    assert.deepEqual([...new Set(calls)].sort(), [
      'monitor true 0',
      'monitor true 1',
      'stop true 0',
      'stop true 1',
    ]);
  });

test('the status advises a cleanup for failed starts from the time when the clone was unique', () => {
  const cluster = new HealingCluster(define('globally-unique=true target-role=Stopped'));
  const repair = cluster.inject({ service: 'web' });
  cluster.change('start webs');
  cluster.run(4000);
  assert.deepEqual(cluster.locate('web'), []);
  cluster.change(define(''));
  repair();
  assert.deepEqual(cluster.record(60_000), []);
  assert.match(
    formatAdvice(cluster.status, cluster.notes.retries[0]),
    /was globally-unique: run "crm resource cleanup webs"/,
  );
  cluster.change('cleanup webs');
  cluster.run(10_000);
  assert.equal(cluster.locate('web').length, 2);
});

test('the failures of a clone that was always anonymous get no such advice', () => {
  const cluster = new HealingCluster(define(''));
  cluster.bringDown('web');
  const retry = { ...cluster.notes.retries[0], state: 'held', hold: { kind: 'other-obstacle' } };
  assert.equal(retry.id, 'webs');
  assert.equal(formatAdvice(cluster.status, retry), '');
});

const crowd = (isUnique: boolean) =>
  `${define(`globally-unique=${isUnique}`).replace('clone-node-max=1', `clone-node-max=${isUnique ? 2 : 1}`)}
location home webs rule -inf: #uname ne n1`;

function deleteClone(cluster: HealingCluster): void {
  for (const xpath of ['//rsc_location', '//clone'])
    cluster.send({ kind: 'cib', operation: 'delete', xpath });
}

/** Returns the parameters that the agents get for an action after the change. */
function watchParameters(text: string, action: string, change: (cluster: HealingCluster) => void) {
  const cluster = new HealingCluster(text);
  const { world } = cluster;
  const [behave, calls] = [world.agentBehaviour, []];
  world.agentBehaviour = run => {
    if (run.action === action) calls.push(run.parameters);
    return behave(run);
  };
  change(cluster);
  cluster.run(30_000);
  return calls;
}

for (const [title, change] of [
  ['anonymous', cluster => [crowd(false), 'stop webs'].map(text => cluster.change(text))],
  ['deleted', deleteClone],
] as const)
  test(`two instances on one node stop with their numbers when their clone is ${title}`, () =>
    assert.deepEqual(
      watchParameters(crowd(true), 'stop', change)
        .map(({ CRM_meta_globally_unique: unique, CRM_meta_clone: number }) => `${unique} ${number}`)
        .sort(),
      ['true 0', 'true 1'],
    ));

test('a deleted primary is demoted with the parameters of its start, and a changed one with the new ones', () => {
  const primitive = 'primitive db ocf:pacemaker:Stateful params folder=';
  const text = `${primitive}/old\nclone dbs db meta promotable=true\nlocation home dbs role=Promoted 100: n1`;
  const listFolders = change => [
    ...new Set(watchParameters(text, 'demote', change).map(({ folder }) => folder)),
  ];
  assert.deepEqual(listFolders(deleteClone), ['/old']);
  assert.deepEqual(
    listFolders(cluster => cluster.change(`${primitive}/new`)),
    ['/new'],
  );
});
