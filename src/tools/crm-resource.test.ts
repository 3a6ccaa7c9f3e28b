import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { runTool, runToolOnCib } from '../../test/support/data/run-tool-on-cib.ts';
import { createTestFolder } from '../../test/support/hosts/test-folder.ts';
import { tool } from './crm-resource.ts';

const DUMMY = 'class="ocf" provider="pacemaker" type="Dummy"';
const RAN = 'crm_feature_set="3.16.1" exec-time="20" queue-time="0" op-status="0"';
const CIB = `<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="5" num_updates="3" admin_epoch="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="s">
        <nvpair id="s-h" name="node-health-strategy" value="migrate-on-red"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"><instance_attributes id="n2-a"><nvpair id="n2-a-h" name="#health-disk" value="red"/></instance_attributes></node>
    </nodes>
    <resources>
      <primitive id="a" ${DUMMY}>
        <instance_attributes id="a-p">
          <nvpair id="a-p-fake" name="fake" value="1"/>
          <nvpair id="a-p-passwd" name="passwd" value="secret"/>
        </instance_attributes>
        <operations><op id="a-m" name="monitor" interval="10s" timeout="20s"/></operations>
      </primitive>
      <primitive id="b" ${DUMMY}/>
      <primitive id="d" ${DUMMY}/>
      <clone id="c">
        <primitive id="p" ${DUMMY}><meta_attributes id="p-m"><nvpair id="p-m-m" name="is-managed" value="false"/></meta_attributes></primitive>
      </clone>
      <group id="g">
        <primitive id="g1" ${DUMMY}><meta_attributes id="g1-m"><nvpair id="g1-m-m" name="is-managed" value="false"/></meta_attributes></primitive>
        <primitive id="g2" ${DUMMY}/>
      </group>
    </resources>
    <constraints>
      <rsc_location id="at" rsc="b" node="n1" score="INFINITY"/>
      <rsc_colocation id="ab" rsc="a" with-rsc="b" score="INFINITY"/>
      <rsc_colocation id="bd" rsc="b" with-rsc="d" score="INFINITY"/>
      <rsc_colocation id="da" rsc="d" with-rsc="a" score="INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1"><lrm_resources>
        <lrm_resource id="a" ${DUMMY}>
          <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x" call-id="5" rc-code="0" interval="0" ${RAN} op-restart-digest="x" op-force-restart=" passwd " op-secure-params=" passwd "/>
        </lrm_resource>
        <lrm_resource id="d" ${DUMMY}>
          <lrm_rsc_op id="d_monitor_1000" operation_key="d_monitor_1000" operation="monitor" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x" call-id="6" rc-code="0" interval="1000" ${RAN}/>
          <lrm_rsc_op id="d_last_0" operation_key="d_stop_0" operation="stop" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x" call-id="8" rc-code="0" interval="0" ${RAN}/>
        </lrm_resource>
        <lrm_resource id="p" ${DUMMY}>
          <lrm_rsc_op id="p_last_0" operation_key="p_start_0" operation="start" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x" call-id="7" rc-code="0" interval="0" ${RAN}/>
        </lrm_resource>
      </lrm_resources></lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2"><lrm_resources>
        <lrm_resource id="p" ${DUMMY}>
          <lrm_rsc_op id="p_last_0" operation_key="p_start_0" operation="start" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x" call-id="7" rc-code="0" interval="0" ${RAN}/>
        </lrm_resource>
      </lrm_resources></lrm>
    </node_state>
  </status>
</cib>
`;

const runCrmResource = (...args: readonly string[]) => runToolOnCib(tool, CIB, ...args);

test('digests are those of the current parameters, with overrides from the command line', async () => {
  const { out } = await runCrmResource('--digests', '-r', 'a', '-N', 'n1', '--output-as=xml');
  // Digests printed by Pacemaker 2.1.5.
  assert.match(out, /<digests resource="a" node="n1" task="start" interval="0ms">/);
  assert.match(out, /type="nonreloadable" hash="5de1fd72a2e7762ed41543231034f6d7"/);
  const overridden = await runCrmResource('--digests', '-r', 'a', '-N', 'n1', 'fake=0', '--output-as=xml');
  assert.match(overridden.out, /type="all" hash="3acdbe4c12734ebeb1251a59545af936"/);
  assert.match(overridden.out, /type="nonprivate" hash="279c477dbc38c621904a00ab9e599b2f"/);
  const recurring = await runCrmResource(
    ...['--digests', '-r', 'a', '-N', 'n1', 'fake=0', 'CRM_meta_interval=10000', 'CRM_meta_timeout=20000'],
  );
  assert.equal(recurring.out.split('\n')[0], '720718e8d715d5d3be1403cbbcb953bc (all parameters)');
  assert.deepEqual(await runCrmResource('--digests', '-r', 'a').then(({ exit, err }) => [exit, err]), [
    'usage',
    'crm_resource: Must supply a node name with -N\n',
  ]);
});

