import assert from 'node:assert/strict';
import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createTestFolder } from '../../../test/support/hosts/test-folder.ts';
import { ServerLogs } from './server-logs.ts';

function readLog(log: string, type = 'galera') {
  const logs = new ServerLogs();
  logs.record({
    resource: 'db:1',
    agent: { standard: 'ocf', type },
    parameters: { log },
    secrets: ['swordfish'],
  });
  return logs.listLines('db');
}

test('the log of MariaDB has its own times, and no password', async context => {
  const log = join(createTestFolder(context), 'error.log');
  const lines = [
    "2026-03-01  9:05:00 0 [ERROR] Query: 'CREATE USER shop IDENTIFIED BY 'hunter2''",
    '\tlogin with swordfish',
    "2026-03-01 10:00:00 0 [ERROR] Query: 'SET PASSWORD FOR shop = 'hunter2''",
  ];
  writeFileSync(log, lines.join('\n'));

  const [heading, ...entries] = await readLog(log);
  assert.equal(heading?.text, `the end of ${log}:`);
  assert.deepEqual(
    entries.map(({ time }) => new Date(time).getHours()),
    [9, 9, 10],
  );
  assert.match(entries[0]?.text, /^ {2}0 \[ERROR\] Query: 'CREATE USER shop/);
  assert.doesNotMatch(JSON.stringify(entries), /hunter2|swordfish/);
});

test('the decisions of the agent for MariaDB have their own times', async context => {
  const log = join(createTestFolder(context), 'error.log');
  writeFileSync(
    log,
    '2026-03-01  9:05:00 0 [Note] ready\n2026-03-02T10:00:00.250Z pacemaker: state: standby\n',
  );

  assert.deepEqual((await readLog(log, 'MariaDB')).at(-1), {
    time: Date.UTC(2026, 2, 2, 10, 0, 0, 250),
    text: '  pacemaker: state: standby',
  });
});

test('only the end of a long log is read', async context => {
  const log = join(createTestFolder(context), 'error.log');
  writeFileSync(log, Array.from({ length: 20_000 }, (_, i) => `line ${i}\n`).join(''));

  const lines = await readLog(log);
  assert.equal(lines.length, 101);
  assert.equal(lines.at(-1)?.text, '  line 19999');
});

test('a link, a missing file and the parameter of another agent give no lines', async context => {
  const folder = createTestFolder(context);
  writeFileSync(join(folder, 'other'), 'text\n');
  symlinkSync('other', join(folder, 'link'));

  assert.deepEqual(await readLog(join(folder, 'link')), []);
  assert.deepEqual(await readLog(join(folder, 'missing')), []);
  assert.deepEqual(await readLog(join(folder, 'other'), 'Dummy'), []);
});
