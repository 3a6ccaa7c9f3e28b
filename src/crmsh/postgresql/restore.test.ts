import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load } from '../../../test/support/clusters/paper-cluster.ts';
import {
  BEGIN,
  beginRestore,
  DatabaseHosts,
  FINISH,
  NOW,
  RESTORED,
} from '../../../test/support/hosts/database-hosts.ts';
import { parseHistory } from '../../core/replication/position.ts';

test('a restore archives the last WAL, and stops all copies until it is finished', async () => {
  const hosts = new DatabaseHosts();
  hosts.copies.a.unarchivedFiles = 2;
  assert.match((await hosts.crm(BEGIN)).output, /data stay on b\.\na has not archived 2 .*step=finish/s);
  await hosts.crm('resource start postgresql');
  hosts.settle();
  assert.deepEqual(
    Object.values(hosts.copies).map(({ role }) => role),
    ['stopped', 'stopped', 'stopped'],
  );
  assert.match((await hosts.crm('script run postgresql-takeover primary=b')).errors, /is unfinished/);
  assert.match((await hosts.crm(FINISH.replace('=a', '=b'))).errors, /restore of a is unfinished/);
  assert.deepEqual(hosts.changes, ['a: archive']);
});

test('the plan says if only the restored node has the present data', async () => {
  const hosts = new DatabaseHosts();
  hosts.copies.b.hasData = false;
  assert.match((await hosts.crm(`${BEGIN} --plan`)).output, /copy the data of a before/);
  assert.match((await hosts.crm(BEGIN, { force: false })).errors, /nothing was changed/);
  assert.deepEqual(hosts.changes, []);
});

test('the restored copy is recovered first, and accepted last; a repetition changes nothing', async () => {
  const hosts = await beginRestore();
  for (let run = 0; run < 2; run += 1) assert.equal((await hosts.crm(FINISH)).errors, '');
  assert.equal(
    hosts.changes.join(', '),
    'a: recover, a: stop, record, b: give up data, b: delete report, c: give up data, c: delete report, a: seek timeline, a: give up mark, a: accept',
  );
});

test('a copy that was restored without the procedure is accepted, and a stopped clone stays so', async () => {
  const hosts = new DatabaseHosts();
  await hosts.crm('resource stop postgresql');
  hosts.settle();
  Object.assign(hosts.copies.a, RESTORED);
  assert.match((await hosts.crm(FINISH)).output, /stays stopped/);
  assert.equal(hosts.changes.at(-1), 'a: accept');
});

const AT_TARGET = { text: 'has replayed little', isAtTarget: true };

test('the end of the recovery is shown once, before any data are given up', async () => {
  const hosts = await beginRestore();
  hosts.afterPause = () => Object.assign(hosts.copies.a, { recoveryEnd: AT_TARGET });
  const { output } = await hosts.crm(FINISH);
  assert.match(output, /a has replayed little\..*record a as the primary/s);
  assert.equal(output.match(/has replayed/g)?.length, 1);
});

test('the plan after an interruption shows the end of the recovery', async () => {
  const hosts = await beginRestore({ isManual: true, recoveryEnd: AT_TARGET });
  assert.match((await hosts.crm(`${FINISH} --plan`)).output, /^a has replayed little/);
});

test('the plan says that it cannot check a recovery by hand', async () => {
  for (const [copy, isUnchecked] of [
    [{ isManual: true }, true],
    [{ isManual: true, recoveryEnd: AT_TARGET }, false],
    [RESTORED, false],
    [{}, false],
  ] as const) {
    const { output } = await (await beginRestore(copy)).crm(`${FINISH} --plan`);
    assert.equal(output.includes('cannot check where its data end'), isUnchecked);
  }
});

test('the plan names the node with all commits, and the commands that keep them', async () => {
  const hosts = await beginRestore();
  const { output } = await hosts.crm(`${FINISH} --plan`);
  assert.match(
    output,
    /confirmed are on b, but none that clients have made on a .*\n.*delete cli-restore-postgresql-on-a\n.*postgresql replace=a/,
  );
});

for (const [title, b] of [
  ['was restored, too', RESTORED],
  [
    'is on another timeline than the marks',
    { position: { ...RESTORED.position, timeline: { id: 2, begin: 9 } } },
  ],
] as const)
  test(`the plan does not offer a recorded node that ${title}`, async () => {
    const hosts = await beginRestore();
    Object.assign(hosts.copies.b, b);
    assert.match((await hosts.crm(`${FINISH} --plan`)).output, /c: replace .*\nNothing has/);
  });

test('a node that returns during the recovery is given up only by a new plan', async () => {
  const hosts = await beginRestore();
  const whole = hosts.cib;
  hosts.cib = inject(whole, { nodesDown: ['b'] }, NOW);
  hosts.beforeChange = change => change === 'a: stop' && Object.assign(hosts, { cib: whole });
  assert.match((await hosts.crm(FINISH)).errors, /b has come online.*confirmed are on b/s);
  assert.deepEqual(hosts.changes, ['a: recover', 'a: stop']);
  assert.match((await hosts.crm(FINISH)).output, /b: replace.*a is the primary/s);
});

