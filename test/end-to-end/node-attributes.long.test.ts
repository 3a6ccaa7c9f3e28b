/** Tools and transient attributes on a simulated cluster, whose nodes have capitals in their names. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Connection } from '../../src/client/connection.ts';
import type { CibCall } from '../../src/core/cib/call.ts';
import { sectionOf } from '../../src/core/cib/sections.ts';
import { readTransientAttributes } from '../../src/core/daemons/attributes/cib-writes.ts';
import { nodeId } from '../../src/core/model/names.ts';
import { formatXml } from '../../src/core/xml/format.ts';
import { parseXml } from '../../src/core/xml/parse.ts';
import { readCib, SteeredCluster } from '../../src/sim/steered-cluster.ts';
import { tool as attrdUpdater } from '../../src/tools/attrd-updater.ts';
import { tool as crmAttribute } from '../../src/tools/crm-attribute.ts';
import { tool as crmNode } from '../../src/tools/crm-node.ts';
import { tool as crmResource } from '../../src/tools/crm-resource.ts';
import { tool as crmadmin } from '../../src/tools/crmadmin.ts';
import { executeTool } from '../../src/tools/shared/tool.ts';
import { tabulate } from '../support/data/tabulate.ts';

function parse(text: string) {
  const parsed = parseXml(text);
  assert.ok(parsed.ok);
  return parsed.root;
}

const CIB =
  parse(`<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration>
  <crm_config><cluster_property_set id="o"><nvpair id="o-1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
  <nodes><node id="1" uname="DB1"/><node id="2" uname="DB2"/></nodes>
  <resources><primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/></resources>
  <constraints><rsc_location id="prefer" rsc="db" node="db2" score="100"/></constraints>
</configuration><status/></cib>`);

/** The tools run on DB2, while DB1 writes the attributes to the CIB. */
function startCluster() {
  const cluster = new SteeredCluster(1, CIB);
  cluster.run(40_000);
  const node = cluster.world.node(1);
  const connection: Connection = {
    request: async request => cluster.request(node, request),
    onNotification: () => {},
    onClose: () => {},
    close: () => {},
  };
  const run = async (tool: object, line: string, environment = {}) => {
    let output = '';
    const write = (text: string) => {
      output += text;
    };
    const invocation = {
      args: line.split(' '),
      environment,
      connection,
      writeOutput: write,
      writeError: write,
    };
    const exit = await executeTool(tool as typeof attrdUpdater, invocation);
    return exit === 'ok' ? output.trim() : `${exit}: ${output.trim()}`;
  };
  const update = async (...lines: string[]) => {
    for (const line of lines) assert.equal(await run(attrdUpdater, line), '');
  };
  const getCib = () => readCib(node) ?? CIB;
  const readPair = (name: string) => readTransientAttributes(getCib(), nodeId('2')).get(name);
  return {
    ...{ cluster, run, update, getCib, readPair },
    query: (line: string, environment = {}) => run(attrdUpdater, `-Q ${line}`, environment),
    readAfter: (milliseconds: number, name: string) => {
      cluster.run(milliseconds);
      return readPair(name)?.value;
    },
    write: (call: CibCall) => assert.deepEqual(cluster.request(node, { kind: 'cib', ...call }).ok, true),
    locate: () => [...cluster.world.truth.activeOn('db').keys()].join(),
  };
}

test('a query returns the last value, an empty one after its deletion, and an error for an unknown attribute', async () => {
  const { update, query } = startCluster();
  await update('-n size -U 1', '-n size -U 2 --wait=local');
  assert.equal(await query('-n size'), 'name="size" host="DB2" value="2"');
  assert.match(await query('-n size --output-as=xml'), /<attribute name="size" value="2" host="DB2"\/>/);
  assert.equal(await query('-n size -N DB1'), 'name="size" host="DB1" value=""');
  await update('-n size -D --wait=cluster', '-n unknown -D');
  assert.equal(await query('-n size'), 'name="size" host="DB2" value=""');
  assert.match(await query('-n unknown'), /^config: .*attribute does not exist/);
});

test('the delay of an attribute comes from its first update, or from -B and -Y', async () => {
  const { update, query, readAfter, run } = startCluster();
  assert.match(await run(attrdUpdater, '-n size -Y -d 5'), /^Warning: .*does not exist/);
  await update('-n size -U 1 -d 10', '-n size -U 2 -d 1');
  assert.match(await query('-n size'), /value="2"/);
  assert.deepEqual([readAfter(9000, 'size'), readAfter(2000, 'size')], [undefined, '2']);
  await update('-n size -Y -d 3', '-n size -U 3');
  assert.deepEqual([readAfter(2000, 'size'), readAfter(2000, 'size')], ['2', '3']);
  await update('-n size -B 4 -d 20', '-n size -U 5');
  assert.deepEqual([readAfter(19_000, 'size') === '5', readAfter(2000, 'size')], [false, '5']);
  await update('-n other -B 1 -d 5');
  assert.deepEqual([readAfter(4000, 'other'), readAfter(2000, 'other')], [undefined, '1']);
});

