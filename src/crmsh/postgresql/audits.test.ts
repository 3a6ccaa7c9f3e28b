import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AUDIT, DatabaseHosts } from '../../../test/support/hosts/database-hosts.ts';
import { printRemarks } from '../session/remarks.ts';
import { auditDatabases } from './audits.ts';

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
  [
    'a lower limit',
    { loweredLimits: ['max_connections'] },
    /on b: the lower value of max_connections has no/,
  ],
  ['the name of a slot', { hasSlotName: true }, /on b: primary_slot_name has no effect/],
  ['its log among the data', { logsIntoData: true }, /on b: log_directory is inside the data folder/],
  [
    'a misread variable',
    { misreadLines: ['/environment, line 3'] },
    /on b: \/environment, line 3 is not read/,
  ],
  ['no lines for the standbys', { admitsPeers: false }, /on b: pg_hba.conf lacks .*script run postgresql/],
  [
    'the line for the former address of its peer',
    { peerAddresses: ['2001:db8::9'] },
    /on b: pg_hba.conf lacks the line .* a \(2001:DB8:0::1\); "crm script run postgresql"/,
  ],
  ['the line for its peer', { peerAddresses: ['2001:db8::1'], address: '2001:db8::2' }, /^$/],
  [
    'other login rules',
    { loginRules: { 'pg_hba.conf': '2' } },
    /^WARNING: postgresql: the rules of pg_hba.conf differ between a and b[^\n]*\n$/,
  ],
  [
    'further settings of its own',
    { furtherSettings: { work_mem: '2', jit: '1', port_of_b: '1' } },
    /^INFO: postgresql: settings differ between a and b: work_mem, port_of_b;[^\n]*\n$/,
  ],
  ['no server', { furtherSettings: undefined, loginRules: undefined }, /^$/],
] as const)
  test(`the health of a host with ${title}`, async () => {
    const hosts = new DatabaseHosts();
    hosts.copies.a.audit = { ...AUDIT, address: '2001:DB8:0::1' };
    hosts.copies.b.audit = { ...AUDIT, ...change };
    const { session, takeErrors } = hosts.createSession();
    printRemarks(
      session,
      await auditDatabases(session, hosts.status, [{ name: 'a' }, { name: 'b', host: 'b' }]),
    );
    assert.match(takeErrors(), expected);
  });