test('an agent validates parameters from the command line', async () => {
  // The default state file can belong to root.
  const state = ['--option', `state=${join(tmpdir(), 'Dummy-test.state')}`];
  const described = ['--validate', '--class', 'ocf', '--provider', 'pacemaker', '--agent', 'Dummy', ...state];
  const good = await runCrmResource(...described);
  assert.deepEqual(
    [good.exit, good.out],
    ['ok', 'Operation validate (ocf:pacemaker:Dummy) returned 0 (ok)\n'],
  );
  const bad = await runCrmResource(...described, '--option', 'op_sleep=long', '--output-as=xml');
  assert.equal(bad.exit, 'not-configured');
  assert.match(bad.out, /<agent-status code="6" message="not configured" execution_code="0"/);
});

for (const [args, message] of [
  [['--validate', '--class', 'ocf', '--agent', 'Dummy'], 'ocf::Dummy is not a known resource'],
  [['--class', 'ocf', '-r', 'a'], '--resource cannot be used with --class, --agent, and --provider'],
  [['--class', 'ocf'], '--class, --agent, and --provider can only be used with --validate and --force-*'],
  [['--validate', '-r', 'a', 'word'], "Error parsing 'word' as a name=value pair"],
] as const) {
  test(`usage error: ${args.join(' ')}`, async () => {
    const { exit, err } = await runCrmResource(...args);
    assert.deepEqual([exit, err], ['usage', `crm_resource: ${message}\n`]);
  });
}

test('the list of colocated resources ends at a loop', async () => {
  const { out } = await runCrmResource('-A', '-r', 'a');
  assert.equal(
    out,
    `Resources colocated with a:
  * d (score=INFINITY, id=da)
    * Resources colocated with d:
      * b (score=INFINITY, id=bd)
        * Locations:
          * Node n1 (score=INFINITY, id=at, rsc=b)
        * Resources colocated with b:
          * a (id=ab - loop)
Resources a is colocated with:
  * b (score=INFINITY, id=ab)
    * Locations:
      * Node n1 (score=INFINITY, id=at, rsc=b)
    * Resources b is colocated with:
      * d (score=INFINITY, id=bd)
        * Resources d is colocated with:
          * a (id=da - loop)
`,
  );
});

test('a meta-attribute is set on the resource where it takes effect', async () => {
  const set = ['-m', '-p', 'is-managed', '-v', 'true'];
  const child = await runCrmResource('-r', 'c', ...set);
  assert.match(child.out, /^A value for 'is-managed' already exists in child 'p', performing update on that/);
  assert.match(child.cib, /<nvpair id="p-m-m" name="is-managed" value="true"\/>/);
  const forced = await runCrmResource('-r', 'c', ...set, '--force');
  assert.match(forced.out, /^Set 'c' option: id=c-meta_attributes-is-managed set=c-meta_attributes/);
  const group = await runCrmResource('-r', 'g', ...set);
  assert.match(group.out, /^Set 'g1' option: id=g1-m-m name=is-managed value=true\nSet 'g' option: /);
});

test("the id of an anonymous clone's primitive selects all instances", async () => {
  assert.equal(
    (await runCrmResource('-W', '-r', 'p')).out,
    'resource p is running on: n1\nresource p is running on: n2\n',
  );
  const moved = await runCrmResource('-M', '-r', 'p:0', '-N', 'n2');
  assert.deepEqual(
    [moved.exit, moved.err.split('\n')[0]],
    ['invalid-parameter', "crm_resource: Cannot operate on clone resource instance 'p:0'"],
  );
});

