import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { tool as cibadmin } from './cibadmin.ts';
import { tool as crmVerify } from './crm-verify.ts';
import { executeTool } from './shared/tool.ts';

const folder = mkdtempSync(join(tmpdir(), 'cibadmin-'));
after(() => rmSync(folder, { recursive: true, force: true }));
const file = join(folder, 'cib.xml');

const DUMMY = 'class="ocf" provider="heartbeat" type="Dummy"';
const CIB = `<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="5" num_updates="3" admin_epoch="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="s">
        <nvpair id="o1" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes/>
    <resources>
      <primitive id="a" ${DUMMY}/>
      <primitive id="b" ${DUMMY}/>
    </resources>
    <constraints/>
  </configuration>
  <status/>
</cib>
`;

async function runOnCibFile(tool: typeof cibadmin | typeof crmVerify, args: readonly string[]) {
  const output = { out: '', err: '' };
  const invocation = {
    args,
    environment: { CIB_file: file },
    writeOutput: (text: string) => {
      output.out += text;
    },
    writeError: (text: string) => {
      output.err += text;
    },
  };
  const exit =
    tool === cibadmin ? await executeTool(cibadmin, invocation) : await executeTool(crmVerify, invocation);
  return { exit, ...output };
}

const runCibadmin = async (...args: readonly string[]) => {
  writeFileSync(file, CIB);
  return runOnCibFile(cibadmin, args);
};

test('a query prints the CIB, a section, an element or paths', async () => {
  assert.equal((await runCibadmin('-Ql')).out, CIB);
  assert.equal(
    (await runCibadmin('-Q', '-A', "//nvpair[@id='o1']")).out,
    '<nvpair id="o1" name="stonith-enabled" value="false"/>\n',
  );
  assert.equal((await runCibadmin('--query', '--scope', 'resources', '-n')).out, '<resources/>\n');
  assert.equal(
    (await runCibadmin('-Q', '-e', '--xpath=//primitive')).out,
    "/cib/configuration/resources/primitive[@id='a']\n/cib/configuration/resources/primitive[@id='b']\n",
  );
});

test("a query for a missing section fails with Pacemaker's exit code and message", async () => {
  assert.deepEqual(await runCibadmin('-Q', '-o', 'tags'), {
    exit: 'no-such-object',
    out: '',
    err: 'Call failed: No such device or address\n',
  });
});

test('a change is saved in the file with a new version', async () => {
  assert.equal((await runCibadmin('-C', '-o', 'resources', '-X', `<primitive id="c" ${DUMMY}/>`)).exit, 'ok');
  const savedCib = readFileSync(file, 'utf8');
  assert.match(savedCib, /epoch="6" num_updates="0"/);
  assert.match(savedCib, /<primitive id="c"/);
});

test('an invalid change is not saved', async () => {
  const { exit, err } = await runCibadmin(
    '-C',
    '-o',
    'constraints',
    '-X',
    '<rsc_location id="l" rsc="zz" node="n" score="1"/>',
  );
  assert.equal(exit, 'config');
  assert.match(err, /^Call failed: Update does not conform to the configured schema\n/);
  assert.match(err, /rsc_location l: IDREF attribute rsc references an unknown ID "zz"/);
  assert.equal(readFileSync(file, 'utf8'), CIB);
});

test('dangerous commands require --force', async () => {
  for (const args of [['-E'], ['--upgrade'], ['-d', '--xpath', '//nvpair']]) {
    assert.equal((await runCibadmin(...args)).exit, 'unsafe');
  }
  assert.equal((await runCibadmin('-E', '--force')).exit, 'ok');
});

test('the creation of an existing element fails and prints it', async () => {
  const { exit, out } = await runCibadmin('-C', '-o', 'resources', '-X', '<primitive id="a"/>');
  assert.equal(exit, 'exists');
  assert.match(
    out,
    /<failed_update id="a" object_type="primitive" operation="cib_create" reason="File exists">/,
  );
});

test('an empty CIB and digests are printed without a cluster', async () => {
  assert.match(
    (await runCibadmin('--empty')).out,
    /^<cib crm_feature_set="3\.16\.1" validate-with="pacemaker-3\.9" epoch="1"/,
  );
  assert.equal((await runCibadmin('-5', '-X', '<parameters/>')).out, 'f2317cad3d54cec5d7d7aa7d0bf35cf8\n');
  assert.equal((await runCibadmin('-5')).exit, 'usage');
});

test('unexpected operands and changes of unknown sections are usage errors', async () => {
  assert.equal((await runCibadmin('-Q', 'foo')).exit, 'usage');
  assert.equal((await runCibadmin('-D', '-o', 'foo', '-X', '<primitive id="a"/>')).exit, 'usage');
});

const runCrmVerify = (...args: readonly string[]) => runOnCibFile(crmVerify, args);

test('crm_verify prints nothing for a valid configuration', async () => {
  assert.deepEqual(await runCrmVerify('-X', CIB), { exit: 'ok', out: '', err: '' });
});

test('crm_verify prints the line of a schema error like libxml2', async () => {
  const { exit, err } = await runCrmVerify('-VV', '-X', CIB.replace('id="b"', 'id="b" foo="1"'));
  assert.equal(exit, 'config');
  assert.match(err, /^Entity: line 11: element primitive: Relax-NG validity error : Invalid attribute foo/);
  assert.match(err, /crm_verify: Errors found during check: config not valid\n$/);
});

test('crm_verify prints the details of errors only with -V', async () => {
  const invalidCib = CIB.replace('value="false"', 'value="maybe"');
  assert.equal(
    (await runCrmVerify('-X', invalidCib)).err,
    'crm_verify: Errors found during check: config not valid\n-V may provide more details\n',
  );
  assert.match(
    (await runCrmVerify('-V', '-X', invalidCib)).err,
    /^error: Using default value for cluster option 'stonith-enabled'/,
  );
});

test('crm_verify requires a complete configuration', async () => {
  assert.equal((await runCrmVerify()).exit, 'error');
  assert.equal((await runCrmVerify('-X', '<a/>')).exit, 'protocol');
  assert.equal((await runCrmVerify('-x', join(folder, 'none'))).exit, 'error');
  writeFileSync(file, CIB);
  assert.equal((await runCrmVerify('-L')).exit, 'ok');
});

test('pcs finds --update-status in the help, and its patch changes the configuration and the status', async () => {
  assert.match((await runCibadmin('--help-all')).out, /--update-status/);

  const patch = `<diff format="2">
    <change operation="delete" path="/cib/configuration/resources/primitive[@id='b']"/>
    <change operation="create" path="/cib/status" position="0"><node_state id="1"/></change>
  </diff>`;
  assert.equal((await runCibadmin('--patch', '--update-status', '--xml-text', patch)).exit, 'ok');
  const stored = readFileSync(file, 'utf8');
  assert.doesNotMatch(stored, /id="b"/);
  assert.match(stored, /<node_state id="1"/);
});
