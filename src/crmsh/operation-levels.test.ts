import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { createBench } from '../../test/support/data/shell-fixture.ts';

test('site ticket grants only after a confirmation, and shows tickets', async context => {
  const { crm, takeOutput, takeErrors } = createBench(context);
  assert.equal(await crm('site', 'ticket', 'grant', 't'), false);
  assert.match(takeErrors(), /crm --yes/);
  assert.equal(await crm('site', 'ticket', 'standby', 't'), true);
  assert.equal(await crm('site', 'ticket', 'show', 't'), true);
  assert.equal(takeOutput(), 'ticket t is revoked\n');
  assert.equal(await crm('site', 'ticket', 'show', 'x'), false);
});

test('maintenance on and off, for a resource and for the cluster', async context => {
  const { crm, file, takeErrors } = createBench(context);
  await crm('configure', 'primitive', 'd', 'ocf:pacemaker:Dummy');
  assert.equal(await crm('maintenance', 'action', 'd', 'start'), false);
  assert.match(takeErrors(), /not in maintenance/);
  assert.ok(await crm('maintenance', 'on', 'd'));
  assert.match(readFileSync(file, 'utf8'), /name="maintenance" value="true"/);
  assert.ok((await crm('maintenance', 'off', 'd')) && (await crm('maintenance', 'on')));
  const cib = readFileSync(file, 'utf8');
  assert.match(cib, /name="maintenance" value="false"/);
  assert.match(cib, /name="maintenance-mode" value="true"/);
});

test('trace adds parameters to operations, and untrace removes them again', async context => {
  const { crm, takeOutput } = createBench(context);
  await crm('configure', 'primitive', 'd', 'ocf:pacemaker:Dummy', 'op', 'monitor', 'interval=10s');
  const show = async (): Promise<string> => {
    takeOutput();
    await crm('configure', 'show', 'd');
    return takeOutput();
  };
  const original = await show();
  assert.ok(await crm('resource', 'trace', 'd', '/tmp/t'));
  assert.equal((await show()).match(/trace_ra=1.*trace_dir="?\/tmp\/t/g)?.length, 3);
  assert.ok(await crm('resource', 'untrace', 'd'));
  assert.equal(await show(), original);
  assert.ok(await crm('resource', 'trace', 'd', 'monitor', '10'));
  assert.ok(await crm('resource', 'untrace', 'd', 'start'));
  assert.equal((await show()).match(/trace_ra=1/g)?.length, 1);
});

test('cibstatus pretends events without changing the cluster', async context => {
  const { crm, createShell, file, takeOutput, takeErrors } = createBench(context);
  await crm('configure', 'node', '1:', 'a');
  await crm('configure', 'node', '2:', 'b');
  await crm('configure', 'property', 'stonith-enabled=false');
  await crm('configure', 'primitive', 'd', 'ocf:pacemaker:Dummy', 'op', 'monitor', 'interval=10s');
  const cib = readFileSync(file, 'utf8');
  const shell = createShell();
  for (const line of ['cibstatus', 'node a online', 'op start d success a', 'run']) {
    assert.ok(await shell.executeLine(line), takeErrors());
  }
  assert.match(takeOutput(), /Injecting d_start_0@a=0[\s\S]*Transition Summary:\n.*Stop +d/);
  assert.ok(await shell.executeLine('op monitor d not_running a'));
  assert.ok(await shell.executeLine('show changed'));
  assert.match(takeOutput(), /op-inject d_monitor_10000@a=7/);
  assert.equal(readFileSync(file, 'utf8'), cib);
});

test('assist creates templates and weak bonds', async context => {
  const { crm, takeOutput, takeErrors } = createBench(context);
  for (const id of ['a', 'b']) await crm('configure', 'primitive', id, 'ocf:pacemaker:Dummy');
  assert.ok(await crm('configure', 'assist', 'template', 'a', 'b'), takeErrors());
  assert.ok(await crm('configure', 'assist', 'weak-bond', 'a', 'b'), takeErrors());
  takeOutput();
  await crm('configure', 'show');
  const text = takeOutput();
  assert.match(text, /rsc_template template-dummy ocf:pacemaker:Dummy/);
  assert.match(text, /primitive a @template-dummy/);
  assert.match(text, /colocation place-constraint inf: \( a b \) place-dummy/);
});

test('constraints without a resource prints its usage', async context => {
  const { crm, takeErrors } = createBench(context);
  assert.ok(!(await crm('resource', 'constraints')));
  assert.match(takeErrors(), /usage: constraints RSC/);
});
