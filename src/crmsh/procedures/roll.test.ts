import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProcedureSite } from '../../../test/support/hosts/procedure-site.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import { writeProgress } from '../../planning/procedures/roll/progress.ts';
import { readCib } from '../../sim/steered-cluster.ts';

test('a roll does not begin while a service is down', async () => {
  const site = new ProcedureSite();
  site.cluster.configure('location nowhere web rule -inf: defined #uname');
  assert.match((await site.crm('cluster roll patch')).errors, /web is not running; repair it/);
  assert.deepEqual(site.log, []);
});

test('a roll touches no host with --plan, without ssh, or if a service has no other node', async () => {
  const site = new ProcedureSite();
  assert.equal((await site.crm('cluster roll patch --plan')).status, 0);
  site.host('b').hasSsh = false;
  assert.match((await site.crm('cluster roll patch')).errors, /b does not answer over ssh/);
  site.host('b').hasSsh = true;
  site.cluster.configure('location only web -inf: b');
  assert.match((await site.crm('cluster roll patch')).errors, /web cannot run anywhere/);
  assert.deepEqual(site.log, []);
});

test('a running roll is neither taken over nor aborted, and an unfinished one keeps its nodes', async () => {
  const site = new ProcedureSite();
  const runner = { node: 'b', pid: 7, start: 'then' };
  const node = site.cluster.node('a');
  const cib = writeProgress(readCib(node), {
    format: 1,
    nodes: ['a', 'b'],
    standbyNodes: [],
    census: {},
    firstEvent: 0,
    position: 0,
    step: 'drain',
    runner,
  });
  site.cluster.request(node, {
    kind: 'cib',
    operation: 'replace',
    section: 'crm_config',
    input: sectionOf(cib, 'crm_config'),
  });
  const execute = site.execute.bind(site);
  let output = runner.start;
  site.execute = (command, origin) =>
    command.operation.pid === runner.pid ? { status: 0, output, errors: '' } : execute(command, origin);
  for (const word of ['patch', '--abort'])
    assert.match((await site.crm(`cluster roll ${word}`)).errors, /process 7 on b carries out a roll/);
  assert.match((await site.crm('cluster roll patch --from other')).errors, /other carries out no roll/);
  output = '';
  assert.match((await site.crm('cluster roll patch -N b')).errors, /a roll of a, b is unfinished/);
  assert.deepEqual(site.log, []);
});
