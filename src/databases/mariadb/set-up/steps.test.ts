import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { readText } from '../../../agents/files.ts';
import { writeSideFile } from '../side-files.ts';
import type { Installation } from './installation.ts';
import { locateOwnFile } from './own-options.ts';
import { type MariaDbFacts, type MariaDbStep, performMariaDbJob } from './steps.ts';

/** A stopped server with one table. */
function createHost(context: TestContext, change: Partial<Installation> = {}) {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'mariadb-'));
  context.after(() => folder.remove());
  const write = (name: string, text = ''): string => {
    const path = join(folder.path, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    return path;
  };
  for (const name of ['data/mysql/db.frm', 'data/shop/orders.frm', 'options/50-server.cnf']) write(name);

  const mainFile = write('my.cnf', `!includedir ${folder.path}/options\n`);
  const ownFile = locateOwnFile(mainFile);
  const data = join(folder.path, 'data');
  const installation = {
    instance: { account: userInfo(), data, side: `${data}.cluster` },
    mainFile,
    configured: {},
    printOptions: () => readText(ownFile) ?? '',
    isRunning: () => false,
    listStarters: () => [],
    audit: async () => [],
    ...change,
  } as Installation;

  const perform = (step: MariaDbStep) =>
    performMariaDbJob({ program: 'mariadb', step, values: { secret: 'ab', domain: '4711' } }, installation);
  const inspect = async () => (await perform('inspect')) as MariaDbFacts;
  return { instance: installation.instance, ownFile, write, perform, inspect };
}

test('the source gets the domain of the command, and loses an earlier consent to its replacement', async context => {
  const { perform, inspect, ownFile } = createHost(context);
  await perform('replace');
  assert.partialDeepStrictEqual(await inspect(), { hasData: false, hasOwnTables: true });

  await perform('lead');
  assert.partialDeepStrictEqual(await inspect(), { hasData: true, system: '4711', password: 'ab' });
  assert.match(readFileSync(ownFile, 'utf8'), /^read_only=ON$.*^log_bin_trust_function_creators=ON$/ms);
});

test('a table that was created since the plan leaves the source as it is', async context => {
  const { perform, inspect, ownFile } = createHost(context, { audit: async () => ['shop.visits (MEMORY)'] });
  await assert.rejects(perform('lead'), /shop\.visits/);
  assert.equal((await inspect()).system, undefined);
  assert.equal(existsSync(ownFile), false);
});

for (const step of ['lead', 'follow', 'replace'] as const)
  test(`${step} refuses a running server`, context =>
    assert.rejects(
      createHost(context, { isRunning: () => true }).perform(step),
      /has started MariaDB again/,
    ));

test('a node without tables loses the mark of an earlier database', async context => {
  const { instance, perform, inspect } = createHost(context);
  writeSideFile(instance, 'mark', { system: '7', timeline: { id: 1, begin: 0 }, lsn: 5 });
  await perform('follow');
  assert.equal((await inspect()).mark, undefined);
});

test('log_bin_trust_function_creators of the administrator stays', async context => {
  const { perform, ownFile } = createHost(context, { configured: { log_bin_trust_function_creators: '0' } });
  await perform('admit');
  assert.doesNotMatch(readFileSync(ownFile, 'utf8'), /trust_function/);
});

test('the facts name the last file with bind-address, and a backup that is not prepared', async context => {
  const { write, inspect } = createHost(context, { configured: { bind_address: '::1' } });
  write('options/50-server.cnf', 'bind-address = 127.0.0.1\n');
  const file = write('options/60-own.cnf', '  bind_address\t= ::1\n');
  write('options/70-other.cnf', '#bind-address = 0.0.0.0\n');
  write('data/xtrabackup_checkpoints', 'backup_type = full-backuped\n');

  const { binding, dataProblems } = await inspect();
  assert.deepEqual(binding, { addresses: '::1', file });
  assert.match(dataProblems.join(), /a backup that is not prepared/);
});
