import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeDatabase } from '../../test/support/hosts/fake-postgresql.ts';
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
