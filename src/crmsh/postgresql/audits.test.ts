import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AUDIT, DatabaseHosts } from '../../../test/support/hosts/database-hosts.ts';
import { auditDatabases, confirmUnloggedTables } from './audits.ts';

const UNIT = { name: 'db.service', isOwn: true, isEnabled: false, dependents: [] };

for (const [title, change, expected] of [
  ['a disabled unit', { starters: [UNIT], variables: ['HOME'] }, /^$/],
  ['an enabled unit', { starters: [{ ...UNIT, isEnabled: true }] }, /on b: .*disable db.service/],
  ['a unit that another one needs', { starters: [{ ...UNIT, dependents: ['shop'] }] }, /shop starts db/],
  ['another setting', { settings: { archive_mode: 'off' } }, /archive_mode differs between a and b/],
  ['a missing tablespace', { missingTablespaces: ['/data/pg_tblspc/9'] }, /on b: .*9 are missing/],
  [
    'a rewritten postgresql.conf',
    { lacksRoleInclude: true },
    /on b: .*lose commits; "crm script run postgresql" restores/,
  ],
  ['no readable settings', { settings: {} }, /^$/],
  ['a pending setting', { pendingSettings: ['archive_mode'] }, /archive_mode does not apply/],
  ['a further variable', { variables: ['KEY'] }, /a lacks variables .*: KEY/],
] as const)
  test(`the health of a host with ${title}`, async () => {
    const hosts = new DatabaseHosts();
    hosts.copies.b.audit = { ...AUDIT, ...change };
    const { session, takeErrors } = hosts.createSession();
    await auditDatabases(session, hosts.status, [{ name: 'a' }, { name: 'b', host: 'b' }]);
    assert.match(takeErrors(), expected);
  });

test('a stop of the database names its unlogged tables, and only a terminal gets a question', async () => {
  const hosts = new DatabaseHosts();
  hosts.copies.a.audit = { ...AUDIT, unloggedTables: ['shop.public.baskets'] };
  const { session } = hosts.createSession();
  Object.assign(session.io, { isTerminal: true });
  session.promptUser = async () => 'n';
  assert.equal(await confirmUnloggedTables(session, ['postgresql-server']), false);
  assert.equal(await confirmUnloggedTables(session, ['power']), true);
  const { status, errors } = await hosts.crm('resource stop postgresql', { force: false });
  assert.match(errors, /unlogged tables: shop.public.baskets/);
  assert.equal(status, 0);
});
