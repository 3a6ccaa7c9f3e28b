import assert from 'node:assert/strict';
import { test } from 'node:test';
import { attribute, walk } from '../core/xml/element.ts';
import { parseXml } from '../core/xml/parse.ts';
import { readCib, SteeredCluster } from './steered-cluster.ts';

const HOUR = 3_600_000;

/** Two nodes. `db` prefers `a`, from which it is banned until 03:00; the simulation starts at 00:00. */
function startCluster() {
  const parsed =
    parseXml(`<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration>
    <crm_config><cluster_property_set id="options">
      <nvpair id="fencing" name="stonith-enabled" value="false"/>
      <nvpair id="recheck" name="cluster-recheck-interval" value="0"/>
    </cluster_property_set></crm_config>
    <nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
    <resources><primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/></resources>
    <constraints>
      <rsc_location id="prefer" rsc="db" node="a" score="100"/>
      <rsc_location id="ban" rsc="db"><rule id="rule" score="-INFINITY" boolean-op="and">
        <expression id="node" attribute="#uname" operation="eq" value="a"/>
        <date_expression id="date" operation="lt" end="2026-01-01 03:00:00Z"/>
      </rule></rsc_location>
    </constraints></configuration><status/></cib>`);
  assert.ok(parsed.ok);
  const cluster = new SteeredCluster(1, parsed.root);
  const { world } = cluster;
  const locate = () => [...world.truth.activeOn('db').keys()].join();
  const setClocks = (offset: number) => {
    for (const node of world.nodes) node.setClock(offset);
  };
  const listElements = (name: string) =>
    world.nodes
      .flatMap(node => [...walk(readCib(node) ?? parsed.root)])
      .filter(element => element.name === name);
  cluster.run(60_000);
  assert.equal(locate(), 'b');
  return { cluster, world, locate, setClocks, listElements };
}

test('a ban ends when the clock is set beyond its end, and applies again when the clock is set back', () => {
  const { cluster, locate, setClocks } = startCluster();
  setClocks(4 * HOUR);
  cluster.run(10_000);
  assert.equal(locate(), 'a');
  setClocks(0);
  cluster.run(10_000);
  assert.equal(locate(), 'b');
});

test('after a step, a ban ends at its time on the corrected clock', () => {
  const { cluster, world, locate, setClocks } = startCluster();
  setClocks(3 * HOUR - world.now - 60_000);
  cluster.run(55_000);
  assert.equal(locate(), 'b');
  cluster.run(15_000);
  assert.equal(locate(), 'a');
});

test('steps during an operation cause no timeout, and its record has the new time and the real duration', () => {
  const { cluster, world, locate, setClocks, listElements } = startCluster();
  let offset = 4 * HOUR;
  while (locate() !== 'a' || offset < 60 * HOUR) {
    assert.ok(offset < 500 * HOUR);
    setClocks(offset);
    offset += HOUR;
    cluster.run(100);
  }
  cluster.run(10_000);
  const records = listElements('lrm_rsc_op');
  assert.deepEqual(new Set(records.map(record => attribute(record, 'op-status'))), new Set(['0']));
  const start = records.find(record => attribute(record, 'operation') === 'start');
  assert.ok(start !== undefined && Number(attribute(start, 'exec-time')) < 5000);
  assert.ok(Number(attribute(start, 'last-rc-change')) * 1000 >= Date.UTC(2026, 0, 1, 4));
  assert.ok(world.nodes.every(node => node.boots === 0));
});
