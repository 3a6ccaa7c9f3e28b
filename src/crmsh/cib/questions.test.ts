import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { formatXml } from '../../core/xml/format.ts';

const CLUSTER = `node 1: node1
node 2: node2
primitive disk ocf:pacemaker:Dummy
primitive db ocf:pacemaker:Dummy
primitive web ocf:pacemaker:Dummy
group data disk db
colocation with-data inf: web data
location home data 50: node1
property stonith-enabled=false`;

function openCluster(context, io = {}) {
  const fixture = createBench(context, io);
  const text = formatXml(startOnPaper(CLUSTER, Date.now()).cib);
  const run = async command => {
    writeFileSync(fixture.file, text);
    const ok = await fixture.crm(...command.split(' '));
    const [warning = ''] = /(?<=WARNING: this ).*/.exec(fixture.takeErrors()) ?? [];
    return { ok, warning, isChanged: readFileSync(fixture.file, 'utf8') !== text };
  };
  return run;
}

test('a script is warned of the services that its command interrupts without naming them, and goes on', async context => {
  const run = openCluster(context);
  for (const [command, warning] of [
    ['resource stop web', ''],
    ['resource stop data', 'stops web'],
    ['resource stop disk', 'stops db, web'],
    ['resource move data node2', 'interrupts web'],
    ['resource ban web node1', 'interrupts db, disk'],
    ['node standby node2', ''],
    ['node standby node1', 'interrupts db, disk, web'],
    ['node standby node1 reboot', 'interrupts db, disk, web'],
    ['configure property stop-all-resources=true', 'stops db, disk, web'],
  ]) {
    const result = await run(command);
    const sort = text => text.replace(/(?<= ).*/, names => names.split(', ').sort().join(', '));
    assert.deepEqual(
      { ...result, warning: sort(result.warning) },
      { ok: true, warning, isChanged: true },
      command,
    );
  }
});

test('on a terminal, such a command needs a confirmation', async context => {
  const answers = [];
  const run = openCluster(context, { isTerminal: true, promptUser: async () => answers.shift() });
  for (const command of ['resource stop disk', 'resource move data node2']) {
    for (const isAccepted of [false, true]) {
      answers.push(isAccepted ? 'y' : 'n');
      const { ok, isChanged } = await run(command);
      assert.deepEqual([ok, isChanged], [isAccepted, isAccepted], command);
    }
  }
  assert.equal((await run('resource stop web')).ok, true);
});

test('check-frequency never hides no interruption', async context => {
  const { createShell, takeErrors, file } = createBench(context);
  writeFileSync(file, formatXml(startOnPaper(CLUSTER, Date.now()).cib));
  const shell = createShell();
  assert.ok(await shell.executeLine('options check-frequency never'));
  assert.ok(await shell.executeLine('resource stop data'));
  assert.match(takeErrors(), /WARNING: this stops web/);
});
