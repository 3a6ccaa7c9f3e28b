/** The commands that `pacemakerd` runs itself, against the same commands in a process of their own. */
import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { chmodSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { compileCommandClient } from '../../packaging/command-client.ts';
import { pathsOf } from '../../src/core/model/node-paths.ts';
import { needsLinux } from '../support/hosts/needs-linux.ts';
import { createTestFolder } from '../support/hosts/test-folder.ts';
import { RunningDemo } from './running-demo.ts';

const BIN = join(import.meta.dirname, '../../bin');

/** `$TOOLS` has the links to the client in C. Its launcher fails, unless the variable `MAY_LAUNCH` is set. */
const IN_DAEMON = '$TOOLS/';
const IN_PROCESS = 'env MAY_LAUNCH=1 $TOOLS/launch ';
const IN_EITHER = 'env MAY_LAUNCH=1 $TOOLS/';

const AS_READER = 'setpriv --reuid nobody --regid haclient --clear-groups ';

const CONFIGURATION = `primitive hidden ocf:pacemaker:Dummy
role reader deny xpath:"//*[@id='hidden']" read xpath:/cib
acl_target nobody reader
property enable-acl=true`;

const QUERIES = Object.entries({
  crm_mon: ['-1', '-1Arf', '-1 -ntRL -m3 -I tickets', '--output-as xml -n', '-1 -I wrong'],
  crm_resource: [
    '-L',
    '-l',
    '-o -N pannier',
    '-q -r ms-Data-R0',
    '-w -r hidden',
    '-W -r none --output-as=xml',
  ],
  crmadmin: ['-D', '-BN', '-P --output-as=xml'],
  stonith_admin: ['-L', '-V -H pannier --output-as=xml', '-h 1 -n'],
}).flatMap(([tool, lines]) => lines.map(line => `${tool} ${line}`));

/** A second run finds the same configuration. */
const CHANGES = [
  '-r res-Data-R0 --meta -p priority -v 2',
  '-r res-Data-R0 --meta -d priority',
  '-r hidden -z -p cpu -v 1 --output-as=xml',
  '-r hidden -z -d cpu',
  '-r res-Web -p port',
  '-r res-Web -C -N none',
  '-r res-Web -C',
  '-r hidden -R -N pannier',
].map(line => `crm_resource ${line}`);

const succeeds = (script: string): boolean => spawnSync('sh', ['-c', script]).status === 0;
const skip =
  needsLinux || (!succeeds('cc --version && script --version') && 'it needs a C compiler and script');

const omitClock = (text: string): string =>
  text.replace(/(Last updated:|last_update time=|last_updated=).*/g, '$1');

async function startCluster(context) {
  const demo = await RunningDemo.start({ nodes: 1, timeoutSeconds: 300 });
  context.after(() => demo.stop());
  const [node, tools] = [demo.nodeFolder('pannier'), createTestFolder(context)];

  const launcher = `#!/bin/sh\n[ -n "$MAY_LAUNCH" ] || exit 99\nPCMK_node_folder=${node} exec ${BIN}/launch "$@"\n`;
  writeFileSync(join(tools, 'launch'), launcher, { mode: 0o755 });
  writeFileSync(join(tools, 'client'), compileCommandClient(pathsOf(node).commandSocket), { mode: 0o755 });
  for (const name of ['crm_mon', 'crm_resource', 'crmadmin', 'stonith_admin'])
    symlinkSync('client', join(tools, name));
  for (const folder of [tools, demo.folder, node]) chmodSync(folder, 0o755);

  writeFileSync(join(tools, 'changes.crm'), CONFIGURATION);
  await demo.runTool('crm', ['-F', '-w', 'configure', 'load', 'update', join(tools, 'changes.crm')]);

  const run = async (script: string): Promise<string> =>
    (await promisify(execFile)('sh', ['-c', script], { cwd: tools, env: { ...process.env, TOOLS: tools } }))
      .stdout;

  /** Returns both streams and the exit status of each command. */
  async function observe(prefix: string, commands: readonly string[]): Promise<string> {
    const scripts = commands.map(
      command => `${prefix}${command} 2>errors; echo "exit $?"; sed s/^/stderr:/ errors`,
    );
    return omitClock(await run(scripts.join('\n')));
  }
  return { demo, run, observe };
}

test('everyday commands need no Node.js, and behave as they do with it', { skip }, async context => {
  const { demo, run, observe } = await startCluster(context);

  await context.test('queries, changes and errors', async () => {
    for (const commands of [QUERIES, CHANGES])
      assert.equal(await observe(IN_DAEMON, commands), await observe(IN_PROCESS, commands));
    await demo.runTool('crm_resource', ['--wait']);
  });

  await context.test('a caller on a terminal, or with variables', async () => {
    const commands = ['crm_mon -1t', 'crm_resource -l', 'crmadmin -N', 'stonith_admin -L'];
    const observeOnTerminal = (prefix: string) =>
      observe(
        'script -qec ',
        commands.map(command => `"${prefix}${command}" /dev/null </dev/null`),
      );
    assert.equal(await observeOnTerminal(IN_DAEMON), await observeOnTerminal(IN_PROCESS));

    for (const variable of ['TZ=Asia/Kathmandu ', 'CIB_user=nobody ', 'CIB_file=missing.xml '])
      assert.equal(
        await observe(variable + IN_EITHER, commands),
        await observe(variable + IN_PROCESS, commands),
      );
  });

  await context.test(
    'a frozen pacemakerd delays no query of a file, and drops an interrupted change',
    async () => {
      await run(`${IN_PROCESS}cibadmin -Q >copy.xml`);
      const daemon = demo.findDaemon('pannier', 'pacemakerd');
      const output = await run(`kill -STOP ${daemon}
      ${IN_EITHER}crm_mon -1 >status &
      timeout 0.5 ${IN_DAEMON}crm_resource -r hidden --meta -p description -v interrupted; echo "exit $?"
      timeout 30 ${IN_EITHER}crm_mon -1 -x copy.xml | grep -c 'Current DC'
      kill -CONT ${daemon}; wait; grep -c 'Current DC' status`);
      assert.equal(output, 'exit 124\n1\n1\n');

      await demo.runTool('crm_resource', ['--wait']);
      assert.doesNotMatch(await demo.runTool('cibadmin', ['-Q']), /interrupted/);
    },
  );
});

test('everyday commands obey ACLs as they do with Node.js', {
  skip:
    skip ||
    (!succeeds(`${AS_READER}test -x ${BIN}/launch`) &&
      'it needs root, the group haclient, and a readable clone'),
}, async context => {
  const { observe } = await startCluster(context);
  const commands = [...QUERIES, ...CHANGES];
  assert.equal(
    await observe(AS_READER + IN_DAEMON, commands),
    await observe(AS_READER + IN_PROCESS, commands),
  );

  assert.doesNotMatch(await observe(AS_READER + IN_DAEMON, ['crm_resource -l']), /hidden/);
  assert.match(
    await observe(AS_READER + IN_DAEMON, ['crm_resource -r res-Web -m -p priority -v 1']),
    /^exit 4$/m,
  );
});
