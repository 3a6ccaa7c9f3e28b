import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { runCommand } from '../../system/ssh/run-command.ts';
import { verifyDraft } from '../cib/commit.ts';

const METADATA = `<resource-agent><parameters>
  <parameter name="port" required="1" obsoletes="socket"/><parameter name="socket" required="1" deprecated="1"/>
</parameters><actions>
  <action name="start" timeout="60s"/><action name="stop" timeout="20s"/><action name="monitor" timeout="30s"/>
</actions></resource-agent>`;

const AGENT = `#!/bin/sh
cd "$OCF_ROOT"
case $1 in
  meta-data) echo '${METADATA}' ;;
  validate-all) [ "$OCF_RESKEY_port" != 0 ] || exit 6 ;;
  start) echo "+$OCF_RESOURCE_INSTANCE" >>journal; [ "$OCF_RESKEY_port" != 0 ] && touch "$OCF_RESOURCE_INSTANCE" ;;
  stop) echo "-$OCF_RESOURCE_INSTANCE" >>journal; rm -f "$OCF_RESOURCE_INSTANCE" ;;
  monitor) [ -e "$OCF_RESOURCE_INSTANCE" ] || exit 7 ;;
esac`;

/** A shell in the level `configure`, on a host with the agent ocf:test:Server. */
async function openShell(context: TestContext, standardInput?: string) {
  const root = mkdtempSync(join(tmpdir(), 'ocf-'));
  context.after(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'resource.d/test'), { recursive: true });
  writeFileSync(join(root, 'resource.d/test/Server'), AGENT, { mode: 0o755 });
  const bench = createBench(context, {
    environment: { OCF_ROOT: root },
    runCommand: command => runCommand({ ...command, script: `OCF_ROOT=${root} ${command.script}` }),
  });
  const shell = bench.createShell(standardInput);
  await shell.executeLine('configure');
  return {
    ...bench,
    root,
    session: shell.session,
    options: shell.session.options,
    run: (line: string) => shell.executeLine(line),
  };
}

test('a primitive that does not fit its agent is refused, with the likely correction', async context => {
  const { run, takeErrors } = await openShell(context);
  for (const [definition, message] of [
    ['ocf:test:Sever', /a: agent ocf:test:Sever is not installed.*did you mean ocf:test:Server\?/],
    ['ocf:test:Server', /ERROR: a: .* requires the parameter port/],
    ['ocf:test:Server port=1 soket=2', /ERROR: a: .* no parameter soket; did you mean socket\?/],
  ] as const) {
    assert.equal(await run(`primitive a ${definition}`), false);
    assert.match(takeErrors(), message);
    assert.equal(await run('show a'), false);
  }
});

test('the change of one attribute warns about its own mistakes, and succeeds', async context => {
  const { run, takeErrors } = await openShell(context);
  for (const line of ['property stonith-enabled=false', 'primitive a ocf:test:Server port=1', 'commit', 'up'])
    await run(line);
  for (const [line, message] of [
    ['param a set port 2', /^$/],
    ['param a set soket 2', /^WARNING: a: .* no parameter soket; did you mean socket\?\n$/],
    ['param a delete port', /^WARNING: a: .* requires the parameter port.*\n$/],
    ['meta a set migration-treshold 3', /^WARNING: a: unknown meta attribute migration-treshold\n$/],
  ]) {
    takeErrors();
    assert.equal(await run(`resource ${line}`), true);
    assert.match(takeErrors(), message);
  }
});

test('a required parameter can have its old name, or come from a template, a reference or a group', async context => {
  const { run, takeErrors } = await openShell(
    context,
    `op_defaults timeout=60s
primitive a Server params $id=shared socket=1
primitive b Server params $id-ref=shared
rsc_template t Server port=1
primitive c @t
primitive d Server
group g d params port=1 other=2`,
  );
  assert.ok((await run('load update -')) && (await run('verify')));
  assert.equal(takeErrors(), '');
});

test('a loaded text causes only warnings, and the options control the checks', async context => {
  const { run, options, takeErrors } = await openShell(context, 'primitive a ocf:test:Missing');
  assert.ok(await run('load update -'));
  assert.match(takeErrors(), /^WARNING: a: /);
  options.force = true;
  assert.ok(await run('primitive b ocf:test:Missing'));
  assert.doesNotMatch(takeErrors(), / a: /);
  options.checkFrequency = 'on-verify';
  await run('primitive c ocf:test:Missing');
  assert.equal(takeErrors(), '');
  assert.equal(await run('verify'), false);
  options.checkMode = 'relaxed';
  assert.ok(await run('verify'));
});

test('default-timeouts raises the timeouts that cause warnings, and keeps longer ones', async context => {
  const { run, takeErrors, takeOutput } = await openShell(context);
  assert.ok(
    await run(
      'primitive a Server port=1 op monitor interval=5s timeout=5s op stop timeout=2min op start timeout=20s',
    ),
  );
  assert.match(
    takeErrors(),
    /monitor is 5s, but the agent advises 30s; that of start is 20s, but the agent advises 60s.*\n$/,
  );
  assert.ok((await run('default-timeouts a')) && (await run('verify')) && (await run('show a')));
  assert.equal(takeErrors(), '');
  assert.match(takeOutput(), /monitor.*timeout=30s.*\n.*stop.*timeout=2min.*\n.*start.*timeout=60s/);
});

test('a measured timeout takes the place of the advice of the agent', async context => {
  const { run, takeErrors, session } = await openShell(context);
  for (const id of ['a', 'b']) assert.ok(await run(`primitive ${id} Server port=1 op start timeout=20s`));
  takeErrors();
  await verifyDraft(session, { measuredIds: ['a'] });
  assert.deepEqual(takeErrors().match(/\w+: the timeout/g), ['b: the timeout']);
});

test('the agent validates given parameters, and those of an uncommitted primitive', async context => {
  const { run } = await openShell(context);
  for (const port of [0, 1]) {
    await run(`primitive a${port} Server port=${port}`);
    assert.equal(await run(`ra validate Server port=${port}`), port === 1);
    assert.equal(await run(`validate-all a${port}`), port === 1);
  }
});

test('rsctest stops everything after a failed start, and starts nothing that may run already', async context => {
  const { run, root, takeErrors } = await openShell(context);
  for (const line of ['primitive a Server port=1', 'primitive b Server port=0', 'group g a b'])
    await run(line);
  assert.equal(await run('rsctest g'), false);
  assert.match(takeErrors(), /start of b on this host failed/);
  writeFileSync(join(root, 'a'), '');
  assert.equal(await run('rsctest a'), false);
  assert.match(takeErrors(), /a may be active/);
  await run('commit');
  assert.equal(await run('rsctest b'), false);
  assert.match(takeErrors(), /first type "resource stop b"/);
  assert.equal(readFileSync(join(root, 'journal'), 'utf8'), '+a\n+b\n-b\n-a\n');
});
