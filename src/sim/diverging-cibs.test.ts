/** Whole clusters of two nodes whose disks have different CIBs. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { element, idOf, walk } from '../core/xml/element.ts';
import { createCib } from '../playground/example.ts';
import { readCib, SteeredCluster } from './steered-cluster.ts';
import { Checker } from './world/checker.ts';

const CONFIGURATION = `node 1: a
node 2: b
primitive power stonith:fence_apc params pcmk_host_list="a b"
primitive db ocf:pacemaker:Dummy op monitor interval=10s
location prefer db 100: a
location device power 100: a
`;

const addOptions = (id: string) =>
  ({
    kind: 'cib',
    operation: 'create',
    section: 'crm_config',
    input: element('cluster_property_set', { id }),
  }) as const;

function startCluster(text = '') {
  const cluster = new SteeredCluster(1, createCib(CONFIGURATION + text));
  const { world } = cluster;
  const fenced: string[] = [];
  const watcher = new Checker();
  watcher.powerSwitchedOff = target => void fenced.push(target);
  world.addChecker(watcher);
  cluster.run(40_000);
  const has = (node, id: string) =>
    [...walk(readCib(node) ?? element('cib'))].some(part => idOf(part) === id);
  const locate = () => [...world.truth.activeOn('db').keys()].join();
  return { cluster, world, fenced, has, locate, a: world.findNode('a'), b: world.findNode('b') };
}

test('the changes of the survivor outlast its reboot, although the fenced node has a further write', () => {
  const { cluster, world, fenced, has, a, b } = startCluster('property stonith-action=off\n');
  world.network.partition([0, 1]);
  b.supervisor?.request(addOptions('stray'), 'test', () => {});
  b.failForks(world.now + 60_000);
  cluster.run(30_000);
  assert.deepEqual(cluster.request(a, addOptions('kept')), { ok: true });
  assert.deepEqual(fenced, ['b']);
  a.powerOff();
  world.keptPoweredOff.clear();
  world.network.heal();
  b.failForks(0);
  for (const node of [a, b]) node.powerOn();
  cluster.run(40_000);
  assert.ok(has(b, 'kept') && !has(b, 'stray'));
});

/** The host b leaves in order, and returns with the CIB of another cluster. */
function addForeignHost() {
  const context = startCluster();
  const { cluster, b } = context;
  b.supervisor?.handle({ kind: 'shut-down' });
  cluster.run(20_000);
  b.powerOff();
  const lineage = { term: b.clock(), writes: 1, cluster: 'other' };
  b.disk.startWrite(1, { cib: createCib('node 2: b\nproperty foreign: stonith-enabled=false\n'), lineage });
  b.disk.finishWrite(1);
  b.powerOn();
  cluster.run(300_000);
  assert.equal(cluster.request(context.a, addOptions('refused')).ok, false);
  assert.equal(context.locate(), 'a');
  return context;
}

test('while the nodes refuse each other, the service continues; after the choice, no node is fenced', () => {
  const { cluster, fenced, has, locate, a, b } = addForeignHost();
  assert.deepEqual(cluster.request(a, { kind: 'cib', operation: 'bump' }), { ok: true });
  cluster.run(120_000);
  assert.ok(has(b, 'db') && !has(b, 'foreign'));
  assert.deepEqual([fenced, locate()], [[], 'a']);
  assert.equal(b.supervisor?.process.state.controller.join?.phase, 'joined');
});

test('Pacemaker can be stopped on the foreign host, which also ends the refusal', () => {
  const { cluster, fenced, locate, a, b } = addForeignHost();
  b.supervisor?.handle({ kind: 'shut-down' });
  cluster.run(5000);
  assert.equal(b.supervisor, undefined);
  assert.deepEqual(cluster.request(a, addOptions('kept')), { ok: true });
  cluster.run(120_000);
  assert.deepEqual([fenced, locate()], [[], 'a']);
});
