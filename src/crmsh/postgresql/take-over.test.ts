import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AUDIT, DatabaseHosts } from '../../../test/support/hosts/database-hosts.ts';
import { onFirstTimeline } from '../../../test/support/hosts/fake-postgresql.ts';

const TAKEOVER = 'script run postgresql-takeover primary=c';

function losePrimary({ archives }: { readonly archives: boolean }): DatabaseHosts {
  const hosts = new DatabaseHosts();
  hosts.copies.a.role = 'stopped';
  hosts.copies.c.audit = { ...AUDIT, archives };
  return hosts;
}

test('before its question, a takeover shows commands that replay the archive', async () => {
  const hosts = losePrimary({ archives: true });
  const { output } = await hosts.crm(TAKEOVER, { force: false });
  const [, begin, finish] =
    /crm (.*)\n +\(save a copy of \/data .* the newest backup .*\n.*add the saved WAL.*\n +crm (.*)/.exec(
      output,
    ) ?? assert.fail(output);
  assert.deepEqual(hosts.changes, []);
  await hosts.crm(begin);
  Object.assign(hosts.copies.c, { isManual: true, needsRecovery: true });
  assert.match((await hosts.crm(finish)).output, /recover c.*c is the primary/s);
});

test('a takeover without an archive names none, and asks for a new backup', async () => {
  const { output } = await losePrimary({ archives: false }).crm(TAKEOVER);
  assert.doesNotMatch(output, /archive/);
  assert.match(output, /Take a new backup/);
});

test('a takeover advises no restore over a copy with all commits', async () => {
  const hosts = losePrimary({ archives: true });
  hosts.copies.b.audit = hosts.copies.c.audit;
  const { output } = await hosts.crm('script run postgresql-takeover primary=b --plan');
  assert.match(output, /b becomes the primary/);
  assert.doesNotMatch(output, /postgresql-restore/);
});

for (const [title, node, change, expected] of [
  ['no loss', 'a', {}, /No confirmed commit is known that it lacks/],
  ['the commits of a conflict', 'c', { mark: onFirstTimeline(101) }, /confirmed on c, and that a lacks/],
  ["the commits of a person's copy", 'c', { isManual: true }, /confirmed on c, and that a lacks/],
  ['a standby with more WAL', 'b', { position: onFirstTimeline(101) }, /confirmed on b, and that a lacks/],
  ['the loss by its restore', 'a', { isManual: true }, /its present data lack is lost/],
  ['the loss by its snapshot', 'a', { mark: onFirstTimeline(101) }, /its present data lack is lost/],
] as const)
  test(`a takeover by the recorded primary names ${title}`, async () => {
    const hosts = losePrimary({ archives: false });
    Object.assign(hosts.copies[node], change);
    const { output } = await hosts.crm('script run postgresql-takeover primary=a replace=c --plan');
    assert.match(output, expected);
  });

test('a takeover names the WAL of a primary that has lost a tablespace', async () => {
  const hosts = losePrimary({ archives: false });
  const plan = async () => (await hosts.crm(`${TAKEOVER} --plan`)).output;
  assert.doesNotMatch(await plan(), /tablespace/);
  hosts.copies.a.hasLostTablespace = true;
  assert.match(await plan(), /copy the files of \/data\/pg_wal from a/);
});
