import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { runTool } from '../../../test/support/data/run-tool-on-cib.ts';
import { tool as cibadmin } from '../cibadmin.ts';
import { tool as crmAttribute } from '../crm-attribute.ts';
import { tool as crmError } from '../crm-error.ts';
import { tool as crmFailcount } from '../crm-failcount.ts';
import { tool as crmMon } from '../crm-mon.ts';
import { tool as crmResource } from '../crm-resource.ts';
import { tool as crmStandby } from '../crm-standby.ts';
import { tool as crmVerify } from '../crm-verify.ts';

const folder = mkdtempSync(join(tmpdir(), 'tool-'));
after(() => rmSync(folder, { recursive: true }));

const CIB = `<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1"><configuration><crm_config/>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
<resources><primitive id="web" class="lsb" type="x" description="shop"/></resources><constraints/></configuration>
<status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>`;

/** The environment of a host with a new CIB file and the output schema 2.`schema`, or without any. */
function createHost(schema?: number) {
  const host = mkdtempSync(join(folder, 'host-'));
  writeFileSync(join(host, 'cib.xml'), CIB);
  mkdirSync(join(host, 'api'));
  const grammar = `<externalRef href="status-2.0.rng"/><externalRef href="crm_mon-2.${schema}.rng"/>`;
  if (schema !== undefined) writeFileSync(join(host, 'api/api-result.rng'), grammar);
  return { CIB_file: join(host, 'cib.xml'), PCMK_schema_directory: host };
}

test('the status has the attributes of the schema that the host has', async () => {
  const listAttributes = async (schema?: number) => {
    const { out } = await runTool(
      crmMon,
      ['-r', '--show-description', '--output-as=xml'],
      createHost(schema),
    );
    const resource = /<resource .*/.exec(out)?.[0] ?? '';
    const names = ['maintenance', 'description', 'removed'].filter(name => resource.includes(` ${name}=`));
    return [/api-version="(.*?)"/.exec(out)?.[1], ...names, ...(out.match(/fencing-enabled/) ?? [])].join(
      ' ',
    );
  };
  assert.equal(await listAttributes(25), '2.25');
  assert.equal(await listAttributes(28), '2.28 maintenance');
  assert.equal(await listAttributes(41), '2.41 maintenance description removed');
  for (const schema of [42, 50, undefined])
    assert.equal(await listAttributes(schema), '2.42 maintenance description removed fencing-enabled');
});

test('only a host with the schema of Pacemaker 3 gets its further elements and codes', async () => {
  for (const [tool, line, pattern] of [
    [crmResource, '-r web -p port -v 80', /<resource-settings>\s*<primitive id="web">/],
    [cibadmin, '-Q -o nodes', /<output><!\[CDATA\[<nodes>/],
    [crmError, '--list --exit', /code="114"/],
  ] as const) {
    const run = async (schema: number) =>
      (await runTool(tool as typeof crmError, [...line.split(' '), '--output-as=xml'], createHost(schema)))
        .out;
    assert.match(await run(42), pattern);
    assert.doesNotMatch(await run(25), pattern);
  }
});

test('the XML of crm_verify has the problems', async () => {
  const { exit, out } = await runTool(crmVerify, ['-L', '--output-as=xml'], createHost(25));
  assert.equal(exit, 'config');
  assert.match(out, /<errors>.*<error>error: [^<]*(?:fenc|STONITH)/is);
});

test('--output-to gets the output of cibadmin, crm_standby and crm_failcount', async () => {
  const path = join(folder, 'output');
  for (const [tool, line, pattern] of [
    [cibadmin, '-Q', /^<cib /],
    [crmStandby, '-G -N n1', /name=standby value=off/],
    [crmFailcount, '-G -N n1 -r web', /name=fail-count-web value=0/],
  ] as const) {
    const args = [...line.split(' '), '--output-as=text', `--output-to=${path}`];
    assert.equal((await runTool(tool as typeof cibadmin, args, createHost())).out, '');
    assert.match(readFileSync(path, 'utf8'), pattern);
  }
});

test('everybody can read the status page, whatever the umask', async () => {
  const path = join(folder, 'status.html');
  const umask = process.umask(0o026);
  await runTool(crmMon, ['-1', '--output-as=html', `--output-to=${path}`], createHost());
  process.umask(umask);
  assert.equal(statSync(path).mode & 0o777, 0o644);
});

test('a word after a value is refused, and the CIB stays as it is', async () => {
  const host = createHost();
  const { exit, err } = await runTool(crmAttribute, ['-N', 'n1', '-n', 'room', '-v', 'north', 'wing'], host);
  assert.equal(exit, 'usage');
  assert.match(err, /extra word "wing" after the value of --update/);
  assert.equal(readFileSync(host.CIB_file, 'utf8'), CIB);
});

test('other extra words, and those of an agent, get a warning', async () => {
  for (const [line, variables] of [
    ['-n room -D north', {}],
    ['-n room -v north wing', { OCF_RESOURCE_INSTANCE: 'web' }],
  ] as const) {
    const { exit, err } = await runTool(crmAttribute, line.split(' '), { ...createHost(), ...variables });
    assert.equal(exit, 'ok');
    assert.match(err, /warning: extra words are ignored: (?:north|wing)\n/);
  }
});

test('in an agent, localhost, auto and an empty --promotion stand for its node and resource', async () => {
  const agent = { ...createHost(), OCF_RESKEY_CRM_meta_on_node: 'n1', OCF_RESOURCE_INSTANCE: 'web' };
  const run = async (args: readonly string[], variables = {}) =>
    (await runTool(crmAttribute, args, { ...agent, ...variables })).out;
  await run(['-N', 'localhost', '-p', '', '-v', '5']);
  assert.equal(await run(['-N', 'auto', '-l', 'reboot', '-n', 'master-web', '-Gq']), '5\n');
  const container = {
    OCF_RESKEY_CRM_meta_container_attribute_target: 'host',
    OCF_RESKEY_CRM_meta_physical_host: 'n2',
  };
  await run(['-l', 'forever', '-n', 'rack', '-v', 'left'], container);
  assert.equal(await run(['-N', 'n2', '-n', 'rack', '-Gq']), 'left\n');
});

test('--pattern changes and deletes permanent attributes', async () => {
  const host = createHost();
  const run = async (line: string) =>
    (await runTool(crmAttribute, `-t nodes -N n1 ${line}`.split(' '), host)).out;
  for (const line of ['-n rack-a -v 1', '-n rack-b -v 1', '-n room -v 1', '-P ^rack -v 2']) await run(line);
  assert.equal(await run('-Gq'), '2\n2\n1\n');
  await run('-P ^rack -D');
  assert.equal(await run('-Gq'), '1\n');
});
