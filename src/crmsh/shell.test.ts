import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, renameSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { createBench } from '../../test/support/data/shell-fixture.ts';
import { tool as simulate } from '../tools/crm-simulate.ts';
import { executeTool } from '../tools/shared/tool.ts';
import { completeLine } from './shell/completion.ts';
import { runPipe } from './shell/interactive.ts';

const createInput = (text: string) => {
  const stream = new PassThrough();
  stream.end(text);
  return stream;
};

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const SAMPLE = 'scripts/sample-cluster.crm';

const CRM_VERIFY = '/usr/sbin/crm_verify';

for (const name of ['docs/examples/apache.crm', SAMPLE]) {
  test(`${name} is valid, and loading its printed text changes nothing`, async context => {
    const { crm, file, takeOutput, takeErrors, createShell } = createBench(context);
    assert.ok(await crm('configure', 'property', 'stonith-enabled=false'), takeErrors());
    assert.ok(await crm('configure', 'load', 'update', `${ROOT}${name}`), takeErrors());
    const cib = readFileSync(file, 'utf8');
    assert.ok(await crm('configure', 'show'));
    const shell = createShell(takeOutput());
    shell.session.isSingleCommand = true;
    assert.ok(await shell.executeWords(['configure', 'load', 'replace', '-']), takeErrors());
    assert.equal(readFileSync(file, 'utf8'), cib);
    const skip = !existsSync(CRM_VERIFY) && 'crm_verify of Pacemaker is not installed';
    await context.test('Pacemaker accepts it', { skip }, () => void execFileSync(CRM_VERIFY, ['-x', file]));
  });
}

test('crm status shows the resources of the sample cluster on their nodes', async context => {
  const { crm, file, takeErrors, takeOutput } = createBench(context);
  assert.ok(await crm('configure', 'load', 'update', `${ROOT}${SAMPLE}`), takeErrors());
  for (const [node, score] of [
    ['punnet', '1000'],
    ['pannier', '5'],
  ] as const) {
    assert.ok(await crm('node', 'attribute', node, 'set', 'pingd', '100'), takeErrors());
    assert.ok(await crm('node', 'attribute', node, 'set', 'master-res-Drbd-R0', score), takeErrors());
  }
  // The simulation writes a CIB in which all resources are started.
  const simulated = `${file}.simulated`;
  const args = ['-Q', '-S', '-x', file, '-O', simulated, '--node-up', 'punnet', '--node-up', 'pannier'];
  assert.equal(
    await executeTool(simulate, {
      args,
      environment: {},
      writeOutput: () => undefined,
      writeError: () => undefined,
    }),
    'ok',
  );
  renameSync(simulated, file);
  assert.ok(await crm('status', 'noheaders'), takeErrors());
  assert.equal(
    takeOutput().replace(/^.*?(?=Node List)/s, ''),
    `Node List:
  * Online: [ pannier punnet ]

Active Resources:
  * Resource Group: grp-Ip-Fs-Mysql:
    * res-Wmysql3-IP	(ocf:heartbeat:IPaddr2):	 Started punnet
    * res-Wmysql3-Fs	(ocf:heartbeat:Filesystem):	 Started punnet
    * res-Mysql	(ocf:heartbeat:mysql):	 Started punnet
  * Clone Set: ms-Drbd-R0 [res-Drbd-R0] (promotable):
    * Promoted: [ punnet ]
    * Unpromoted: [ pannier ]
  * Clone Set: clo-Ping [res-Ping]:
    * Started: [ pannier punnet ]
`,
  );
});

test('changes in configure take effect with commit and keep concurrent changes of others', async context => {
  const { crm, file, takeErrors, createShell } = createBench(context);
  assert.ok(await crm('configure', 'primitive', 'first', 'Dummy', 'params', 'fake=a b'));
  const shell = createShell();
  assert.ok(await shell.executeLine('configure'));
  assert.ok(await shell.executeLine('primitive second Dummy'));
  assert.ok(await shell.executeLine('delete first'));
  assert.doesNotMatch(readFileSync(file, 'utf8'), /second/);
  // A concurrent change:
  assert.ok(await crm('configure', 'primitive', 'third', 'Dummy'));
  assert.ok(await shell.executeLine('commit'), takeErrors());
  const cib = readFileSync(file, 'utf8');
  assert.match(cib, /id="second"/);
  assert.match(cib, /id="third"/);
  assert.doesNotMatch(cib, /id="first"/);
});

test('a commit is refused if a constraint refers to a missing resource, but not to a missing node', async context => {
  const { crm, file, takeErrors } = createBench(context);
  assert.equal(await crm('configure', 'location', 'l1', 'nobody', 'inf:', 'n1'), false);
  assert.match(takeErrors(), /ERROR: l1: resource nobody does not exist/);
  assert.doesNotMatch(readFileSync(file, 'utf8'), /l1/);
  assert.ok(await crm('configure', 'primitive', 'p', 'Dummy'));
  assert.ok(await crm('configure', 'location', 'l1', 'p', 'inf:', 'n1'));
  assert.match(takeErrors(), /WARNING: l1: node n1 does not exist/);
});

test('deleting an object also deletes or simplifies the objects that refer to it', async context => {
  const { crm, takeOutput, takeErrors } = createBench(context);
  const text = `node n1
primitive a Dummy
primitive b Dummy op monitor interval=10s
primitive c Dummy op monitor interval=10s
group g a b
location l g inf: n1
colocation k inf: a b c
order o a c
`;
  for (const line of text.trim().split('\n'))
    assert.ok(await crm('configure', ...line.split(' ')), takeErrors());
  assert.ok(await crm('configure', 'delete', 'a'));
  assert.match(takeErrors(), /INFO: also deleted: order o/);
  takeOutput();
  assert.ok(await crm('configure', 'show'));
  assert.equal(
    takeOutput(),
    `node n1
primitive b Dummy \\
	op monitor interval=10s
primitive c Dummy \\
	op monitor interval=10s
group g b
colocation k inf: c b
location l g inf: n1
`,
  );
  assert.ok(await crm('configure', 'rename', 'g', 'h'), takeErrors());
  assert.ok(await crm('configure', 'show', 'related:h'));
  assert.equal(takeOutput(), 'group h b\nlocation l h inf: n1\n');
});

