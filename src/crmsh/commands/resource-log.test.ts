import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProcedureSite } from '../../../test/support/hosts/procedure-site.ts';
import { findCommand } from '../shell/find-command.ts';
import { RESOURCE_LEVEL } from './resource.ts';

const readHeading = async (site: ProcedureSite, line: string) => (await site.crm(line)).output.split('\n')[0];

test('the log is that of the active node, and after a failover that of the failure', async () => {
  const site = new ProcedureSite();
  assert.deepEqual(await site.crm('resource log web'), {
    status: 0,
    output:
      'The last output of the agent of web on b:\nThe agent has printed nothing there since the executor of that node started.\n',
    errors: '',
  });

  site.cluster.kill('web');
  site.cluster.run(30_000);
  assert.deepEqual(site.cluster.locate('web'), ['a']);
  assert.equal(await readHeading(site, 'resource log web'), 'The last output of the agent of web on b:');
  assert.equal(await readHeading(site, 'resource log web A'), 'The last output of the agent of web on a:');
  assert.equal(await readHeading(site, 'resource log db b'), 'The last output of the agent of store on b:');
});

test('the log of a group is that of its unit, until another member fails', async () => {
  const site = new ProcedureSite();
  site.cluster.configure(`primitive ip ocf:pacemaker:Dummy op monitor interval=10s; primitive shop systemd:shop
primitive mail ocf:pacemaker:Dummy; group site ip shop mail; location site-home site 50: b`);
  site.cluster.run(30_000);
  const { output, errors } = await site.crm('resource log site');
  assert.match(output, /^.* of shop on b:/);
  assert.match(output + errors, /the other members of site have logs of their own: ip, mail/);

  site.cluster.kill('ip');
  site.cluster.run(30_000);
  assert.match((await readHeading(site, 'resource log site')) ?? '', / of ip on b:$/);
});

test('the log of a stateless service is that of the host with its address, and the name of its unit gets a hint', async () => {
  const site = new ProcedureSite();
  site.cluster.configure(`primitive front-unit systemd:haproxy; clone front front-unit
primitive front-ip ocf:heartbeat:IPaddr2 params ip=192.0.2.7; colocation with-unit inf: front-ip front`);
  for (const node of ['a', 'b']) {
    site.cluster.configure(`location front-home front-ip inf: ${node}`);
    site.cluster.run(30_000);
    assert.match(
      (await readHeading(site, 'resource log front')) ?? '',
      new RegExp(` of front-unit on ${node}:$`),
    );
  }

  for (const unit of ['haproxy', 'haproxy.service'])
    assert.equal(
      (await site.crm(`resource log ${unit}`)).errors,
      `ERROR: resource ${unit} does not exist; that unit belongs to the resource front-unit\n`,
    );
});

test('a wrong operand or an offline node is named', async () => {
  const site = new ProcedureSite(3);
  site.cluster.configure('primitive unused ocf:pacemaker:Dummy meta target-role=Stopped');
  site.cluster.destroy('c');
  site.cluster.run(30_000);
  for (const [operands, message] of [
    ['', 'usage: log RSC [NODE]'],
    ['sshd.service', 'resource sshd.service does not exist'],
    ['web z', 'node z does not exist'],
    ['web c', 'no log of web on c: c is offline'],
    ['unused', 'unused is not active and has no failure; name the node whose log you want'],
  ])
    assert.deepEqual(await site.crm(`resource log ${operands}`), {
      status: 1,
      output: '',
      errors: `ERROR: ${message}\n`,
    });
});

test('`lo` still abbreviates `locate`', () => {
  const names = ['lo', 'log'].map(word => findCommand(RESOURCE_LEVEL, word).name);
  assert.deepEqual(names, ['locate', 'log']);
});
