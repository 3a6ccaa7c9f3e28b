import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { createBench } from '../../../test/support/data/shell-fixture.ts';

const LOGS = {
  'node1/pacemaker.log.extract.txt': `Jan 01 00:00:01  IPaddr2(vip)[812]:    ERROR: no such interface
Jan 01 00:00:01  IPaddr2(vip2)[813]:    INFO: another resource
Jan 01 00:00:01.500 node1 pacemaker-execd [30] (main) warning: start of vip: Error (exit status 1): no interface after 20 ms
Jan 01 00:00:01.501 node1 pacemaker-execd [30] (main) info: start of vip printed: eth9 does not exist
Jan 01 00:00:01.600 node1 pacemakerd [31] (main) warning: start of vip on node1 failed: error
Jan 01 00:00:04.000 node1 pacemaker-execd [30] (main) notice: stop of vip: OK (exit status 0) after 9 ms
`,
  'node2/journal.log': 'Jan 01 00:00:03 node2 IPaddr2(vip:1)[90]: INFO: adding the address\n',
};

test('"history agent" shows the messages of one resource from the logs of all nodes', async context => {
  const { createShell, file, takeOutput } = createBench(context);
  const folder = join(dirname(file), 'report');
  for (const [name, text] of Object.entries(LOGS)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const shell = createShell();
  for (const line of [`history source ${folder}`, 'history agent vip'])
    assert.ok(await shell.executeLine(line));
  assert.deepEqual(takeOutput().trimEnd().split('\n'), [
    'Jan  1 00:00:01 node1: vip: ERROR: no such interface',
    'Jan  1 00:00:01 node1: start of vip: Error (exit status 1): no interface after 20 ms',
    'Jan  1 00:00:01 node1: start of vip printed: eth9 does not exist',
    'Jan  1 00:00:03 node2: vip:1: INFO: adding the address',
  ]);
});
