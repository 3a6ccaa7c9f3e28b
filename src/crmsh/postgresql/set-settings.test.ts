import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject } from '../../../test/support/clusters/paper-cluster.ts';
import { DatabaseHosts, NOW } from '../../../test/support/hosts/database-hosts.ts';
import { listRestartRequests } from '../../core/cib/restart-request.ts';
import { listDatabases } from '../../core/health/databases.ts';
import { readClusterSettings } from '../../core/postgresql/cluster-settings.ts';
import { collectEffects, settle } from '../../core/rehearsal/settle.ts';
import type { SettingsReport } from '../../core/replication/settings-report.ts';
import { createPlan } from '../../planning/plan.ts';
import { identifySettings } from '../../postgresql/cluster-file.ts';
import { tryDeclaredSettings, writeValues } from './follow-settings.ts';
import { setSettings } from './set-settings.ts';

type Answer = Omit<SettingsReport, 'digest'>;

const IN_EFFECT: Answer = { effect: { awaitsRestart: [], overridden: {}, untried: [] } };
const UNTRIED: Answer = {
  effect: {
    awaitsRestart: [],
    overridden: {},
    untried: ['max_wal_size'],
    lastTried: { max_wal_size: '2GB' },
  },
};
const onAll = (answer: Answer) => ({ a: answer, b: answer, c: answer });

const readSettings = (hosts: DatabaseHosts) =>
  readClusterSettings(listDatabases(hosts.status)[0].primitive.xml);

/** The agents answer in each pause of the command. */
async function set(hosts: DatabaseHosts, words: string, answers: Record<string, Answer>, onPause = () => {}) {
  for (const copy of Object.values(hosts.copies)) copy.state = 'standby';
  hosts.afterPause = () => {
    hosts.elapsedMs = Object.keys(answers).length === 0 ? hosts.elapsedMs : 0;
    const digest = identifySettings(readSettings(hosts));
    for (const [node, answer] of Object.entries(answers))
      hosts.copies[node].report = { settings: { digest, ...answer } };
    onPause();
  };
  const { session, takeOutput, takeErrors } = hosts.createSession();
  const ok = words.startsWith('primitive')
    ? await tryDeclaredSettings(session, { cib: hosts.cib, now: NOW }, words)
    : await setSettings(session, words.split(' '));
  return { ok, output: takeOutput(), errors: takeErrors() };
}

test('a setting restarts nothing, and the command names its effect on each node', async () => {
  const hosts = new DatabaseHosts();
  hosts.cib = inject(hosts.cib, { nodesDown: ['c'] }, NOW);
  hosts.settle();
  const overridden = {
    effect: { awaitsRestart: [], overridden: { work_mem: '/data/postgresql.auto.conf' } },
  };
  const { ok, output } = await set(hosts, 'postgresql Work_Mem=16MB', { a: IN_EFFECT, b: overridden });

  assert.equal(
    output,
    'a: in effect\nb: ALTER SYSTEM overrides work_mem\nc: offline, and gets it at its start\n',
  );
  assert.equal(ok, true);
  assert.deepEqual(readSettings(hosts), { work_mem: '16MB' });
  assert.deepEqual(collectEffects(settle({ cib: hosts.cib, now: NOW }).transitions), []);
});

test('a value that one copy refuses is taken back', async () => {
  const hosts = new DatabaseHosts();
  const all = { a: IN_EFFECT, b: IN_EFFECT, c: IN_EFFECT };
  await set(hosts, 'postgresql work_mem=16MB', all);
  const { ok, errors } = await set(hosts, 'postgresql work_mem=plenty jit=off', {
    ...all,
    c: { refusal: 'invalid value' },
  });

  assert.equal(errors, 'ERROR: c: refused: invalid value\nERROR: the change is taken back\n');
  assert.equal(ok, false);
  assert.deepEqual(readSettings(hosts), { work_mem: '16MB' });
});

test('a value with which the standby does not start is taken back, and that failure is cleared', async () => {
  const hosts = new DatabaseHosts();
  const pending = { effect: { awaitsRestart: ['shared_preload_libraries'], overridden: {} } };
  const failStart = (): void => {
    if (listRestartRequests(hosts.cib).length > 0)
      hosts.cib = inject(hosts.cib, { operations: ['postgresql-server_start_0@b=1'] }, NOW);
  };
  const { ok, errors } = await set(
    hosts,
    'postgresql shared_preload_libraries=typo',
    { a: pending, b: pending, c: pending },
    failStart,
  );

  assert.match(errors, /start of postgresql on b has failed.*\nERROR: the change is taken back\n$/);
  assert.equal(ok, false);
  assert.deepEqual(readSettings(hosts), {});
  assert.deepEqual(hosts.changes, ['b: clean up']);
});

const writeUntried = ({ cib }: DatabaseHosts) =>
  writeValues(cib, 'postgresql-server', new Map([['max_wal_size', '16']]));

for (const [command, words] of [
  ['the repeated command', 'postgresql max_wal_size=16'],
  ['a command for another setting', 'postgresql jit=off'],
  ['an unchanged file', 'primitive postgresql-server'],
])
  test(`${command} tries the value of an interrupted command, and returns to the last tried one`, async () => {
    const hosts = new DatabaseHosts();
    hosts.cib = writeUntried(hosts);
    const { ok, errors } = await set(hosts, words, onAll(UNTRIED), () => {
      if (listRestartRequests(hosts.cib).length > 0)
        hosts.cib = inject(hosts.cib, { operations: ['postgresql-server_start_0@b=1'] }, NOW);
    });

    assert.match(errors, /start of postgresql on b has failed.*\nERROR: the change is taken back\n$/);
    assert.equal(ok, false);
    assert.deepEqual(readSettings(hosts), { max_wal_size: '2GB' });
  });

test('without a standby, the command calls the value untried', async () => {
  const hosts = new DatabaseHosts();
  hosts.cib = inject(hosts.cib, { nodesDown: ['b', 'c'] }, NOW);
  hosts.settle();
  const { output, errors } = await set(hosts, 'postgresql max_wal_size=16', { a: UNTRIED });
  assert.match(output, /^a: max_wal_size is untried\n/);
  assert.match(errors, /max_wal_size of postgresql: untried, because it has no synchronous standby/);
});

test('the plan of each other change calls the value untried', () => {
  const hosts = new DatabaseHosts();
  const { warnings } = createPlan({ cib: hosts.cib, now: NOW }, writeUntried(hosts));
  assert.match(warnings.map(({ message }) => message).join(), /the change of max_wal_size is untried/);
});

test('the command fails if a copy does not answer', async () => {
  const { ok, errors } = await set(new DatabaseHosts(), 'postgresql work_mem=16MB', {});
  assert.match(errors, /not each copy has confirmed it/);
  assert.equal(ok, false);
});

for (const [words, expected] of [
  ['postgresql synchronous_standby_names=b', /belongs to the agent/],
  ['postgresql include=/etc/passwd', /no name of a setting/],
  ['postgresql work_mem', /usage/],
  ['power work_mem=1MB', /power is no replicated PostgreSQL/],
] as const)
  test(`"set ${words}" changes nothing`, async () => {
    const hosts = new DatabaseHosts();
    const { cib } = hosts;
    assert.match((await set(hosts, words, {})).errors, expected);
    assert.equal(hosts.cib, cib);
  });
