import assert from 'node:assert/strict';
import { statSync } from 'node:fs';
import { test } from 'node:test';
import { FakeDatabase, startStandby } from '../../test/support/hosts/fake-postgresql.ts';
import { replaceInFs } from '../../test/support/hosts/service-host.ts';
import { runAction } from './agent.ts';
import { listLostOptions } from './host-facts.ts';
import { findPostmaster } from './server.ts';
import { performSetup } from './setup.ts';
import { listUnloggedTables } from './unlogged-tables.ts';

const getParameters = ({ context: { instance } }: FakeDatabase) => ({
  pgdata: instance.data,
  bindir: instance.programs,
  user: instance.account.name,
});

test('the survey of a host names each setting that can lose commits, and gives up no data', async context => {
  const db = new FakeDatabase(context);
  const settings = ['fsync = off', 'full_page_writes = off', 'synchronous_commit = remote_write'];
  db.write('data/postgresql.conf', settings.join('\n'));
  const { problems } = await performSetup(getParameters(db));
  assert.deepEqual(
    problems,
    settings.map(line => `${line} allows no safe failover: delete that setting`),
  );
  assert.equal(db.read('data.cluster/replace'), undefined);
});

for (const change of [
  { CRM_meta_promoted_max: '2' },
  { CRM_meta_notify: 'false' },
  { CRM_meta_globally_unique: 'true' },
  { strict: 'ture' },
])
  test(`a start with ${JSON.stringify(change)} fails, and bars only its own node`, async context => {
    const clone = { CRM_meta_on_node: 'a', CRM_meta_notify: 'true', CRM_meta_promoted_max: '1' };
    const db = new FakeDatabase(context);
    const pairs = Object.entries({ ...getParameters(db), ...clone, ...change });
    const environment = Object.fromEntries(pairs.map(([name, value]) => [`OCF_RESKEY_${name}`, value]));
    const result = await runAction('start', { ...environment, HA_RSCTMP: db.folder }, () => assert.fail());
    assert.match(String(result), /^2,.* must be/);
  });

test('the survey refuses a folder that the server would not use', async context => {
  const db = new FakeDatabase(context);
  db.write('data/postgresql.conf', 'data_directory = /srv/moved');
  assert.match((await performSetup(getParameters(db))).problems.join(), /is \/srv\/moved, but pgdata is/);
});

test('the survey finds the address from which the host reaches a name', async context => {
  const { sources } = await performSetup({
    ...getParameters(new FakeDatabase(context)),
    routesTo: ['localhost'],
  });
  assert.ok(sources?.includes('127.0.0.1'));
});

test('a line of pg_hba.conf that is commented out admits no peer', async context => {
  const db = new FakeDatabase(context);
  const line = 'host replication,postgres pacemaker_replication ::1/128 scram-sha-256';
  db.write('data/pg_hba.conf', `#${line}\n`);
  await performSetup({ ...getParameters(db), access: { password: 'x', address: '::1', peers: ['::1'] } });
  assert.equal(db.read('data/pg_hba.conf'), `${line}\n#${line}`);
});

test('the survey shows the refusal of the primary, and the unlogged tables of a stopped server', async context => {
  const db = new FakeDatabase(context);
  db.setProgram('psql', 'echo "psql: error: no pg_hba.conf entry" >&2; exit 2');
  const { refusal } = await performSetup({
    ...getParameters(db),
    connectsTo: { host: '127.0.0.1', port: 1 },
  });
  assert.equal(refusal, 'no pg_hba.conf entry');
  db.write('data/PG_VERSION', '15');
  for (const file of ['base/4/9_init', 'base/4/9', 'base/5/9_init', 'pg_tblspc/8/PG_15_1/6/9_init'])
    db.write(`data/${file}`, '');
  // The database 1 has a logged table, and 4 an empty unlogged one with an index.
  for (const file of ['base/1/9', 'base/4/10_init', 'base/4/10', 'base/5/9', 'pg_tblspc/8/PG_15_1/6/9'])
    db.write(`data/${file}`, 'page');
  assert.match(listUnloggedTables(db.context.instance).join(), /^\D*OID 5\D*OID 6$/);
});

test('a server with an option on its command line is refused unless its files have the same', async context => {
  const db = await startStandby(context);
  db.write('data/postgresql.conf', 'port = 5433');
  db.setProgram('psql', 'echo "port|5433"; echo "archive_command|gzip | ship"');
  assert.match(listLostOptions(db.context.instance).join('\n'), /^the server has archive_command from .*$/);
});

test('the set-up does not choose between two databases of a host', async context => {
  replaceInFs(context, 'readdirSync', (path: string) => (path === '/var/lib/pgsql' ? ['15', '16'] : []));
  replaceInFs(context, 'existsSync', (path: string) => /\d\/data\/PG_VERSION$/.test(path));
  await assert.rejects(performSetup({ user: 'no-such-account' }), /found: \S+15\/data, \S+16\/data$/);
});

test('the set-up stops no server and gives up no mark unless its job says so, and keeps the rules of pg_hba.conf', async context => {
  const db = await startStandby(context);
  const { instance } = db.context;
  const job = { pgdata: instance.data, bindir: instance.programs, user: instance.account.name };
  const access = { password: 'secret', address: '192.0.2.1', peers: ['192.0.2.2'] };
  db.write('data.cluster/mark', '{}');
  db.write('data/pg_hba.conf', 'host all all all reject');
  for (let run = 0; run < 2; run += 1) await performSetup({ ...job, access });
  assert.deepEqual(db.read('data/pg_hba.conf')?.split('\n'), [
    'host replication,postgres pacemaker_replication 192.0.2.2/32 scram-sha-256',
    'host all all all reject',
  ]);
  assert.equal(statSync(db.locate('data.cluster/pgpass')).mode & 0o777, 0o600);
  assert.ok(findPostmaster(instance));
  assert.equal(db.read('data.cluster/mark'), '{}');
  await performSetup({ ...job, givesUp: 'mark' });
  assert.equal(db.read('data.cluster/mark'), undefined);
  await performSetup({ ...job, givesUp: 'data' });
  assert.equal(db.read('data.cluster/replace'), '');
  await assert.rejects(performSetup({ ...job, pgdata: 'data' }), /must be the absolute path/);
  await assert.rejects(performSetup({ ...job, pgdata: db.locate('none/data') }), /must be a folder of/);
});
