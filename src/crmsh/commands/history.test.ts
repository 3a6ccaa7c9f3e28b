import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { createBench } from '../../../test/support/data/shell-fixture.ts';

/** A shell on a report with a start at 12:00. The time is 12:01. */
async function openReport(context) {
  const { createShell, file, takeOutput, takeErrors } = createBench(context);
  const now = new Date();
  now.setHours(12, 1, 0, 0);
  context.mock.timers.enable({ apis: ['Date'], now });
  const folder = join(dirname(file), 'report');
  mkdirSync(join(folder, 'a'), { recursive: true });
  const day = now.toDateString().slice(4, 10);
  writeFileSync(
    join(folder, 'a', 'pacemaker.log.extract.txt'),
    `${day} 12:00:00 a pacemaker-controld [2] (log) \tnotice: Result of start operation for db on a: ok\n`,
  );
  const shell = createShell();
  assert.ok(await shell.executeWords(['history', 'source', folder]));
  return { run: line => shell.executeLine(`history ${line}`), takeOutput, takeErrors };
}

test('a period can end at a time of today that is still ahead', async context => {
  const { run, takeOutput } = await openReport(context);
  assert.ok((await run('limit 11:55 12:10')) && (await run('story')));
  assert.match(takeOutput(), /start operation for db/);
});

test('a period that ends before it begins is refused', async context => {
  const { run, takeErrors } = await openReport(context);
  assert.ok(!(await run('limit 2026-03-02 2026-03-01')));
  assert.match(takeErrors(), /ends before it begins/);
});

test('a report does not show that nothing has happened outside its period', async context => {
  const { run, takeErrors } = await openReport(context);
  assert.ok((await run('limit 01:00 02:00')) && (await run('story')));
  assert.equal(takeErrors(), 'INFO: the report has no incident in this period\n');
});

test('a report says that it has no event of a name', async context => {
  const { run, takeErrors } = await openReport(context);
  assert.ok(await run('resource web'));
  assert.match(takeErrors(), /INFO: this period has no event of web/);
});
