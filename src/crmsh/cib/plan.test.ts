import assert from 'node:assert/strict';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { tool as simulate } from '../../tools/crm-simulate.ts';
import { executeTool } from '../../tools/shared/tool.ts';

async function createCluster(context: Parameters<typeof createBench>[0]) {
  const bench = createBench(context);
  const run = async (...words: readonly string[]) => assert.ok(await bench.crm(...words), bench.takeErrors());
  await run('configure', 'property', 'stonith-enabled=false');
  await run('configure', 'primitive', 'web', 'ocf:pacemaker:Dummy');
  const simulated = `${bench.file}.simulated`;
  const args = [
    '-QS',
    '-x',
    bench.file,
    '-O',
    simulated,
    '--node-up',
    'n1',
    '--node-up',
    'n2',
    '--quorum',
    '1',
  ];
  const ignoreOutput = () => undefined;
  const invocation = { args, environment: {}, writeOutput: ignoreOutput, writeError: ignoreOutput };
  assert.equal(await executeTool(simulate, invocation), 'ok');
  renameSync(simulated, bench.file);
  return bench;
}

const findToken = (output: string): string => /--token (\w+)/.exec(output)?.[1] ?? assert.fail(output);

test('a planned command prints its difference, actions and interruptions, and changes nothing', async context => {
  const { crm, file, takeOutput, takeErrors } = await createCluster(context);
  const before = readFileSync(file, 'utf8');
  assert.ok(await crm('resource', 'move', 'web', 'n2', '--plan'), takeErrors());
  assert.match(
    takeOutput(),
    /\+ location cli-prefer-web .*web moves from n1 to n2.*stop web on n1\s+start web on n2.*web: [^\n]*at most 140 s/s,
  );
  assert.ok(await crm('configure', 'property', '--plan', 'cluster-name=x'), takeErrors());
  assert.match(takeOutput(), /Nothing would be started, stopped or moved/);
  assert.equal(readFileSync(file, 'utf8'), before);
});

test('a token commits its plan, but not after another change', async context => {
  const { crm, file, takeOutput, takeErrors } = await createCluster(context);
  await crm('resource', 'stop', 'web', '--plan');
  const outdated = findToken(takeOutput());
  await crm('configure', 'property', 'cluster-name=x');
  assert.equal(await crm('resource', 'stop', 'web', '--token', outdated), false);
  assert.match(takeErrors(), /has changed since the plan/);
  assert.equal(await crm('resource', 'stop', 'web', '--token'), false);
  assert.doesNotMatch(readFileSync(file, 'utf8'), /Stopped/);
  assert.ok(await crm('resource', 'stop', 'web', '--token', findToken(takeOutput())), takeErrors());
  assert.match(readFileSync(file, 'utf8'), /Stopped/);
});

test('the uncommitted changes of configure stay after their plan', async context => {
  const { createShell, file, takeOutput, takeErrors } = await createCluster(context);
  const shell = createShell();
  for (const line of ['configure', 'primitive mail ocf:pacemaker:Dummy', 'commit --plan'])
    assert.ok(await shell.executeLine(line), takeErrors());
  assert.doesNotMatch(readFileSync(file, 'utf8'), /mail/);
  assert.ok(await shell.executeLine(`commit --token ${findToken(takeOutput())}`), takeErrors());
  assert.match(readFileSync(file, 'utf8'), /mail/);
});

test('the plan of a file has the token for its load', async context => {
  const { crm, file, takeOutput, takeErrors } = await createCluster(context);
  writeFileSync(`${file}.crm`, 'primitive mail ocf:pacemaker:Dummy\nproperty stonith-enabled=false\n');
  assert.ok(await crm('plan', `${file}.crm`), takeErrors());
  const output = takeOutput();
  assert.match(output, /web stops on n1.*mail starts on /s);
  assert.ok(
    await crm('configure', 'load', 'replace', `${file}.crm`, '--token', findToken(output)),
    takeErrors(),
  );
  assert.match(readFileSync(file, 'utf8'), /mail/);
});

test('the loss of each node or pair of nodes is simulated', async context => {
  const { crm, takeOutput, takeErrors } = await createCluster(context);
  assert.ok(await crm('configure', 'location', 'only-n1', 'web', '-inf:', 'n2'), takeErrors());
  takeOutput();
  assert.ok(await crm('sweep'));
  assert.equal(takeOutput(), 'without n1: web down\nwithout n2: all run\n');
  assert.ok(await crm('sweep', 'pairs'));
  assert.match(takeOutput(), /^without n1 and n2: .*web.* down\n$/);
});

test('a sweep also loses each site that a database names', async context => {
  const { crm, takeOutput, takeErrors } = await createCluster(context);
  for (const words of [
    'node attribute n1 set room east',
    'configure primitive db ocf:pacemaker:PostgreSQL params pgdata=/data site_attribute=room',
    'configure clone shop db meta promotable=true notify=true',
  ])
    assert.ok(await crm(...words.split(' ')), takeErrors());
  takeOutput();
  assert.ok(await crm('sweep'));
  assert.deepEqual(takeOutput().match(/^without [^:]*/gm), [
    'without n1',
    'without n2',
    'without the site room=east (n1)',
  ]);
});

test('a plan lists the effects that are due without its change separately', async context => {
  const { crm, takeOutput, takeErrors } = await createCluster(context);
  assert.ok(await crm('configure', 'location', 'away', 'web', '-inf:', 'n1'), takeErrors());
  assert.ok(await crm('configure', 'property', '--plan', 'cluster-name=x'), takeErrors());
  const output = takeOutput();
  assert.match(
    output,
    /Due without this change, too:\s+\* web moves.*Nothing would be .* because of this change/s,
  );
  assert.doesNotMatch(output, /This would happen|Interrupted/);
});
