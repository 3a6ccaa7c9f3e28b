import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { AUDIT, DatabaseHosts, FACTS, NODES } from '../../../test/support/hosts/database-hosts.ts';
import { onFirstTimeline } from '../../../test/support/hosts/fake-postgresql.ts';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { isExpectedFailure } from '../../core/base/failure.ts';
import { instant } from '../../core/base/time.ts';
import { performCall } from '../../core/cib/perform-call.ts';
import { listDatabases } from '../../core/health/databases.ts';
import { readClusterSettings } from '../../core/postgresql/cluster-settings.ts';
import type { HostFacts, SetupJob } from '../../postgresql/setup-messages.ts';
import type { Database } from './database.ts';
import { setUpDatabase } from './set-up.ts';
import { takeOver } from './take-over.ts';

const SET_UP = 'script run postgresql ip=192.0.2.9 primary=a replace=b';
const UNIT = { name: 'db.service', isOwn: true, isEnabled: true, dependents: [] };

test('the first run warns of unlogged tables, admits addresses for names, and accepts the copies that it keeps', async () => {
  const hosts = new DatabaseHosts({ text: NODES });
  hosts.copies.a.audit = { ...AUDIT, starters: [UNIT], unloggedTables: ['baskets'] };
  const { status, output, errors } = await hosts.crm(`${SET_UP} --may-empty`, { force: false });
  assert.equal(status, 0, errors);
  assert.match(output, /a: disable db.service/);
  assert.match(errors, /unlogged tables: baskets/);
  assert.equal(
    hosts.changes.slice(2).join(', '),
    'c: admit 192.0.2.1,192.0.2.2,192.0.2.3, b: take over, b: give up data, c: take over, c: accept, a: take over, a: seek timeline, a: accept',
  );
});

test('the first run keeps the settings that an earlier cluster has written, and prints no value', async () => {
  const hosts = new DatabaseHosts({ text: NODES });
  const clusterSettings = { archive_command: `push --key='$&' "%p" \\ # all`, archive_mode: 'on' };
  hosts.copies.a.audit = { ...AUDIT, clusterSettings };
  const { status, output, errors } = await hosts.crm(SET_UP);

  assert.equal(status, 0, errors);
  assert.deepEqual(readClusterSettings(listDatabases(hosts.status)[0].primitive.xml), clusterSettings);
  assert.match(output, /cluster.conf on a: archive_command, archive_mode/);
  assert.doesNotMatch(output + errors, /push/);
});

test('the set-up warns of a log among the data and of a misread variable, and continues', async () => {
  const hosts = new DatabaseHosts({ text: NODES });
  hosts.copies.a.audit = { ...AUDIT, logsIntoData: true, misreadLines: ['/environment, line 2'] };
  const { status, errors } = await hosts.crm(SET_UP);
  assert.match(errors, /a: log_directory is inside.*\n.*a: \/environment, line 2 is not read/);
  assert.equal(status, 0);
});

for (const [title, node, change, reason] of [
  [
    'an unknown unit starts the data',
    'b',
    { audit: { ...AUDIT, starters: [{ ...UNIT, isOwn: false }] } },
    /b: db.service starts/,
  ],
  ['a copy would have no settings', 'b', { hasSeparateSettings: false }, /b: no postgresql.conf/],
  [
    'the primary refuses the agent',
    'a',
    { position: undefined, refusedLogin: 'add a line' },
    /^ERROR: a: add a line\n$/,
  ],
  [
    'the rules of a replaced copy refuse the agent',
    'b',
    { hasSeparateSettings: true, refusedLogin: 'add a line' },
    /b: add a line/,
  ],
  ['a restore is unfinished', 'a', { needsRecovery: true }, /a is in the recovery/],
] as const)
  test(`the first run changes nothing if ${title}`, async () => {
    const hosts = new DatabaseHosts({ text: NODES });
    for (const copy of Object.values(hosts.copies)) copy.hasSeparateSettings = true;
    Object.assign(hosts.copies[node], change);
    assert.match((await hosts.crm(SET_UP)).errors, reason);
    assert.deepEqual(hosts.changes, []);
  });

const MANUAL = { isManual: true };
const REFUSES_LOGIN = { position: undefined, problems: ['no login'] };

