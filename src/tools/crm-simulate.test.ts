import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { runToolOnCib } from '../../test/support/data/run-tool-on-cib.ts';
import { tool } from './crm-simulate.ts';

const DUMMY = 'class="ocf" provider="pacemaker" type="Dummy"';
const createCib = (inside: {
  readonly resources?: string;
  readonly status?: string;
  readonly nodes?: string;
}): string => `<cib
  crm_feature_set="3.16.1" validate-with="pacemaker-3.9" have-quorum="1" epoch="5" num_updates="3" admin_epoch="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="s"><nvpair id="s-f" name="stonith-enabled" value="false"/></cluster_property_set>
    </crm_config>
    <nodes>${inside.nodes ?? ''}</nodes>
    <resources>${inside.resources ?? ''}</resources>
    <constraints/>
  </configuration>
  <status>${inside.status ?? ''}</status>
</cib>
`;

test('--in-place saves the simulated CIB with a new version', async () => {
  const inPlace = await runToolOnCib(tool, createCib({}), '-L', '--in-place', '--node-up=n1');
  assert.equal(inPlace.exit, 'ok');
  assert.match(inPlace.cib, /<cib [^>]*epoch="6" num_updates="0"/);
  assert.match(inPlace.cib, /<node_state id="n1" uname="n1" in_ccm="true" crmd="online"/);
  const simulated = await runToolOnCib(tool, createCib({}), '-L', '-S', '--node-up=n1');
  assert.equal(simulated.cib, createCib({}), '--simulate does not change the file');
});

test('the node list is omitted if there are no nodes', async () => {
  const { out } = await runToolOnCib(tool, createCib({}), '-L');
  assert.equal(out, 'Current cluster status:\n  * Full List of Resources:\n    * No resources\n');
});

