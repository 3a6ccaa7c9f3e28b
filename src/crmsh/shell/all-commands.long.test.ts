/** Rules that hold for every command of the shell, also for new ones. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { pathsOf } from '../../core/model/node-paths.ts';
import { LEVELS, loadLevel, ROOT } from './levels.ts';
import { findExtraWord } from './operands.ts';

const levels = await Promise.all([ROOT, ...Object.keys(LEVELS)].map(loadLevel));
const commands = levels.flatMap(level =>
  Object.entries(level.commands).map(([name, command]) => ({ level: level.name, name, command })),
);

const getPath = (level: string): readonly string[] =>
  level === ROOT ? [] : level === 'assist' || level === 'template' ? ['configure', level] : [level];

const CIB = `<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1"><configuration>
<crm_config><cluster_property_set id="s"><nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="n1"/></nodes>
<resources><primitive id="web" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="m">
<nvpair id="t" name="migration-threshold" value="3"/></meta_attributes></primitive></resources><constraints/></configuration>
<status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>`;

/** A shell on a CIB file, beside a socket that counts its clients. */
async function createObservedBench(context: TestContext) {
  const folder = dirname(createBench(context).file);
  const effects: string[] = [];
  const server = createServer(socket => {
    effects.push('connection');
    socket.destroy();
  }).listen(pathsOf(folder).clientSocket);
  context.after(() => server.close());
  const environment = { PCMK_node_folder: folder, EDITOR: 'true' };
  const runCommand = async ({ script }) => {
    effects.push(script);
    return { status: 1, output: '', errors: '' };
  };
  const bench = createBench(context, { environment, runCommand });
  writeFileSync(bench.file, CIB);
  return { ...bench, effects };
}

test('each command with a limited number of operands refuses more of them', () => {
  const limited = commands.filter(({ command }) => !command.checksOperands && !command.usage.includes('…'));
  assert.ok(limited.length > 80);
  for (const { level, name, command } of limited)
    assert.notEqual(findExtraWord(command, [...'abcdefghijkl']), undefined, `${level} ${name}`);
});

test('an extra word changes nothing', async context => {
  const { crm, file, takeErrors, effects } = await createObservedBench(context);
  for (const line of [
    'resource param web set fake ro noatime',
    'resource meta web delete migration-threshold x',
    'resource maintenance web on off',
    'resource move web n1 1hr30',
    'resource trace web start stop',
    'resource failcount web delete n1 n2',
    'node standby n1 -p',
    'node status-attr n1 sett a',
    'node fence n1 n2',
    'maintenance on web db',
    'configure set web.migration-threshold 1 0',
    'configure erase web',
    'configure delete web --plann',
    'cib new a b',
  ]) {
    assert.equal(await crm(...line.split(' ')), false, line);
    assert.match(takeErrors(), /^ERROR: /, line);
    assert.equal(readFileSync(file, 'utf8'), CIB, line);
  }
  assert.deepEqual(effects, []);
});

test('the forms of crmsh have no extra word', () => {
  for (const line of [
    'resource move web force n1 1h',
    'resource maintenance web true',
    'resource failcount web set n1 1 monitor 10',
    'resource param web unset fake',
    'resource secret web set password x',
    'configure commit force replace',
    'configure commit # done',
    'configure load xml update file',
    'configure modgroup g add a after b',
    'configure graph dot file',
    'cib new force name withstatus',
    'cib use name withstatus',
    'ra info IPaddr2 ocf heartbeat',
    'history limit 10:00 11:00',
    'history show status live',
    'cibstatus quorum true',
    'node delete n1 --force',
  ]) {
    const [level, name, ...operands] = line.split(' ');
    const { command } =
      commands.find(entry => entry.level === level && entry.name === name) ?? assert.fail(line);
    assert.equal(findExtraWord(command, operands), undefined, line);
  }
});

const OPERANDS = [
  '',
  'web',
  'n1',
  'web n1',
  'n1 reboot',
  'n1 set a 1',
  'web set n1 3',
  'web delete n1',
  'grant t',
  'web start',
];

test('no command with --plan changes a file, runs a command on a host or connects to a daemon', async context => {
  const { createShell, file, takeErrors, effects } = await createObservedBench(context);
  for (const { level, name, command } of commands.filter(entry => !entry.command.isProcedure)) {
    for (const operands of command.hasPlan && level !== 'configure' ? OPERANDS : ['']) {
      const shell = createShell();
      Object.assign(shell.session.options, { force: true, checkFrequency: 'never' });
      const line = [...getPath(level), name, name === 'filter' ? 'cat' : operands, '--plan'].join(' ');
      const ok = await shell.executeLine(line);
      const errors = takeErrors();
      if (!command.hasPlan) assert.match(`${ok} ${errors}`, /^false ERROR: .* has no plan/, line);
      assert.equal(readFileSync(file, 'utf8'), CIB, line);
      assert.deepEqual([...effects, ...readdirSync(dirname(file))], ['cib.xml'], line);
    }
  }
});

test('a plan shows the effect of a transient attribute', async context => {
  const { crm, takeOutput, takeErrors } = await createObservedBench(context);
  assert.ok(await crm('node', 'status-attr', 'n1', 'set', 'a', '1', '--plan'), takeErrors());
  assert.match(takeOutput(), /start web on n1/);
  for (const line of ['node standby n1 reboot', 'resource failcount web set n1 3']) {
    assert.ok(await crm(...line.split(' '), '--plan'), takeErrors());
    assert.doesNotMatch(takeOutput(), /start web|--token/);
  }
});

test('a shadow CIB holds transient attributes, and refuses commands for the running cluster', async context => {
  const { createShell, file, takeErrors, effects } = await createObservedBench(context);
  const shell = createShell();
  shell.session.options.force = true;
  const readShadow = () => readFileSync(join(dirname(file), 'shadow.trial'), 'utf8');
  for (const line of ['cib new trial', 'node standby n1 reboot', 'resource failcount web set n1 3'])
    assert.ok(await shell.executeLine(line), takeErrors());
  assert.match(
    readShadow(),
    /<status>.*name="standby" value="on".*name="fail-count-web#monitor_0" value="3"/s,
  );
  for (const line of ['node online n1', 'resource failcount web delete n1'])
    assert.ok(await shell.executeLine(line), takeErrors());
  assert.doesNotMatch(readShadow(), /<status>.*<nvpair/s);
  for (const line of [
    'node fence n1',
    'node delete n1',
    'resource secret web set a b',
    'maintenance action web start',
  ])
    assert.equal(await shell.executeLine(line), false, line);
  for (const line of [
    'resource cleanup web',
    'resource refresh web',
    'resource restart web',
    'resource cleanup',
  ])
    await shell.executeLine(line);
  assert.deepEqual(effects, []);
});

test('manage ends the maintenance of a resource only after a confirmation', async context => {
  const { crm, createShell, file, takeErrors } = await createObservedBench(context);
  assert.ok((await crm('resource', 'maintenance', 'web')) && (await crm('resource', 'manage', 'web')));
  assert.match(takeErrors(), /web is in maintenance and stays unmanaged/);
  const shell = createShell();
  shell.session.options.force = true;
  assert.ok(await shell.executeLine('resource manage web'));
  assert.match(readFileSync(file, 'utf8'), /name="maintenance" value="false"/);
});

test('save - prints the configuration', async context => {
  const { crm, takeOutput } = await createObservedBench(context);
  assert.ok(await crm('configure', 'save', 'web', '-'));
  assert.match(takeOutput(), /^primitive web /);
});