for (const [line, copies, errors, changes] of [
  ['postgresql replace=b keep=false', {}, /^$/, 'b: delete data'],
  [
    'postgresql-takeover primary=c',
    { b: MANUAL, c: REFUSES_LOGIN },
    /c has data, but they cannot be used now\n.*no login/,
    '',
  ],
  ['postgresql replace=b keep=flase', {}, /true or false/, ''],
  ['postgresql keep=false', {}, /needs the nodes/, ''],
  ['postgresql replace=c keep=false', { c: { format: 1 } }, /upgrade it/, ''],
  ['postgresql replace=b', { b: MANUAL }, /^$/, 'a: seek timeline, c: seek timeline, b: give up data'],
  ['postgresql replace=b --plan', { b: MANUAL }, /^$/, ''],
  ['postgresql replace=c', { b: MANUAL }, /has no primary/, ''],
  ['postgresql replace=a keep=false', { a: MANUAL }, /needs a running primary/, ''],
  ['postgresql replace=a', { a: MANUAL, b: { hasData: false } }, /no other online node/, ''],
  [
    'postgresql-takeover primary=c',
    { b: MANUAL, c: { position: undefined, isGivenUp: true, side: '/side' } },
    /delete \/side\/replace on c/,
    '',
  ],
  ['postgresql-takeover primary=a', { b: MANUAL }, /b has data that were restored/, ''],
  [
    'postgresql-takeover primary=c',
    { c: { ...MANUAL, role: 'stopped', needsRecovery: true } },
    /step=finish/,
    '',
  ],
  [
    'postgresql-takeover primary=b replace=a',
    { b: { ...MANUAL, audit: { ...AUDIT, cannotReadArchive: true } } },
    /^WARNING: b has no restore_command.*\n$/,
    'b: seek timeline, record, a: give up data, b: accept',
  ],
] as const)
  test(`the changes of "${line}"`, async () => {
    const hosts = new DatabaseHosts();
    for (const [name, change] of Object.entries(copies)) Object.assign(hosts.copies[name], change);
    hosts.settle();
    assert.match((await hosts.crm(`script run ${line}`)).errors, errors);
    assert.equal(hosts.changes.filter(change => !change.includes('admit')).join(', '), changes);
  });

for (const [words, isGivenUp, changes] of [
  ['keep=false', true, ['b: delete data']],
  ['keep=false', false, ['b: delete data']],
  ['keep=false primary=a', true, ['b: delete data']],
  ['keep=true', true, ['b: give up data']],
  ['keep=true primary=a', true, []],
] as const)
  test(`"${words}" for data that wait for their copy${isGivenUp ? ' after a replace=' : ''}`, async () => {
    const hosts = new DatabaseHosts();
    Object.assign(hosts.copies.b, { hasData: false, position: undefined, mark: undefined, isGivenUp });
    await hosts.crm(`script run postgresql replace=b ${words}`);
    assert.deepEqual(
      hosts.changes.filter(change => !change.includes('admit')),
      changes,
    );
  });

const POWER = 'primitive power stonith:fence_xvm\n';
const HOSTS = ['a', 'b'].map((name, i) => ({ name, host: name, address: `192.0.2.${i + 1}` }));
const COPY = { ...FACTS, position: onFirstTimeline(9) };
const RECORD = { system: '7', generation: 2, primary: 'a' };
const EXISTING = {
  text: `${POWER}primitive db ocf:pacemaker:PostgreSQL params pgdata=/data
clone postgresql db meta promotable=true
property db-record: db_REPL_INFO="system=7 generation=2 primary=a"`,
  parameters: { pgdata: '/data' },
  record: RECORD,
};

interface Situation extends Partial<Database> {
  readonly text?: string;
  readonly facts?: Readonly<Record<string, Partial<HostFacts>>>;
  readonly given?: Readonly<Record<string, string>>;
  readonly failingStep?: string;
  readonly isTakeover?: boolean;
}

/** The cluster refuses each write, which is the last step. */
async function run({ text = POWER, facts = {}, given, failingStep, isTakeover, ...changes }: Situation) {
  const status = startOnPaper(`node 1: a\nnode 2: b\n${text}`, instant(Date.UTC(2026, 0, 1)));
  const steps: string[] = [];
  const { session, takeErrors } = createTestSession(
    async ({ host = '', input }) => {
      const { access, stopsServer, givesUp }: SetupJob = JSON.parse(String(input ?? '{}'));
      const own = [access && 'admit', stopsServer && 'stop', givesUp && 'replace'].flatMap(verb =>
        verb ? `${verb} ${host}` : [],
      );
      steps.push(...own);
      const output = JSON.stringify({ ...COPY, ...facts[host] });
      return { status: Number((own[0] ?? `survey ${host}`) === failingStep), errors: 'broken', output };
    },
    {
      clock: { sleep: async () => undefined, elapsedMs: () => 0, hostTime: () => ({ now: status.now }) },
      connect: async () => ({
        request: async call => {
          if (call.kind !== 'cib' || call.section === 'status') return { ok: true };
          if (call.operation === 'query') return performCall(status.cib, call, { validate: () => [] });
          steps.push('write');
          return { ok: false, refusal: 'failed', message: 'refused' };
        },
      }),
    },
  );
  session.options.force = isTakeover === true;
  const database = {
    id: 'postgresql',
    server: 'db',
    status,
    hosts: HOSTS,
    primary: 'a',
    replaced: [],
    keepsOld: true,
    ...changes,
  } as Database;
  const values = database.parameters ?? { ip: '192.0.2.9', primary: 'a' };
  const result = await (isTakeover
    ? takeOver(session, database, false)
    : setUpDatabase(session, database, { ...values, ...given }, false));
  return { steps: steps.join(', '), errors: isExpectedFailure(result) ? result.message : takeErrors() };
}