test('an injected result applies to the clone instance on the node', async () => {
  const history = (node: string) => `<node_state id="${node}" uname="${node}" in_ccm="true" crmd="online"
    join="member" expected="member"><lrm id="${node}"><lrm_resources><lrm_resource id="p" ${DUMMY}>
    <lrm_rsc_op id="p_last_0" operation_key="p_start_0" operation="start" transition-key="1:1:0:x"
    transition-magic="0:0;1:1:0:x" call-id="7" rc-code="0" op-status="0" interval="0"
    crm_feature_set="3.16.1" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
    </lrm_resource></lrm_resources></lrm></node_state>`;
  const resources = `<clone id="c"><primitive id="p" ${DUMMY}><operations><op id="m" name="monitor" interval="10s"/></operations></primitive></clone>`;
  const nodes = '<node id="n1" uname="n1"/><node id="n2" uname="n2"/>';
  const document = createCib({ nodes, resources, status: history('n1') + history('n2') });
  const { out } = await runToolOnCib(tool, document, '-L', '-S', '-i', 'p_monitor_10000@n2=7');
  assert.match(out, /Injecting attribute fail-count-p#monitor_10000=1 into \/node_state 'n2'/);
  assert.match(out, /\* Recover {4}p:1 +\( +n2 \)/);
});

const STOPPED = createCib({
  nodes: '<node id="n1" uname="n1"/>',
  resources: `<primitive id="p" ${DUMMY}><meta_attributes id="m"><nvpair id="m-t" name="target-role" value="Stopped"/></meta_attributes></primitive>`,
  status: '<node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>',
});

test('--why prints the reasons and a remedy', async () => {
  const { out, exit } = await runToolOnCib(tool, STOPPED, '-L', '--why', 'p');
  assert.equal(exit, 'ok');
  assert.equal(
    out,
    [
      'p is not running and will not be started',
      '  * target-role of p is Stopped',
      '  To change this: set target-role=Started for p',
      '    Result: p will run on n1',
      '',
    ].join('\n'),
  );
});

test('--why prints the reasons and the remedy as JSON', async () => {
  const { out } = await runToolOnCib(tool, STOPPED, '-L', '--why', 'p', '--output-as=json');
  const { answers } = JSON.parse(out);
  assert.deepEqual(answers[0].reasons[0].undo, [
    { kind: 'set-meta', resource: 'p', name: 'target-role', value: 'Started' },
  ]);
  assert.equal(answers[0].remedy.outcome, 'p will run on n1');
});

test('--why-action fails if the action is not planned', async () => {
  const { exit, err } = await runToolOnCib(tool, STOPPED, '-L', '--why-action', 'p_start_0');
  assert.deepEqual([exit, err], ['no-such-object', "crm_simulate: Action 'p_start_0' is not in the plan\n"]);
  const json = await runToolOnCib(tool, STOPPED, '-L', '--output-as=json');
  assert.equal(json.exit, 'usage');
});

test('a CIB with an older schema keeps it when the result is saved', async () => {
  const oldCib = createCib({ nodes: '<node id="n1" uname="n1" type="normal"/>' }).replace('-3.9', '-1.3');
  const { exit, cib: savedCib } = await runToolOnCib(tool, oldCib, '-LQX');
  assert.equal(exit, 'ok');
  assert.match(savedCib, /validate-with="pacemaker-1\.3"[\s\S]*<node id="n1" uname="n1" type="normal"\/>/);
});

test('an invalid injection is reported, and the simulation continues', async () => {
  const { exit, err, out } = await runToolOnCib(tool, STOPPED, '-L', '-i', 'x_monitor_0@n1=1', '-i', 'odd');
  assert.equal(exit, 'ok');
  assert.equal(err, 'Invalid resource name: x\nInvalid operation spec: odd.  Only found 1 fields\n');
  assert.match(out, /Performing Requested Modifications:\n {2}\* Injecting x_monitor_0@n1=1/);
});

test('start-failure-is-fatal determines the fail count of a failed start', async () => {
  const document = STOPPED.replace('Stopped"', 'Started"');
  const args = ['-L', '-S', '-F', 'p_start_0@n1=1'];
  const fatal = await runToolOnCib(tool, document, ...args);
  assert.match(fatal.out, /Injecting attribute fail-count-p#start_0=INFINITY into \/node_state 'n1'/);
  const option = '<nvpair id="s-x" name="start-failure-is-fatal" value="false"/>';
  const notFatal = await runToolOnCib(
    tool,
    document.replace('</cluster_property_set>', `${option}$&`),
    ...args,
  );
  assert.match(notFatal.out, /Injecting attribute fail-count-p#start_0=1 into/);
});

test('an unknown schema is an error', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'schema-'));
  const file = join(folder, 'cib.xml');
  try {
    writeFileSync(file, STOPPED.replace('pacemaker-3.9', 'pacemaker-9.9'));
    const { exit, err } = await runToolOnCib(tool, STOPPED, '-x', file);
    assert.deepEqual([exit, err], ['error', `crm_simulate: ${file}: unknown schema pacemaker-9.9\n`]);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test('the exit code shows why a file cannot be read or written', async () => {
  const getExit = async (...args: string[]) => (await runToolOnCib(tool, STOPPED, ...args)).exit;
  assert.equal(await getExit('-x', '/nonexistent'), 'software');
  assert.equal(await getExit('--profile', '/nonexistent'), 'no-such-object');
  assert.equal(await getExit('-L', '--save-input', '/nonexistent/x'), 'no-such-object');
  assert.equal(await getExit('-L', '--save-graph', '/nonexistent/x'), 'io-error');
});

test('the DOT file contains optional actions with -a, and action numbers with -V', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'drawing-'));
  const file = join(folder, 'graph.dot');
  try {
    const started = STOPPED.replace('Stopped"', 'Started"').replace('<primitive', '<group id="g"><primitive');
    const grouped = started.replace('</primitive>', '$&</group>');
    const createDotFile = async (...args: string[]): Promise<string> => {
      await runToolOnCib(tool, grouped, '-L', ...args, '-D', file);
      return readFileSync(file, 'utf8');
    };
    assert.match(
      await createDotFile('-aV'),
      /"g_stop_0 \(\d+\)" \[ style=dashed color="blue" fontcolor="orange"\]/,
    );
    assert.ok(!(await createDotFile()).includes('g_stop_0'));
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test('a saved CIB has a higher epoch if the configuration has changed, otherwise a higher num_updates', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'output-'));
  const file = join(folder, 'cib.xml');
  const getSavedVersion = async (...args: string[]): Promise<string> => {
    writeFileSync(file, STOPPED);
    await runToolOnCib(tool, STOPPED, '-x', file, '-Q', ...args);
    return /(?<= )epoch.*num_updates="\d+"/.exec(readFileSync(file, 'utf8'))?.[0] ?? '';
  };
  try {
    assert.equal(await getSavedVersion('-X'), 'epoch="5" num_updates="4"');
    assert.equal(await getSavedVersion('-X', '-u', 'n2'), 'epoch="6" num_updates="0"');
    assert.equal(await getSavedVersion('-S', '-O', file, '-u', 'n2'), 'epoch="6" num_updates="0"');
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test('a transition graph with a loop is an error', async () => {
  const primitive = (id: string) => `<primitive id="${id}" ${DUMMY}/>`;
  const order = (first: string, then: string) =>
    `<rsc_order id="${first}${then}" first="${first}" then="${then}"/>`;
  const document = createCib({
    nodes: '<node id="n1" uname="n1"/>',
    resources: primitive('a') + primitive('b'),
    status: '<node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>',
  }).replace('<constraints/>', `<constraints>${order('a', 'b')}${order('b', 'a')}</constraints>`);
  const { exit, err, out } = await runToolOnCib(tool, document, '-L', '-S');
  assert.equal(err, 'Transition failed: terminated\nAn invalid transition was produced\n');
  assert.equal(exit, 'error');
  assert.match(out, /Revised Cluster Status:/);
  assert.equal((await runToolOnCib(tool, document, '-L', '-R')).exit, 'ok');
});

test('a CIB that turns the validation off gets a warning', async () => {
  const simulate = cib => runToolOnCib(tool, cib, '-L', '-S');
  const { exit, err } = await simulate(createCib({}).replace('pacemaker-3.9', 'none'));
  assert.equal(exit, 'ok');
  assert.match(err, /^Schema validation of configuration is disabled/);
  assert.equal((await simulate(createCib({}))).err, '');
});
