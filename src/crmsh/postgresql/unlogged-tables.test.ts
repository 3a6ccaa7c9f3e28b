import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AUDIT, DatabaseHosts, NODES } from '../../../test/support/hosts/database-hosts.ts';
import { failWith } from '../../core/base/failure.ts';
import { listRestartRequests } from '../../core/cib/restart-request.ts';
import { checkTablesForRestart, confirmUnloggedTables } from './unlogged-tables.ts';

function createHosts(options = {}): DatabaseHosts {
  const hosts = new DatabaseHosts(options);
  hosts.copies.a.audit = { ...AUDIT, unloggedTables: ['shop.public.baskets'] };
  return hosts;
}

for (const [command, options] of [
  ['script run postgresql ip=192.0.2.9 primary=a replace=b', { text: NODES }],
  ['resource restart postgresql', {}],
  ['resource restart postgresql --force', {}],
] as const)
  test(`"${command}" changes nothing while an unlogged table has rows`, async () => {
    const hosts = createHosts(options);
    const { cib } = hosts;
    const { status, errors } = await hosts.crm(command, { force: false });

    assert.match(errors, /^ERROR: .*unlogged tables: shop.public.baskets.*--may-empty/);
    assert.equal(status, 1);
    assert.equal(hosts.cib, cib);
    assert.deepEqual(hosts.changes, []);
  });

test('a restart with --may-empty still begins with the standby', async () => {
  const hosts = createHosts();
  const { errors } = await hosts.crm('resource restart postgresql --may-empty', { force: false });

  assert.match(errors, /^WARNING: .*unlogged tables: shop.public.baskets/);
  assert.deepEqual(
    listRestartRequests(hosts.cib).map(({ node }) => node),
    ['b'],
  );
});

test('without ssh, the report of the primary decides about a restart', async () => {
  const hosts = new DatabaseHosts();
  const { session } = hosts.createSession();
  const primary = { id: 'postgresql', server: 'postgresql-server', primary: 'a', facts: failWith('no ssh') };
  const check = () => checkTablesForRestart(session, primary, { mayEmpty: false });
  assert.equal(await check(), true);

  hosts.copies.a.report = { mayHaveUnloggedRows: true };
  assert.equal(await check(), false);
});

test('a stop of the database names its unlogged tables, and only a terminal gets a question', async () => {
  const hosts = createHosts();
  const { session } = hosts.createSession();
  Object.assign(session.io, { isTerminal: true });
  session.promptUser = async () => 'n';
  assert.equal(await confirmUnloggedTables(session, ['postgresql-server']), false);
  assert.equal(await confirmUnloggedTables(session, ['power']), true);

  const { status, errors } = await hosts.crm('resource stop postgresql', { force: false });
  assert.match(errors, /unlogged tables: shop.public.baskets/);
  assert.equal(status, 0);
});

for (const [command, isNamed] of [
  ['resource switchover postgresql b', true],
  ['node drain a', true],
  ['node drain b', false],
  ['cluster roll true', true],
] as const)
  test(`"${command}" names ${isNamed ? 'the' : 'no'} unlogged tables`, async () => {
    const { errors } = await createHosts().crm(`${command} --plan`);
    assert.equal(/WARNING: .*unlogged tables: shop.public.baskets/.test(errors), isNamed);
  });