/** All marks are at 0/64 on the first timeline. */
async function replayArchive(history: string, archiveError?: string): Promise<DatabaseHosts> {
  const hosts = await beginRestore();
  const position = { system: '7', ...parseHistory(3, history), lsn: 500 };
  hosts.afterPause = () =>
    Object.assign(hosts.copies.a, {
      position,
      recoveryEnd: { ...AT_TARGET, isAtTarget: false, archiveError },
    });
  return hosts;
}

for (const [title, history, timeline] of [
  ['before a mark', '1 0/63', 1],
  ['at a hole before the latest timeline', '1 0/70\n2 0/60', 2],
] as const)
  test(`a replay of the archive that ends ${title} needs a second confirmation`, async () => {
    const hosts = await replayArchive(history);
    const warning = new RegExp(`older than the former data of a, b.*target timeline ${timeline}`, 's');
    assert.match((await hosts.crm(FINISH)).errors, warning);
    assert.match((await hosts.crm(FINISH, { force: false })).output, warning);
    assert.deepEqual(hosts.changes, ['a: recover', 'a: stop']);
    assert.match((await hosts.crm(FINISH)).output, /a is the primary/);
  });

test('a replay of the archive that reaches all marks needs one confirmation', async () => {
  const hosts = await replayArchive('1 0/64');
  assert.match((await hosts.crm(FINISH)).output, /a is the primary/);
});

test('a replay with an error of the archive needs a second confirmation', async () => {
  const hosts = await replayArchive('1 0/64', 'Permission denied');
  assert.match((await hosts.crm(FINISH)).errors, /has failed: Permission denied.*repair the archive/s);
  assert.deepEqual(hosts.changes, ['a: recover', 'a: stop']);
});

test('the mark of an old conflict neither stops a replay nor hides the node with all commits', async () => {
  const hosts = await replayArchive('1 0/50\n2 0/64');
  const position = { system: '7', ...parseHistory(2, '1 0/50'), lsn: 0x64 };
  hosts.copies.a.mark = position;
  Object.assign(hosts.copies.b, { position, mark: position });
  assert.match((await hosts.crm(FINISH)).output, /confirmed are on b.*a is the primary/s);
});

test('the plan warns of restored data that end the archiving', async () => {
  const hosts = await beginRestore({ ...RESTORED, disablesArchive: true });
  assert.match((await hosts.crm(`${FINISH} --plan`)).errors, /no node will archive/);
});

test('a snapshot counts as restored', async () => {
  const hosts = await beginRestore({ position: RESTORED.position, mark: RESTORED.position });
  assert.match((await hosts.crm(FINISH)).output, /a is the primary/);
});

for (const [title, a, b, reason] of [
  ['nothing was restored', {}, {}, /still has the present data/],
  ['another node was restored', {}, RESTORED, /b has been restored/],
  ['the folder is empty', { hasData: false, position: undefined }, {}, /no usable data/],
  ['the settings are unsafe', { isManual: true, problems: ['fsync'] }, {}, /fsync/],
  [
    'the history is wrong',
    { isManual: true, recoveryEnd: { ...AT_TARGET, strayTimeline: 2 } },
    {},
    /target timeline 2/,
  ],
  ['the recovery fails', { ...RESTORED, recoveryError: 'no WAL' }, {}, /has failed: no WAL/],
  ["a person's server is in its recovery", { ...RESTORED, role: 'standby' }, {}, /still in its recovery/],
  ['another server runs', RESTORED, { role: 'primary' }, /outside of the cluster on b/],
  ['a host has an older release', RESTORED, { format: 1 }, /upgrade it/],
] as const)
  test(`no data are given up if ${title}`, async () => {
    const hosts = await beginRestore(a);
    Object.assign(hosts.copies.b, b);
    assert.match((await hosts.crm(FINISH)).errors, reason);
    assert.doesNotMatch(hosts.changes.join(), /record|give up/);
  });

for (const [command, change, reason] of [
  [BEGIN, cib => load(cib, 'property maintenance-mode=true'), /end the maintenance/],
  [BEGIN, cib => load(cib, 'node 1: a attributes standby=on'), /a cannot start/],
  [
    BEGIN,
    cib => load(cib, 'location reports postgresql role=Promoted -inf: a'),
    /reports keeps the primary away/,
  ],
  [BEGIN, cib => inject(cib, { nodesFailed: ['c'] }, NOW), /c is lost/],
  [`${BEGIN} step=end`, cib => cib, /begin or finish/],
  [FINISH.replace('=a', '=b'), cib => cib, /b has no restored data/],
] as const)
  test(`a restore is refused with "${reason.source}"`, async () => {
    const hosts = new DatabaseHosts();
    hosts.cib = change(hosts.cib);
    assert.match((await hosts.crm(command)).errors, reason);
    assert.deepEqual(hosts.changes, []);
  });
