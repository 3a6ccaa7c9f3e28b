import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runToolOnCib } from '../../test/support/data/run-tool-on-cib.ts';
import { REPETITION_VARIABLE } from '../core/messages/repeatable.ts';
import { tool } from './crm-attribute.ts';
import { executeTool } from './shared/tool.ts';

const CIB = `<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="5" num_updates="3" admin_epoch="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="s"><nvpair id="s-1" name="batch-limit" value="1"/></cluster_property_set>
      <cluster_property_set id="t"><nvpair id="t-1" name="batch-limit" value="2"/></cluster_property_set>
    </crm_config>
    <nodes><node id="1" uname="n1"/></nodes>
    <resources/>
    <constraints/>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-x" name="fail-count-x" value="1"/>
          <nvpair id="status-1-y" name="fail-count-y" value="2"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
`;

const runCrmAttribute = (...args: readonly string[]) => runToolOnCib(tool, CIB, ...args);
const PATTERN = ['-N', 'n1', '-P', 'fail-count-.*', '-l', 'reboot'];

test('a pattern selects all matching attributes', async () => {
  assert.equal(
    (await runCrmAttribute(...PATTERN, '-G')).out,
    'scope=status  name=fail-count-x value=1\nscope=status  name=fail-count-y value=2\n',
  );
  const set = await runCrmAttribute(...PATTERN, '-v', '10');
  assert.deepEqual([set.exit, set.cib.match(/name="fail-count-.*" value="10"/g)?.length], ['ok', 2]);
  const removed = await runCrmAttribute(...PATTERN, '-D');
  assert.equal(
    removed.out,
    'Deleted status attribute: id=status-1-x name=fail-count-x\nDeleted status attribute: id=status-1-y name=fail-count-y\n',
  );
  assert.doesNotMatch(removed.cib, /fail-count/);
});

test('several attributes with the same name require an id', async () => {
  const { exit, err } = await runCrmAttribute('-n', 'batch-limit', '-v', '3');
  assert.equal(exit, 'multiple-matches');
  assert.match(err, /^crm_attribute: Please choose from one of the matches below/);
  const chosen = await runCrmAttribute('-n', 'batch-limit', '-v', '3', '--attr-id', 't-1');
  assert.match(chosen.cib, /<nvpair id="t-1" name="batch-limit" value="3"\/>/);
});

test('characters that are invalid in an id are replaced like in Pacemaker', async () => {
  const { cib } = await runCrmAttribute('-N', 'n1', '-n', '#health-disk', '-v', 'red');
  assert.match(cib, /<nvpair id="nodes-1-\.health-disk" name="#health-disk" value="red"\/>/);
});

test('the name of a property of all objects is no lifetime', async () => {
  for (const lifetime of ['__proto__', 'constructor']) {
    const { exit, err } = await runCrmAttribute('-N', 'n1', '-n', 'size', '-v', '5', '-l', lifetime);
    assert.equal(exit, 'protocol');
    assert.match(err, /No message of desired type/);
  }
});

test('the last of --name and --promotion selects the attribute', async () => {
  const args = ['-N', 'n1', '-l', 'reboot', '-v', '3'];
  assert.match((await runCrmAttribute(...args, '-p', 'db', '-n', 'a')).cib, /name="a" value="3"/);
  assert.match((await runCrmAttribute(...args, '-n', 'a', '-p', 'db')).cib, /name="master-db" value="3"/);
});

test('the first permanent attribute of a remote node creates its element', async () => {
  const connection = '<primitive id="far" class="ocf" provider="pacemaker" type="remote"/>';
  const cib = CIB.replace('<resources/>', `<resources>${connection}</resources>`);
  const result = await runToolOnCib(tool, cib, '-N', 'far', '-l', 'forever', '-n', 'rack', '-v', '1');
  assert.match(result.cib, /<node id="far" uname="far" type="remote">/);
});

test('a missing cluster is no refusal if the first attempt at the command has begun its write', async () => {
  const run = async (variables: object) => {
    let error = '';
    const exit = await executeTool(tool, {
      args: ['--name', 'batch-limit', '--update', '3'],
      environment: { PCMK_node_folder: '/nonexistent', ...variables },
      writeOutput: assert.fail,
      writeError: text => (error += text),
    });
    assert.equal(exit, 'disconnected');
    return error;
  };
  assert.match(await run({}), /Could not connect to the CIB/);
  const error = await run({ [REPETITION_VARIABLE]: '1' });
  assert.match(error, /may have been applied/);
  assert.doesNotMatch(error, /Could not connect/);
});
