import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import { FakeDatabase } from '../../test/support/hosts/fake-postgresql.ts';
import { replaceInFs } from '../../test/support/hosts/service-host.ts';
import { runAction } from './agent.ts';
import { performSetup } from './setup.ts';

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
  test(`no server starts with ${JSON.stringify(change)}`, async context => {
    const clone = { CRM_meta_on_node: 'a', CRM_meta_notify: 'true', CRM_meta_promoted_max: '1' };
    const db = new FakeDatabase(context);
    const pairs = Object.entries({ ...getParameters(db), ...clone, ...change });
    const environment = Object.fromEntries(pairs.map(([name, value]) => [`OCF_RESKEY_${name}`, value]));
    const result = await runAction('start', { ...environment, HA_RSCTMP: db.folder }, () => assert.fail());
    assert.match(String(result), /^6,.* must be/);
  });

test('the set-up refuses data that are a mount point, which a repair cannot rename', async context => {
  const [db, { statSync }] = [new FakeDatabase(context), fs];
  replaceInFs(context, 'statSync', (path: string, options: undefined) =>
    path === db.locate('data') ? { dev: -1 } : statSync(path, options),
  );
  await assert.rejects(performSetup(getParameters(db)), /cannot rename the mount point/);
});

test('the set-up does not choose between two databases of a host', async context => {
  replaceInFs(context, 'readdirSync', (path: string) => (path === '/var/lib/pgsql' ? ['15', '16'] : []));
  replaceInFs(context, 'existsSync', (path: string) => /\d\/data\/PG_VERSION$/.test(path));
  await assert.rejects(performSetup({ user: 'no-such-account' }), /found: \S+15\/data, \S+16\/data$/);
});

test('the set-up takes only the unit of its own database from systemd', async context => {
  const [db, { PATH }] = [new FakeDatabase(context), process.env];
  db.setProgram(
    'systemctl',
    `case $* in
    list*) echo own.service; echo other.service ;;
    show*own.service) echo PGDATA=$PWD/data ;;
    show*) echo PGDATA=$PWD/other ;;
    *) echo "$*" >>events ;; esac`,
  );
  process.env.PATH = `${db.locate('bin')}:${PATH}`;
  context.after(() => Object.assign(process.env, { PATH }));
  await performSetup({ ...getParameters(db), stopsServer: true });
  assert.deepEqual(db.events, ['disable --now own.service']);
});
