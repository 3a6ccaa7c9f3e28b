/** The queries of agents, from a shell through the client in C to the tools in `pacemakerd`. */
import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import { formatXml } from '../src/core/xml/format.ts';
import { CommandListener } from '../src/host/ipc/command-listener.ts';
import { runTool } from '../src/programs/run-tool.ts';
import { tool as crmMon } from '../src/tools/crm-mon.ts';
import { tool as crmResource } from '../src/tools/crm-resource.ts';
import { createLargeCib } from '../test/support/data/large-cib.ts';
import { runToolOnCib } from '../test/support/data/run-tool-on-cib.ts';
import { compileCommandClient } from './command-client.ts';

const AGENTS = '/usr/lib/ocf/resource.d/heartbeat';
const PIPED_CIB = `CIB_file=<(cibadmin -Q | sed 's/validate-with="[^"]*"/validate-with="none"/')`;
const skip = spawnSync('cc', ['--version']).status === 0 ? false : 'no C compiler is installed';
const folder = mkdtempSync(join(tmpdir(), 'queries-'));
const cib = createLargeCib({ nodes: 2, resources: 2, kind: 'primitives', isRunning: true });
const listener = new CommandListener(command =>
  runTool(command, { request: async ({ kind }) => ({ ok: true, output: kind === 'cib' ? cib : undefined }) }),
);

before(async () => {
  if (skip) return;
  writeFileSync(join(folder, 'client'), compileCommandClient(join(folder, 'socket')), { mode: 0o755 });
  writeFileSync(
    join(folder, 'launch'),
    '#!/bin/sh\necho launched $([ -z "$CIB_file" ] || wc -c <$CIB_file)\n',
    { mode: 0o755 },
  );
  for (const name of ['cibadmin', 'crm_mon', 'crm_resource']) symlinkSync('client', join(folder, name));
  await listener.listen(join(folder, 'socket'));
});
after(() => {
  listener.close();
  rmSync(folder, { recursive: true });
});

const run = async (command: string): Promise<string> =>
  (await promisify(execFile)('bash', ['--norc', '-c', `PATH=${folder}:$PATH; ${command}`])).stdout;

/** The calls that print the status once or read a parameter, with values in the place of their variables. */
function listQueries(script: string): readonly string[] {
  const code = script.replace(/^\s*#.*|\\+\n/gm, '').replaceAll('$CRM_RESOURCE', 'crm_resource');
  return (code.match(/\bcrm_(?:mon(?:_no_validation)?|resource) +-[-\w $"=]*?(?= *(?:\d?>|[|`)\n]))/g) ?? [])
    .filter(call => / (?:-g|--get-parameter|-1X?|--as-xml)\b/.test(call))
    .flatMap(call => ['--as-xml', '--output-as=xml'].map(option => call.replace('$XMLOPT', option)))
    .map(call => call.replace(/\$\w+/g, 'rsc0').replace('crm_mon_no_validation', `${PIPED_CIB} crm_mon`));
}

test('no query of an installed agent starts Node.js', {
  skip: skip || (!existsSync(`${AGENTS}/galera`) && 'resource-agents is not installed'),
}, async () => {
  const queries = new Set(
    globSync(`${AGENTS}/*`)
      .filter(existsSync)
      .flatMap(path => listQueries(readFileSync(path, 'utf8'))),
  );
  assert.ok(queries.size >= 6, [...queries].join('\n'));
  for (const query of queries)
    assert.match(await run(`${query} 2>&1`), /<resource id="rsc0"|not found for 'rsc0'/, query);
});

test('a piped copy of the CIB gives the output of a process that reads it', { skip }, async () => {
  const omitTime = (text: string) => text.replace(/<last_update [^>]*>/, '');
  for (const option of ['--as-xml', '--output-as=xml']) {
    const { out } = await runToolOnCib(crmMon, formatXml(cib), '-1', option);
    assert.equal(omitTime(await run(`${PIPED_CIB} crm_mon -1 ${option}`)), omitTime(out));
  }
});

test('the everyday queries print what a process prints', { skip }, async () => {
  // A file has no daemon, and the clock goes on.
  const normalize = (text: string) => text.replace(/^.*(?:Stack|Last updated):.*\n/gm, '');
  for (const [tool, lines] of [
    [
      crmMon,
      ['-1', '-1Arf', '-1 -n -t -R', '-1 -b -Q', '-1 --include=all --exclude=nodes', '-1 --resource rsc1'],
    ],
    [crmResource, ['-L', '--list-raw', '-O -r rsc0', '-q -r rsc1', '-W -r rsc0 --output-as=xml']],
  ])
    for (const line of lines) {
      const { out } = await runToolOnCib(tool, formatXml(cib), ...line.split(' '));
      assert.match(out, /rsc|Dummy/, line);
      assert.equal(normalize(await run(`${tool.definition.name} ${line}`)), normalize(out), line);
    }
});

test('a process gets the whole content of any other pipe', { skip }, async () => {
  for (const [source, bytes] of [
    ['yes', 0],
    ['yes', 100_000],
    ['yes', 3_000_000],
    ['cat /dev/zero', 10],
  ])
    assert.equal(await run(`CIB_file=<(${source} | head -c ${bytes}) crm_mon -1X`), `launched ${bytes}\n`);
});

test('a caller in another time zone gets a process, as do other options of crm_mon', { skip }, async () => {
  assert.equal(await run('crm_resource -r rsc1 -g fake'), 'rsc1\n');
  for (const command of [
    'TZ=XYZ-3:17 crm_resource -r rsc1 -g fake',
    'TZ=XYZ-3:17 crm_mon -1X',
    'TZ=XYZ-3:17 crm_mon -1',
    'CIB_shadow=trial crm_mon -1',
    'crm_mon -r',
    'crm_mon -X -x file',
  ])
    assert.equal(await run(command), 'launched\n', command);
});