test('start and stop set the target role of a resource or, for a cloned resource, of its clone', async context => {
  const { crm, takeOutput, takeErrors } = createBench(context);
  for (const line of [
    'primitive a Dummy meta target-role=Started op monitor interval=10s',
    'clone c a',
    'primitive b Dummy op monitor interval=10s',
  ]) {
    assert.ok(await crm('configure', ...line.split(' ')), takeErrors());
  }
  assert.ok(await crm('resource', 'stop', 'a', 'b'), takeErrors());
  assert.ok(await crm('configure', 'show'));
  assert.equal(
    takeOutput(),
    `primitive a Dummy \\
	op monitor interval=10s
primitive b Dummy \\
	meta target-role=Stopped \\
	op monitor interval=10s
clone c a \\
	meta target-role=Stopped
`,
  );
  assert.equal(await crm('resource', 'promote', 'c'), false);
  assert.match(takeErrors(), /c is not a promotable clone/);
  assert.ok(await crm('resource', 'param', 'b', 'set', 'fake', 'x'));
  assert.ok(await crm('resource', 'param', 'b', 'show', 'fake'));
  assert.equal(takeOutput(), 'x\n');
});

test('a file is executed to its end despite an error, and its changes are committed then', async context => {
  const { file, takeErrors, createShell } = createBench(context);
  const text = `# a comment
configure
  primitive a Dummy \\
    params fake=1
  nonsense
  primitive b Dummy
`;
  assert.equal(await runPipe(createShell(), createInput(text)), false);
  assert.equal(
    takeErrors(),
    'ERROR: line 5: unknown command "nonsense" in level configure; "help" lists the commands\n',
  );
  assert.match(readFileSync(file, 'utf8'), /id="a".*id="b"/s);
});

test('commands can be abbreviated, and completion includes resources and options', async context => {
  const { crm, takeOutput, createShell } = createBench(context);
  assert.ok(await crm('cfg', 'prim', 'address', 'Dummy', 'op', 'monitor', 'interval=10s'));
  assert.ok(await crm('conf', 'show', 'address'));
  assert.equal(takeOutput(), 'primitive address Dummy \\\n\top monitor interval=10s\n');
  const shell = createShell();
  assert.deepEqual(await completeLine(shell, 'reso'), [['resource '], 'reso']);
  assert.deepEqual(await completeLine(shell, 'resource st'), [['start ', 'status ', 'stop '], 'st']);
  assert.deepEqual(await completeLine(shell, 'resource stop '), [['address '], '']);
  assert.deepEqual(await completeLine(shell, 'configure property no-quorum-p'), [
    ['no-quorum-policy='],
    'no-quorum-p',
  ]);
});

test('an xml statement can be one argument or several, and the schema validates it', async context => {
  const { crm, takeErrors, takeOutput } = createBench(context);
  assert.ok(await crm('configure', 'xml <primitive id="a" class="lsb" type="x"/>'), takeErrors());
  assert.ok(await crm('configure', 'xml', '<primitive id="b" class="lsb" type="x y"/>'), takeErrors());
  assert.ok(await crm('configure', 'show'));
  assert.equal(takeOutput(), 'primitive a lsb:x\nxml <primitive id="b" class="lsb" type="x y"/>\n');
  assert.equal(await crm('configure', 'xml <primitive id="c" class="ocf" nonsense="1"/>'), false);
  assert.match(takeErrors(), /ERROR: c: /);
});

test('passwords are hidden by show, kept when that text is loaded, and written by save', async context => {
  const { crm, file, takeErrors, takeOutput, createShell } = createBench(context);
  assert.ok(
    await crm('configure', 'primitive', 'f', 'systemd:x', 'params', 'passwd=secret', 'ip=a'),
    takeErrors(),
  );
  assert.ok(await crm('configure', 'show'));
  const text = takeOutput();
  assert.match(text, /passwd="\*{6}" ip=a/);
  const changingShell = createShell(text.replace('ip=a', 'ip=b'));
  assert.ok(await changingShell.executeWords(['configure', 'load', 'replace', '-']), takeErrors());
  assert.match(readFileSync(file, 'utf8'), /"passwd" value="secret".*"ip" value="b"/s);
  const copyingShell = createShell(text.replace('primitive f', 'primitive g'));
  assert.equal(await copyingShell.executeWords(['configure', 'load', 'update', '-']), false);
  assert.match(takeErrors(), /the value is hidden, and g has no stored value/);
  assert.ok(await crm('configure', 'save', `${file}.crm`));
  assert.match(readFileSync(`${file}.crm`, 'utf8'), /passwd=secret/);
});

test('obscure: hides the value of each parameter whose name matches, whatever characters the name has', async context => {
  const { crm, takeErrors, takeOutput } = createBench(context);
  const parameters = ['key1=first', 'key/old=second', 'ip=a'];
  assert.ok(await crm('configure', 'primitive', 'f', 'systemd:x', 'params', ...parameters), takeErrors());
  assert.ok(await crm('configure', 'show', 'obscure:key*'));
  assert.match(takeOutput(), /key1="\*{6}" key\/old="\*{6}" ip=a/);
});
