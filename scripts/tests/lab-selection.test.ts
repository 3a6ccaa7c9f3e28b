import assert from 'node:assert/strict';
import { existsSync, globSync } from 'node:fs';
import { test } from 'node:test';
import { LAB_SETTINGS } from '../release/jobs.ts';
import { BUDGET_MINUTES, locateLabTest, selectLabTests, sumMinutes } from './lab-selection.ts';
import { ALWAYS, GENERAL_TESTS, LAB_MINUTES, TESTS_BY_PATH } from './lab-subjects.ts';

const select = (...commits) => selectLabTests(commits).selected.map(({ name }) => name);

const FENCER = 'src/core/daemons/fencer/coordinator.ts';
const EVERY_SUBJECT = [...TESTS_BY_PATH.keys()].map(path => [`${path}/changed.ts`]);

for (const [subject, file, expected, unrelated] of [
  ['the fencer', FENCER, ['fence-agents', 'fencing-manual', 'safety'], 'postgresql-restart'],
  ["PostgreSQL's agent", 'src/postgresql/agent.ts', ['postgresql-restart', 'postgresql-resident'], 'safety'],
  ["that agent's script", 'agents/ocf/pacemaker/PostgreSQL', ['postgresql-restart'], 'agents-manual'],
  ['the packaging', 'packaging/deb/postinst', ['installation', 'upgrade'], 'safety'],
  ['a guide', 'docs/operating/fencing.md', ['fencing-manual', 'two-nodes-manual'], 'own-application'],
  ['a lab test', 'test/lab/sbd.test.ts', ['sbd'], 'safety'],
  ['a helper of lab tests', 'test/lab/adopt-trial.ts', ['adopt'], 'sbd'],
])
  test(`a change of ${subject} selects its tests`, () => {
    const selected = select([file]);
    for (const name of [...ALWAYS, ...expected]) assert.ok(selected.includes(name), `${name} of ${selected}`);
    assert.ok(!selected.includes(unrelated), unrelated);
  });

test('a change that no lab host runs selects only the tests that always run', () => {
  assert.deepEqual(select(['README.md', 'src/sim/run.ts', 'src/core/daemons/fencer/a.test.ts']), ALWAYS);
  assert.deepEqual(select(), ALWAYS);
});

test('a change that belongs to no subject selects the general tests, however old it is', () => {
  const general =
    'broken-host crashed-corosync guide node-list package program remote safety systemd upgrade'.split(' ');
  for (const file of ['src/new-folder/file.ts', 'src/core/xml/parse.ts', 'new-file'])
    assert.deepEqual(select([file]).sort(), general);

  const selected = select(...EVERY_SUBJECT, ['new-file']);
  assert.deepEqual(
    general.filter(name => !selected.includes(name)),
    [],
  );
});

test('changes of all folders stay within the budget, and the newest commit gets all its tests', () => {
  const { selected, omitted } = selectLabTests([['src/postgresql/agent.ts'], ...EVERY_SUBJECT]);
  assert.ok(sumMinutes(selected) <= BUDGET_MINUTES);
  assert.notDeepEqual(omitted, []);
  for (const name of TESTS_BY_PATH.get('src/postgresql'))
    assert.ok(
      selected.some(choice => choice.name === name),
      name,
    );
});

test('among the older commits, each subject gets one test before any gets a second', () => {
  const selected = select(['README.md'], [FENCER], ['src/web/app.ts']);
  assert.deepEqual(selected.slice(ALWAYS.length, ALWAYS.length + 3), [
    'fence-agents',
    'web',
    'fencing-manual',
  ]);
});

test('no change selects a campaign, not even one of its own file or page', () => {
  const files = [...globSync('test/lab/*.test.ts'), 'docs/operating/two-sites.md', 'test/lab/new.test.ts'];
  for (const name of files.flatMap(file => select([file]))) assert.ok(name in LAB_MINUTES, name);
  assert.deepEqual(select(['test/lab/night.test.ts']), ALWAYS);
  for (const name of Object.keys(LAB_MINUTES)) assert.ok(!LAB_SETTINGS[`lab/${name}`]?.runsAlone, name);
});

test('the tables name only paths that exist, and tests whose minutes are known', () => {
  for (const path of [...TESTS_BY_PATH.keys(), ...Object.keys(LAB_MINUTES).map(locateLabTest)])
    assert.ok(existsSync(path), path);
  for (const name of [...GENERAL_TESTS, ...[...TESTS_BY_PATH.values()].flat()])
    assert.ok(name in LAB_MINUTES, name);
});