test('--all, then --node, then the node of the agent select the values, also of nodes that do not exist', async () => {
  const { update, query } = startCluster();
  await update('-n size -U 1 -N left', '-n size -U 2 -N right', '-n size -D --all');
  const agent = { OCF_RESKEY_CRM_meta_on_node: 'left' };
  const [left, right] = ['name="size" host="left" value="1"', 'name="size" host="right" value="2"'];
  assert.equal(await query('-n size -A', agent), `${left}\n${right}`);
  assert.equal(await query('-n size -N right', agent), right);
  assert.equal(await query('-n size', agent), left);
  assert.equal(await query('-n size -N localhost', agent), left);
});

test('a pattern updates and deletes the matching attributes, if there are any', async () => {
  const { update, readAfter } = startCluster();
  await update(
    '-n disk-a -U 1',
    '-n disk-b -U 2',
    '-n net -U 3',
    '-P ^disk -U 9',
    '-P [bt]$ -D',
    '-P nothing -D',
  );
  assert.deepEqual(
    tabulate(['disk-a', 'disk-b', 'net'], name => readAfter(500, name)),
    { 'disk-a': '9', 'disk-b': undefined, net: undefined },
  );
});

test('--set and --utilization choose the set in the CIB, and an amount can be negative', async () => {
  const { update, readAfter, readPair } = startCluster();
  await update('-n size -U 5 --set mine', '-n size -U value+=-7', '-n cpu -U 4 -z');
  assert.equal(readAfter(500, 'size'), '-2');
  assert.deepEqual([readPair('size')?.set, readPair('cpu')?.setName], ['mine', 'utilization']);
});

test('tools find a node whatever the case of its name', async () => {
  const { cluster, run, update, query, readAfter, locate } = startCluster();
  assert.equal(locate(), 'DB2');
  await update('-n size -U 1 -N db2');
  assert.equal(await query('-n size -A'), 'name="size" host="DB2" value="1"');
  assert.equal(await run(crmAttribute, '-N Db2 -l reboot -n size -v 2'), '');
  assert.equal(readAfter(500, 'size'), '2');
  assert.match(await run(crmadmin, '-S db1'), /in state S_/);
  assert.match(await run(crmNode, '--force --remove db1'), /still in the cluster/);
  await run(crmResource, '-r db --ban -N db2');
  cluster.run(5000);
  assert.equal(locate(), 'DB1');
  assert.match(await run(crmResource, '-r db --clear -N dB2'), /cli-ban-db-on-DB2/);
});

const createStandby = (value: string) =>
  parse(`<node_state id="2"><transient_attributes id="2"><instance_attributes id="a">
    <nvpair id="a-standby" name="standby" value="${value}"/></instance_attributes></transient_attributes></node_state>`);

test('an attribute that a client writes into the status takes effect, and never disappears meanwhile', async () => {
  const { cluster, write, query, readPair, readAfter, locate } = startCluster();
  write({ operation: 'modify', section: 'status', input: createStandby('on') });
  cluster.run(5000, () => readPair('standby') === undefined);
  assert.deepEqual([readPair('standby')?.value, locate()], ['on', 'DB1']);
  assert.match(await query('-n standby'), /value="on"/);
  write({ operation: 'modify', section: 'status', input: createStandby('off') });
  assert.deepEqual([readAfter(5000, 'standby'), locate()], ['off', 'DB2']);
  write({ operation: 'delete', xpath: '//nvpair[@id="a-standby"]' });
  assert.equal(readAfter(5000, 'standby'), undefined);
});

test('a copy of an earlier status changes no attribute, but an edit of the present CIB does', async () => {
  const { write, update, readAfter, getCib } = startCluster();
  await update('-n score -U 1111');
  readAfter(500, 'score');
  const earlierStatus = sectionOf(getCib(), 'status');
  assert.ok(earlierStatus !== undefined);
  await update('-n score -U 2222');
  for (const operation of ['replace', 'modify'] as const) {
    readAfter(500, 'score');
    write({ operation, section: 'status', input: earlierStatus });
    assert.equal(readAfter(10_000, 'score'), '2222');
  }
  write({ operation: 'replace', input: parse(formatXml(getCib()).replace('value="2222"', 'value="3333"')) });
  assert.equal(readAfter(10_000, 'score'), '3333');
});
