import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AUDIT, DatabaseHosts, NODES } from '../../../test/support/hosts/database-hosts.ts';
import { listRestartRequests } from '../../core/cib/restart-request.ts';
import { CibDraft } from '../../core/injection/cib-draft.ts';
import { Shell } from '../shell/shell.ts';

function createHosts(options = {}): DatabaseHosts {
  const hosts = new DatabaseHosts(options);
  hosts.copies.a.audit = { ...AUDIT, unloggedTables: ['shop.public.baskets'] };
  return hosts;
}

for (const [command, options] of [
  ['script run postgresql ip=192.0.2.9 primary=a replace=b', { text: NODES }],
  ['resource restart postgresql', {}],
  ['resource restart postgresql --force', {}],
  ['resource param postgresql-server set pgdata /new', {}],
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

test('without an audit of its host, the report of the primary decides about a restart', async () => {
  const hosts = new DatabaseHosts();
  hosts.copies.a.audit = undefined;
  hosts.copies.a.report = { mayHaveUnloggedRows: true };
  const { errors } = await hosts.crm('resource restart postgresql');
  assert.match(errors, /^ERROR: .*unlogged tables;.*--may-empty/);

  hosts.copies.a.report = { mayHaveUnloggedRows: false };
  assert.doesNotMatch((await hosts.crm('resource restart postgresql')).errors, /unlogged/);
});

for (const command of ['resource stop postgresql', 'node standby a'])
  test(`"${command}" names the unlogged tables, and only a terminal gets a question`, async () => {
    const hosts = createHosts();
    const { cib } = hosts;
    const { session } = hosts.createSession();
    Object.assign(session.io, { isTerminal: true });
    session.promptUser = async () => 'n';
    assert.equal(await new Shell(session).executeLine(command), false);
    assert.equal(hosts.cib, cib);

    const { status, errors } = await hosts.crm(command, { force: false });
    assert.match(errors, /WARNING: .*unlogged tables: shop.public.baskets/);
    assert.equal(status, 0);
  });

for (const [command, isNamed] of [
  ['resource switchover postgresql b', true],
  ['resource stop power', false],
  ['node drain a', true],
  ['node drain b', false],
  ['cluster roll true --may-stop postgresql', true],
] as const)
  test(`"${command}" names ${isNamed ? 'the' : 'no'} unlogged tables`, async () => {
    const { errors } = await createHosts().crm(`${command} --plan`);
    assert.equal(/WARNING: .*unlogged tables: shop.public.baskets/.test(errors), isNamed, errors);
  });

function createHostsWithSlot(): DatabaseHosts {
  const hosts = new DatabaseHosts();
  const draft = new CibDraft(hosts.cib);
  draft.setTransientAttribute('a', 'postgresql-server-wal-slots', 'held: feed');
  hosts.cib = draft.toCib();
  return hosts;
}

for (const command of ['node standby a', 'configure location away postgresql -inf: a'])
  test(`"${command}" leaves a slot behind only with --may-lose`, async () => {
    const hosts = createHostsWithSlot();
    const { cib } = hosts;
    for (const option of ['', '--may-lose audit', '--may-empty']) {
      const { status, errors } = await hosts.crm(`${command} ${option}`, { force: false });
      assert.match(errors, /^ERROR: the logical slot feed .*--may-lose feed accepts that/m);
      assert.deepEqual([status, hosts.cib], [1, cib]);
    }

    const { status, errors } = await hosts.crm(`${command} --may-lose=audit --may-lose feed`, {
      force: false,
    });
    assert.equal(errors.match(/slot feed stays behind on a/g)?.length, 1, errors);
    assert.equal(status, 0);
    assert.notEqual(hosts.cib, cib);
  });

test('--may-lose holds only for its own line of a session', async () => {
  const shell = new Shell(createHostsWithSlot().createSession().session);
  assert.equal(await shell.executeLine('node standby c --may-lose feed'), true);
  assert.equal(await shell.executeLine('node standby a'), false);
});
