import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  createProcedureBench,
  interruptAt,
  SERVICES,
} from '../../../test/support/clusters/procedure-fixture.ts';
import { createFakeHosts } from '../../../test/support/hosts/fake-hosts.ts';
import { formatBackup, parseBackup } from './backup-file.ts';

const COROSYNC = `totem {\ncluster_name: shop\n}\nnodelist {\n${[...'abc'].map((name, i) => `node {\nname: ${name}\nnodeid: ${i + 1}\nring0_addr: 192.0.2.${i + 1}\n}\n`).join('')}}\n`;
const SECRET = '/var/lib/pacemaker/lrm/secrets/web/passwd';

/** Only b has the secret. */
async function createBackup(context: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'backup-'));
  context.after(() => rmSync(folder, { recursive: true }));
  const hosts = createFakeHosts([...'abc'], COROSYNC);
  const { files } = hosts;
  files.set(`b:${SECRET}`, 'swordfish');
  const scripts: string[] = [];
  const runCommand = async command => {
    scripts.push(command.script);
    return hosts.execute(command, 'a');
  };
  const statements = `${SERVICES}; property cluster-name=shop; property redis_replication: store_REPL_INFO=a`;
  const bench = createProcedureBench(context, statements, { runCommand });
  const file = join(folder, 'shop.backup');
  assert.match((await bench.crm(`cluster backup ${file} --plan`)).output, /secrets: web.passwd/);
  assert.deepEqual(readdirSync(folder), []);
  writeFileSync(file, 'earlier', { mode: 0o644 });
  assert.equal((await bench.crm(`cluster backup ${file}`)).status, 0);
  assert.deepEqual(readdirSync(folder), ['shop.backup']);
  return Object.assign(bench, { file, files, scripts });
}

test('a restore on a running cluster brings objects and secrets back, and keeps the state of the agents', async context => {
  const bench = await createBackup(context);
  const { crm, cluster, file, files, readConfiguration } = bench;
  assert.equal(statSync(file).mode & 0o777, 0o600);
  const changes = `node 2: b attributes master-store=5000; property redis_replication: store_REPL_INFO=b
    primitive extra ocf:pacemaker:Dummy`;
  cluster.configure(changes, ['web', 'web-home']);
  files.delete(`b:${SECRET}`);
  const before = readConfiguration();
  const { output } = await crm(`cluster restore ${file} --plan`);
  assert.match(
    output,
    /web starts on a.*Secrets to restore:\n {2}a: web.passwd.*and stay:\n.*master-store of b/s,
  );
  assert.doesNotMatch(output, /swordfish/);
  assert.match((await crm(`cluster restore ${file}`)).errors, /not confirmed/);
  assert.deepEqual([readConfiguration(), files.has(`b:${SECRET}`)], [before, false]);
  bench.onLine = interruptAt(/write the secrets on a/);
  assert.equal((await crm(`cluster restore ${file} -y`)).status, 130);
  bench.onLine = () => undefined;
  const { status, errors } = await crm(`cluster restore ${file} -y`);
  assert.equal(status, 0, errors);
  assert.deepEqual([cluster.locate('web'), cluster.locate('extra'), bench.findPrimary()], [['a'], [], 'b']);
  assert.match(readConfiguration(), /store_REPL_INFO=b/);
  assert.equal(files.get(`c:${SECRET}`), 'swordfish');
  assert.match(
    (await crm(`cluster restore ${file}`)).output,
    /Nothing would be started.*The backup is restored/s,
  );
});

test('a damaged, foreign or newer file is refused before any command runs on a host', async context => {
  const { crm, file, scripts } = await createBackup(context);
  const text = readFileSync(file, 'utf8');
  const backup = parseBackup(text);
  assert.deepEqual(parseBackup(text.replaceAll('\n', '\r\n')), backup);
  const withFile = saved => formatBackup({ ...backup, hosts: [{ ...backup.hosts[0], files: [saved] }] });
  scripts.length = 0;
  for (const [content, error] of [
    ['', /not a backup/],
    ['primitive web Dummy\n', /not a backup/],
    [text.replace('backup 1', 'backup 2'), /it has format 2, and this release reads format 1/],
    [text.slice(0, -100), /damaged or incomplete/],
    [text.replace('web-home', 'web-hame'), /damaged or incomplete/],
    [formatBackup({ ...backup, hosts: [] }), /does not have the fields/],
    [
      withFile({ path: 'etc/x', mode: '600', user: 'root', group: 'root' }),
      /the entry of etc\/x is not valid/,
    ],
    [withFile({ path: '/etc/x', mode: '600', user: 'root', group: 'root' }), /no valid corosync.conf/],
    ...[
      { path: '/etc/../root/x' },
      { mode: '6 0' },
      { user: 'a b' },
      { group: '-R' },
      { content: 'a\nb' },
    ].map(odd => [withFile({ ...backup.hosts[0].files[0], ...odd }), /the entry of .* is not valid/]),
    [formatBackup({ ...backup, created: 'yesterday' }), /it has no date/],
    [formatBackup({ ...backup, cib: '<cib' }), /its configuration is damaged/],
    [
      formatBackup({ ...backup, cib: backup.cib.replace('<resources>', '<resources><odd/>') }),
      /its configuration is not valid/,
    ],
  ]) {
    writeFileSync(file, content);
    const { status, errors } = await crm(`cluster restore ${file} -y`);
    assert.match(errors, error);
    assert.equal(status, 1);
  }
  assert.match((await crm('cluster restore /none/x')).errors, /cannot restore \/none\/x: no such file/);
  assert.deepEqual(scripts, []);
});

test('a restore with a wrong argument is refused before any command runs on a host', async context => {
  const { crm, file, scripts } = await createBackup(context);
  scripts.length = 0;
  for (const [words, error] of [
    ['', /usage: restore FILE/],
    [`${file} b`, /usage: restore FILE/],
    [`${file} --plna`, /plna/],
    [`${file} --timeout soon`, /soon/],
  ]) {
    const { status, errors } = await crm(`cluster restore -y ${words}`);
    assert.match(errors, error);
    assert.equal(status, 1);
  }
  assert.deepEqual(scripts, []);
});
