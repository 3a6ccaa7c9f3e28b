import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { createBench } from '../../../../test/support/data/shell-fixture.ts';
import { findProjectFolder } from '../../../system/project-folder.ts';

const AGENTS = join(findProjectFolder(), 'agents');
const DUMMY = readFileSync(join(AGENTS, 'ocf/pacemaker/Dummy'), 'utf8').replace(/\$\{0%.*(?=\/lib)/, AGENTS);
const STATEFUL = readFileSync(join(AGENTS, 'ocf/pacemaker/Stateful'), 'utf8')
  .replace(/\$\{0%.*(?=\/lib)/, AGENTS)
  .replaceAll('cluster_command crm_attribute', ': ');

/** A host without a cluster, with the agent ocf:test:Agent. */
function createHost(context: TestContext, agent = DUMMY, mode = 0o755) {
  const root = mkdtempSync(join(tmpdir(), 'ra-'));
  context.after(() => rmSync(root, { recursive: true }));
  for (const folder of ['resource.d/test', 'run', 'cib']) mkdirSync(join(root, folder), { recursive: true });
  // On a busy host, an action that calls the tools can need more than the usual timeout.
  const patient = agent.replaceAll('timeout="20s"', 'timeout="300s"');
  writeFileSync(join(root, 'resource.d/test/Agent'), patient, { mode });
  const environment = { OCF_ROOT: root, PCMK_node_folder: root, PATH: process.env.PATH };
  const bench = createBench(context, { environment });
  const run = async (line: string, { force = false } = {}) => {
    const shell = bench.createShell();
    shell.session.options.force = force;
    const ok = await shell.executeLine(`ra test ${line}`);
    return { ok, text: bench.takeOutput() + bench.takeErrors() };
  };
  return { ...bench, root, run, environment, state: join(root, 'run/Dummy-ra-test.state') };
}

function replace(text: string, old: string, replacement: string): string {
  assert.ok(text.includes(old), old);
  return text.replace(old, () => replacement);
}

/** Adds lines at the beginning of a function. */
const prepend = (action: string, lines: string, agent = DUMMY) =>
  replace(agent, `${action}() {\n`, `${action}() {\n${lines}\n`);

const FAULTY_AGENTS: Record<string, readonly [agent: string, verdict: RegExp]> = {
  'CRLF line ends': [DUMMY.replaceAll('\n', '\r\n'), /^FAILED +meta-data .* ends with CRLF .* dos2unix/m],
  'CRLF after env': [
    replace(DUMMY, '#!/bin/sh', '#!/usr/bin/env sh\r'),
    /^FAILED +meta-data .* ends with CRLF/m,
  ],
  'a byte order mark': [
    `\uFEFF${replace(DUMMY, 'ACTIONS=', 'array=(1); ACTIONS=')}`,
    /^FAILED +meta-data .* byte order mark/m,
  ],
  'CR line ends': [DUMMY.replaceAll('\n', '\r'), /^FAILED +meta-data .* end with CR instead of LF/m],
  'a missing interpreter': [
    replace(DUMMY, '/bin/sh', '/bin/shh'),
    /^FAILED +meta-data +the interpreter \/bin\/shh .* not installed/m,
  ],
  'a syntax error': [replace(DUMMY, 'run_action "$@"', 'fi'), /^FAILED +meta-data .* exit status 2 .*fi/m],
  'empty metadata': [prepend('meta_data', 'return'), /^FAILED +meta-data .* printed nothing/m],
  'failing metadata': [
    prepend('meta_data', 'fail 6 no parameters'),
    /^FAILED +meta-data .* exit status 6 \(no parameters\)/m,
  ],
  'invalid XML': [replace(DUMMY, '</parameters>', ''), /^FAILED +meta-data .* not valid XML: line \d+/m],
  'metadata without stop': [
    replace(DUMMY, '<action name="stop" timeout="20s"/>', ''),
    /^FAILED +meta-data .* do not list the action stop/m,
  ],
  'an action without a timeout': [
    replace(DUMMY, '"start" timeout="20s"', '"start"'),
    /^FAILED +meta-data +the action start has no timeout/m,
  ],
  'a monitor that exits 3 for stopped': [
    replace(DUMMY, '    return $OCF_NOT_RUNNING\n}', 'return 3\n}'),
    /^FAILED +probe .* only for init scripts: an OCF agent must exit 7/m,
  ],
  'a monitor that exits 1 for stopped': [
    prepend('action_monitor', 'is_running || exit 1'),
    /^FAILED +probe +exit status 1 .*\n.*must exit 7/m,
  ],
  'a monitor that always succeeds': [
    prepend('action_monitor', 'exit 0'),
    /^FAILED +probe +exit status 0 .*\n.*If it does not run, monitor must exit 7/m,
  ],
  'a probe that finds nothing': [
    prepend('action_monitor', '[ $OCF_RESKEY_CRM_meta_interval != 0 ] || exit 7'),
    /^FAILED +probe while running .*\n.*a second one/m,
  ],
  'success for unknown actions': [
    replace(DUMMY, 'run_action "$@"', '[ $1 = no-such-action ] || run_action "$@"'),
    /^FAILED +unknown action .*\n.*exit 3/m,
  ],
  'a failing validate-all': [
    prepend('action_validate_all', 'exit 1'),
    /^FAILED +validate-all +exit status 1/m,
  ],
  'a missing command': [
    prepend('action_start', 'webserverd || exit'),
    /^FAILED +start .*127: the command webserverd was not found\n.*\n.*install webserverd/m,
  ],
  'a start without effect': [
    prepend('action_start', 'exit 0'),
    /^FAILED +monitor after start .*\n.*start has no effect/m,
  ],
  'a start that returns too early': [
    prepend(
      'action_monitor',
      '[ ! -e "$state.late" ] || { mv "$state.late" "$state"; exit 7; }',
      prepend('action_start', ': >"$state.late"; exit 0'),
    ),
    /^FAILED +monitor after start .*\n.*start has returned too early/m,
  ],
  'a start that fails if the service runs': [
    prepend('action_start', '! is_running || exit 1'),
    /^FAILED +start again .*\n.*already runs/m,
  ],
  'a start that hangs': [
    prepend('action_start', 'sleep 600', replace(DUMMY, '"start" timeout="20s"', '"start" timeout="10s"')),
    // On a busy host the kill does not wait for the arguments.
    /^FAILED +start +timed out after 10 s: start hung in `sleep( 600)?` \(state S\) for \d+ s/m,
  ],
  'a start that kills itself': [
    prepend('action_start', 'kill $$'),
    /^FAILED +start +killed by signal SIGTERM\n.*pkill/m,
  ],
  'a listed action that is missing': [
    replace(DUMMY, 'monitor reload ', 'monitor '),
    /^FAILED +reload +exit status 3 .*\n.*\n.*delete it from the metadata/m,
  ],
  'a stop without effect': [
    prepend('action_stop', 'exit 0'),
    /^FAILED +monitor after stop .*\n.*stop has no effect.*\n.*may still be active/m,
  ],
  'a stop that exits 7 if the service is stopped': [
    prepend('action_stop', 'is_running || exit 7'),
    /^FAILED +stop again .*\n.*the node is fenced/m,
  ],
  'a stop that leaves a process': [
    prepend('action_start', `(while [ -d "\${state%/*}" ]; do sleep 1; done) >/dev/null 2>&1 &`),
    /^FAILED +processes after stop +still running: .*\d+ \(Agent\)/m,
  ],
  'a stop that leaves a lock': [
    prepend('action_start', 'is_running || mkdir "$state.lock" || exit 1'),
    /^FAILED +start after stop .*\n.*\n.*lock file/m,
  ],
  'a promoted service that is reported as unpromoted': [
    replace(STATEFUL, 'return $OCF_RUNNING_PROMOTED', 'return 0'),
    /^FAILED +monitor after promote .*\n.*must exit 8/m,
  ],
  'a demote that stops the service': [
    prepend('action_demote', 'rm "$state"; exit 0', STATEFUL),
    /^FAILED +monitor after demote +exit status 7/m,
  ],
};

describe('the test names the mistake of an agent with', { concurrency: 6 }, () => {
  for (const [name, [agent, verdict]] of Object.entries(FAULTY_AGENTS)) {
    test(name, async context => {
      const { run, state } = createHost(context, agent);
      const { ok, text } = await run('ocf:test:Agent');
      assert.match(text, verdict);
      assert.equal(ok, false);
      assert.equal(text.match(/^FAILED/gm)?.length, 1, text);
      assert.equal(existsSync(state), text.includes('may still be active'));
    });
  }

  test('no permission to execute', async context => {
    const { text } = await createHost(context, DUMMY, 0o644).run('ocf:test:Agent');
    assert.match(text, /^FAILED +meta-data +no permission to execute .*Agent: .*chmod \+x/m);
  });
});

test('Dummy and Stateful pass, also as a file', async context => {
  const { run, root } = createHost(context, STATEFUL);
  assert.match(
    (await run('ocf:pacemaker:Dummy')).text,
    /has passed the test \(steps: 22 ok, 0 with a warning/,
  );
  const { ok, text } = await run(join(root, 'resource.d/test/Agent'));
  assert.ok(ok, text);
  assert.match(text, /^ok +monitor after promote +8 \(promoted\)/m);
  assert.doesNotMatch((await run('ocf:test:Agent CRM_meta_promotable=false')).text, /promote/);
});

test('an action that needs more than half of its timeout gets a warning', async context => {
  const agent = prepend(
    'action_reload_agent',
    'sleep 8',
    replace(DUMMY, '"reload-agent" timeout="20s"', '"reload-agent" timeout="16s"'),
  );
  const { ok, text } = await createHost(context, agent).run('ocf:test:Agent');
  assert.ok(ok, text);
  assert.match(text, /^warning +reload-agent .* more than half of the timeout of 16 s/m);
});

test('wrong parameters are refused before any action', async context => {
  const { run } = createHost(context);
  assert.match(
    (await run('ocf:test:Agent stat=/x')).text,
    /valid\nERROR: .* no parameter stat; did you mean state\?\n$/,
  );
  assert.match((await run('ocf:test:Agent state')).text, /^ERROR: "state" is not of the form NAME=VALUE/);
  assert.match((await run('stonith:fence_bus')).text, /^ERROR: a fence agent has no such test/);
});

test('a service that runs is stopped only with --force', async context => {
  const { run, state } = createHost(context);
  writeFileSync(state, '');
  assert.match((await run('ocf:test:Agent')).text, /already runs, so the test has changed nothing/);
  assert.ok(existsSync(state));
  assert.ok((await run('ocf:test:Agent', { force: true })).ok);
  assert.ok(!existsSync(state));
});

test('the parameters of a resource in the cluster are refused, also while this node is stopped', async context => {
  const { run, crm, root, file } = createHost(context);
  symlinkSync(join(root, 'run'), join(root, 'link'));
  assert.ok(await crm('configure', 'primitive', 'disk', 'ocf:pacemaker:Stateful', `state=${root}/run/`));
  assert.ok(await crm('configure', 'primitive', 'other', 'ocf:test:Agent'));
  const expectConflict = async () =>
    assert.match(
      (await run(`ocf:test:Agent state=${root}/link`)).text,
      /valid\n(?:WARNING: other: .*\n)*ERROR: the resource disk of the cluster also uses/,
    );
  await expectConflict();
  writeFileSync(join(root, 'cib/cib.xml'), readFileSync(file));
  assert.ok(await crm('configure', 'delete', 'disk'));
  await expectConflict();
  assert.ok((await run('ocf:test:Agent')).ok, 'the default of each resource is another file');
  writeFileSync(join(root, 'cib/cib.xml'), '<cib');
  assert.match(
    (await run('ocf:test:Agent')).text,
    /ERROR: the resources of the cluster are unknown: .*cib\.xml/,
  );
});

test('an agent of the cluster is refused if no parameter identifies the service', async context => {
  const { run, crm } = createHost(context, replace(DUMMY, ' unique-group="state"', ''));
  assert.ok(await crm('configure', 'primitive', 'db', 'ocf:test:Agent'));
  assert.match(
    (await run('ocf:test:Agent fake=1')).text,
    /ERROR: the resource db of the cluster has the same agent/,
  );
  assert.match((await run('ocf:test:Agent', { force: true })).text, /has passed.*WARNING: the resource db/s);
});

test('an attribute that the agent sets does not reach the CIB of the shell', async context => {
  const agent = prepend(
    'action_reload_agent',
    'crm_attribute --promotion -v 5 && crm_attribute -n touched -v 1 || exit 1',
  );
  const { run, file } = createHost(context, agent);
  const before = readFileSync(file, 'utf8');
  const { ok, text } = await run('ocf:test:Agent');
  assert.ok(ok, text);
  assert.equal(readFileSync(file, 'utf8'), before);
});

test('after an interruption, the service is stopped', async context => {
  const { environment, state } = createHost(context, prepend('action_reload', 'kill -INT $PPID; sleep 1'));
  const shell = spawn(join(findProjectFolder(), 'bin/crm'), ['ra', 'test', 'ocf:test:Agent'], {
    env: environment,
  });
  let text = '';
  for (const stream of [shell.stdout, shell.stderr])
    stream.on('data', data => {
      text += data;
    });
  assert.deepEqual(await once(shell, 'close'), [1, null]);
  assert.match(text, /^ok +stop .*the test was interrupted/ms);
  assert.doesNotMatch(text, /reload-agent/);
  assert.ok(!existsSync(state));
});

test('the shell names the problem of an agent, and an agent that cannot write a trace', async context => {
  const { crm, takeErrors, root } = createHost(context, '#!/bin/sh\necho "<resource-agent>"');
  await crm('ra', 'info', 'ocf:test:Agent');
  assert.match(takeErrors(), /no metadata of ocf:test:Agent: the metadata are not valid XML: line 2/);
  assert.ok(await crm('configure', 'primitive', 'a', 'ocf:test:Agent'));
  assert.match(takeErrors(), /prints no valid metadata: .* line 2/);
  await crm('resource', 'trace', 'a');
  assert.match(takeErrors(), /WARNING: ocf:test:Agent cannot write a trace: .* ocf-shellfuncs/);
  assert.ok(await crm('configure', 'primitive', 'b', 'ocf:pacemaker:Dummy'));
  await crm('resource', 'trace', 'b');
  assert.doesNotMatch(takeErrors(), /cannot write/);
  writeFileSync(join(root, 'resource.d/test/Plain'), DUMMY);
  assert.ok(!(await crm('configure', 'primitive', 'c', 'ocf:test:Plain')));
  assert.match(takeErrors(), /ERROR: c: no permission to execute/);
});

describe('the verdict on verify-stop', { concurrency: true }, () => {
  const START = 'is_running || { env -i sleep 100 >/dev/null 2>&1 & echo $! >>$HA_RSCTMP/ids; }';
  const STOP = '! is_running || kill $(tail -n 1 $HA_RSCTMP/ids)';

  test('an agent without processes gains nothing', async context => {
    assert.match((await createHost(context).run('ocf:test:Agent')).text, /^note +verify-stop +no effect: /m);
  });

  test('an agent whose stop ends its daemon is fit', async context => {
    const { run } = createHost(context, prepend('action_stop', STOP, prepend('action_start', START)));
    assert.match((await run('ocf:test:Agent')).text, /^note +verify-stop +fit: .* process \d+ \(sleep\)/m);
  });

  test('an agent that leaves a helper is not fit', async context => {
    const { run, root } = createHost(context, prepend('action_start', START));
    const { text } = await run('ocf:test:Agent');
    for (const id of readFileSync(join(root, 'run/ids'), 'utf8').trim().split('\n')) process.kill(Number(id));
    assert.match(text, /^note +verify-stop +not fit: the stop has left process \d+ \(sleep\)/m);
  });
});
