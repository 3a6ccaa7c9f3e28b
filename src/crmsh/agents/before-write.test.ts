import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { formatXml } from '../../core/xml/format.ts';
import { startOnPaper } from '../../testing/paper-cluster.ts';
import { createBench } from '../../testing/shell-fixture.ts';

const CLUSTER = `node 1: node1
primitive web ocf:pacemaker:Dummy params fake=good
primitive remote-files ocf:pacemaker:Dummy params fake=bad-here
primitive idle ocf:pacemaker:Dummy params fake=good meta target-role=Stopped
property stonith-enabled=false`;

/** The agent rejects a value that begins with `bad`. */
function openCluster(context, io = {}) {
  const runCommand = async ({ script, input }) => {
    const [, id] = /--resource=([\w-]+)/.exec(script);
    const isBad = input
      .split('<primitive ')
      .find(text => text.includes(`id="${id}"`))
      .includes('value="bad');
    return isBad
      ? { status: 6, output: 'no such address', errors: '' }
      : { status: 0, output: '', errors: '' };
  };
  const fixture = createBench(context, { runCommand, ...io });
  writeFileSync(fixture.file, formatXml(startOnPaper(CLUSTER, Date.now()).cib));
  return { ...fixture, has: text => readFileSync(fixture.file, 'utf8').includes(text) };
}

const WARNING = /WARNING: web is running, .* rejects the new parameters:\nno such address/;

test('a script gets a warning if the agent rejects the new parameters of a running service', async context => {
  const { crm, takeErrors, has } = openCluster(context);
  for (const command of [
    'resource param web set fake bad1',
    'configure set web.fake bad1',
    'resource param web set fake bad1 --plan',
  ]) {
    assert.ok(await crm(...command.split(' ')), command);
    assert.match(takeErrors(), WARNING, command);
    assert.equal(has('bad1'), !command.endsWith('--plan'));
    assert.ok(await crm('resource', 'param', 'web', 'set', 'fake', 'good'));
    assert.doesNotMatch(takeErrors(), /rejects/);
  }
});

test('a stopped service gets no warning, nor one whose present parameters are rejected on this host', async context => {
  const { crm, takeErrors } = openCluster(context);
  for (const id of ['idle', 'remote-files'])
    assert.ok(await crm('resource', 'param', id, 'set', 'fake', 'bad1'));
  assert.doesNotMatch(takeErrors(), /rejects/);
});

test('on a terminal, rejected parameters need a confirmation', async context => {
  const answers = ['n', 'y'];
  const { crm, has } = openCluster(context, { isTerminal: true, promptUser: async () => answers.shift() });
  for (const isAccepted of [false, true]) {
    assert.equal(await crm('resource', 'param', 'web', 'set', 'fake', 'bad1'), isAccepted);
    assert.equal(has('bad1'), isAccepted);
  }
});

test('a new alert gets a warning if its agent is missing or no program', async context => {
  const { crm, takeErrors, file } = createBench(context);
  for (const [id, path] of [
    ['missing', `${file}.sh`],
    ['text', file],
  ]) {
    assert.ok(await crm('configure', 'alert', id, path));
    assert.equal(
      takeErrors(),
      `WARNING: ${id}: the alert agent ${path} is not an executable file on this host\n`,
    );
  }
  assert.ok(await crm('configure', 'alert', 'present', '/bin/sh'));
  assert.equal(takeErrors(), '');
});