test('only the operations of active resources are listed, unless all are requested', async () => {
  assert.doesNotMatch((await runCrmResource('-O', '-r', 'd')).out, /d_/);
  assert.match((await runCrmResource('-o', '-r', 'd')).out, /d_monitor_1000 .*\n.*d_stop_0 /);
});

test('--why reports an unhealthy node', async () => {
  const { out } = await runCrmResource('-Y', '-r', 'b', '-N', 'n2');
  assert.match(out, /'b' cannot run on unhealthy nodes due to node-health-strategy='migrate-on-red'/);
  const xml = (await runCrmResource('-Y', '-r', 'b', '-N', 'n2', '--output-as=xml')).out;
  assert.match(xml, /<reason>\s*<check id="b" unhealthy="true"\/>/);
});

test('--wait succeeds if there are no pending actions', async () => {
  const { exit, out } = await runToolOnCib(tool, '<cib validate-with="pacemaker-3.9"/>', '--wait');
  assert.deepEqual([exit, out], ['ok', '']);
});

test('--restart requires a running cluster', async () => {
  const { exit, cib } = await runCrmResource('--restart', '-r', 'p');
  assert.deepEqual([exit, cib], ['disconnected', CIB]);
});

test('metadata is printed unchanged', async () => {
  const { out } = await runCrmResource('--show-metadata', 'ocf:pacemaker:Dummy', '--output-as=xml');
  assert.match(out, /<metadata>&lt;\?xml version="1.0"\?&gt;\s*&lt;resource-agent name="Dummy"/);
});

test("--why prints explanations below Pacemaker's reasons", async () => {
  const { out, exit } = await runToolOnCib(tool, CIB, '--why', '-r', 'b');
  assert.equal(exit, 'ok');
  assert.match(out, /^Resource b is not running\n {2}b is not running and cannot start now\n/);
  assert.match(out, /fencing is enabled, but no fence device is configured/);
});

test('--why prints the explanation for one node as JSON', async () => {
  const { out } = await runToolOnCib(tool, CIB, '--why', '-r', 'b', '-N', 'n2', '--output-as=json');
  const { question, answers } = JSON.parse(out);
  assert.deepEqual(question, { about: 'resource', resource: 'b', node: 'n2' });
  assert.equal(answers[0].node, 'n2');
  assert.ok(answers[0].reasons.some(({ kind }: { kind: string }) => kind === 'health'));
});

test('every query of an unknown node fails', async () => {
  for (const query of ['--list', '--list-operations', '--locate']) {
    const { exit, err } = await runToolOnCib(tool, CIB, query, '-r', 'a', '-N', 'n9');
    assert.equal(exit, 'no-such-object', query);
    assert.match(err, /Node 'n9' not found/);
  }
});

test('--element reads and sets an XML attribute of the resource', async () => {
  assert.equal((await runCrmResource('-r', 'b', '--element', '-g', 'type')).out, 'Dummy\n');
  const { cib } = await runCrmResource('-r', 'b', '--element', '-p', 'description', '-v', 'shop');
  assert.match(cib, /<primitive id="b"[^>]* description="shop"/);
});

test('a ban that exceeds the limit of the CIB names that limit', async () => {
  const full = CIB.replace(
    'validate-with="pacemaker-3.9"',
    `validate-with="none" filling="${'x'.repeat(2 ** 25)}"`,
  );
  const { err } = await runToolOnCib(tool, full, '--ban', '-r', 'a', '-N', 'n1');
  assert.match(err, /The CIB would have \d+ characters; the limit is 33554432/);
});

for (const [schema, rest] of [
  ['2.25', ''],
  ['2.42', ' node-attribute="#uname"'],
])
  test(`the XML of constraints follows the output schema ${schema}`, async context => {
    const file = join(createTestFolder(context), 'cib.xml');
    writeFileSync(file, CIB);
    const environment = { CIB_file: file, output_grammar: `crm_resource-${schema}.rng` };
    const { out } = await runTool(tool, ['-a', '-r', 'b', '--output-as=xml'], environment);
    assert.deepEqual(out.split(/\n */).slice(1, 4), [
      '<constraints>',
      '<rsc_location node="n1" rsc="b" id="at" score="INFINITY"/>',
      `<rsc_colocation id="ab" rsc="a" with-rsc="b" score="INFINITY"${rest}/>`,
    ]);
  });
