/** The direct query against a real server, with psql as the reference. */
import assert from 'node:assert/strict';
import childProcess from 'node:child_process';
import { readdirSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { test } from 'node:test';
import { awaitAs } from '../../src/agents/account.ts';
import { type Login, queryDirectly } from '../../src/postgresql/direct-query.ts';
import { ProgramTimeout } from '../../src/postgresql/programs.ts';
import { readServerFacts } from '../../src/postgresql/queries.ts';
import { findPostmaster } from '../../src/postgresql/server.ts';
import { createSite, REQUIRES_POSTGRESQL } from './site.ts';

test('a direct query', REQUIRES_POSTGRESQL, async context => {
  const [host] = (await createSite(context, ['a'])).hosts;
  const { instance } = host;
  const login: Login = {
    host: host.folder,
    port: host.port,
    user: instance.account.name,
    dbname: 'postgres',
    replication: 'database',
    application_name: 'a test',
    options: '--statement_timeout=77s',
  };
  const run = (statements: readonly string[], change: Partial<Login> = {}, timeoutMs = 60_000) =>
    awaitAs(instance.account, () => queryDirectly({ ...login, ...change }, statements, timeoutMs));

  await context.test('has the output of psql, also for long rows and beside notices', async () => {
    const statements = [
      "SELECT i, NULL, repeat('ü', 9000) FROM generate_series(1, 3) i",
      "DO $$ BEGIN RAISE NOTICE 'no row'; END $$",
      "SELECT 'end'",
    ];
    assert.equal(await run(statements), `${host.sql(statements.join(';\n'))}\n`);
  });
  await context.test('has the settings of its login', async () => {
    assert.equal(await run(['SHOW statement_timeout']), '77s\n');
  });
  await context.test('reads the facts without a program, and leaves no descriptor', async subtest => {
    const { mock } = subtest.mock.method(childProcess, 'spawnSync');
    syncBuiltinESMExports();
    const { length } = readdirSync('/proc/self/fd');
    assert.equal((await awaitAs(instance.account, () => readServerFacts(instance))).port, host.port);
    assert.equal(readdirSync('/proc/self/fd').length, length);
    assert.equal(mock.callCount(), 0);
    mock.restore();
    syncBuiltinESMExports();
  });
  await context.test('leaves each error to psql', async () => {
    assert.equal(await run(['SELECT 1', 'SELECT 1 / 0']), undefined);
    assert.equal(await run(['SELECT 1', 'SELECT pg_terminate_backend(pg_backend_pid())']), undefined);
    for (const change of [{ dbname: 'missing' }, { port: 1 }, { host: 'localhost' }])
      assert.equal(await run(['SELECT 1'], change), undefined, JSON.stringify(change));
  });
  await context.test('leaves a login with a password to psql', async () => {
    host.shell("sed -i '1i local template1 all scram-sha-256' data/pg_hba.conf");
    host.sql('SELECT pg_reload_conf(), pg_sleep(1)');
    assert.equal(await run(['SELECT 1'], { dbname: 'template1' }), undefined);
  });
  await context.test('ends at its timeout, also if the server cancels the statement then', async () => {
    await assert.rejects(
      run(['SELECT pg_sleep(60)'], { options: '--statement_timeout=300' }, 300),
      ProgramTimeout,
    );
    const { pid } = findPostmaster(instance) ?? assert.fail();
    process.kill(pid, 'SIGSTOP');
    await assert
      .rejects(run(['SELECT 1'], {}, 300), ProgramTimeout)
      .finally(() => process.kill(pid, 'SIGCONT'));
  });
});