const TAKEOVER = { ...EXISTING, isTakeover: true };

for (const [title, situation, reason] of [
  ['there is no fence device', { text: '' }, /needs fencing/],
  [
    'another resource has the address',
    { text: `${POWER}primitive old ocf:heartbeat:IPaddr2 params ip=192.0.2.9` },
    /old manages 192/,
  ],
  [
    "another resource has Debian's server",
    { text: `${POWER}primitive old ocf:heartbeat:pgsql params pgdata=/etc/postgresql` },
    /old manages PostgreSQL/,
  ],
  [
    'the primary is in standby',
    { text: `${POWER}node 3: c attributes standby=on`, primary: 'c' },
    /c cannot start/,
  ],
  [
    'the primary is in maintenance',
    { text: `${POWER}node 3: c attributes maintenance=on`, primary: 'c' },
    /c cannot start/,
  ],
  [
    'an id of the new configuration is taken',
    { text: `${POWER}primitive postgresql-address ocf:heartbeat:Dummy` },
    /postgresql-address/,
  ],
  ['the value of strict is mistyped', { given: { strict: 'ture' } }, /for strict: expected true or false/],
  [
    'PostgreSQL would shorten the name of a node',
    { hosts: [HOSTS[0], { ...HOSTS[1], name: 'b'.repeat(64) }] },
    /over 63 characters/,
  ],
  ['the address is a name', { given: { ip: 'db' } }, /for ip: expected an IP/],
  ['a later run changes strict', { ...EXISTING, given: { strict: 'true' } }, /another value of strict/],
  ['a later run names another folder', { ...EXISTING, given: { pgdata: '/new' } }, /another value of pgdata/],
  ['the primary does not answer', { failingStep: 'survey a' }, /a: cannot set up/],
  ['a standby does not answer', { failingStep: 'survey b' }, /b: cannot set up/],
  ['PostgreSQL is too old', { facts: { a: { version: 14 }, b: { version: 14 } } }, /needs 15/],
  [
    'the primary has no database',
    { facts: { a: { position: undefined } }, replaced: ['b'] },
    /a has no database/,
  ],
  ['a takeover cannot read a copy', { ...TAKEOVER, failingStep: 'survey b' }, /b: cannot set up/],
  ['a takeover would replace its own data', { ...TAKEOVER, replaced: ['a'] }, /promoted and replaced/],
  ['a takeover would replace an absent copy', { ...TAKEOVER, replaced: ['c'] }, /c is offline/],
  [
    'a takeover would promote an empty folder',
    { ...TAKEOVER, facts: { a: { hasData: false, position: undefined } } },
    /no usable data/,
  ],
] as const)
  test(`nothing changes if ${title}`, async () => {
    const { steps, errors } = await run(situation);
    assert.match(errors, reason);
    assert.equal(steps, '');
  });

const NEIGHBOURS = `${POWER}primitive ip ocf:heartbeat:IPaddr2 params ip=192.0.2.8\nprimitive other ocf:heartbeat:pgsql params pgdata=/other`;

for (const [title, situation, expected] of [
  [
    'a later run can name the default of strict',
    { ...EXISTING, given: { strict: 'no' }, facts: { a: { role: 'primary' } } },
    'admit a, admit b',
  ],
  ['no server stops before all hosts admit their peers', { failingStep: 'admit b' }, 'admit a, admit b'],
  [
    'the cluster gets no database whose server has not stopped',
    { failingStep: 'stop b' },
    'admit a, admit b, stop b',
  ],
  [
    'the cluster gets no database without its record',
    { text: NEIGHBOURS, replaced: ['b'] },
    'admit a, admit b, stop b, replace b, stop a, write',
  ],
  [
    'a later run stops a new node, but never the primary',
    { ...EXISTING, facts: { a: { role: 'primary', password: undefined }, b: { password: undefined } } },
    'stop b, admit a, admit b',
  ],
] as const)
  test(title, async () => {
    const { steps, errors } = await run(situation);
    assert.equal(steps, expected, errors);
  });

for (const [title, change, warns] of [
  ['has written its own WAL', {}, true],
  ['has only followed the primary', { isManual: false }, false],
  ['has not ended its recovery', { needsRecovery: true }, false],
  ['does not archive', { audit: AUDIT }, false],
] as const)
  test(`the replacement of a copy that ${title} ${warns ? 'warns' : 'does not warn'} of a fork in the archive`, async () => {
    const facts = {
      a: { role: 'primary' },
      b: { isManual: true, audit: { ...AUDIT, archives: true }, ...change },
    } as const;
    const { errors } = await run({
      ...EXISTING,
      primary: undefined,
      replaced: ['b'],
      facts,
      failingStep: 'admit b',
    });
    assert.equal(/b can have archived its timeline 1/.test(errors), warns, errors);
  });
