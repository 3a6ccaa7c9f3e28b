/** Code for an old program needs a place and an expiry: see "The protocol between nodes" in docs/internals/formats.md. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { test } from 'node:test';
import { NEW_AGENTS } from '../../src/core/previous-release/misread-changes.ts';
import { PREVIOUS } from '../lab/releases.ts';

const ROOT = join(import.meta.dirname, '../..');
const AGENT_FOLDER = 'agents/ocf/pacemaker';

/** Neither a part of an IP address, nor the version `0.0.0` of an empty CIB. */
const RELEASE_NUMBER = /(?<![\d.])0\.[1-9]\d*\.\d+(?!\.?\d)/;

/** The number of this release, and all that only the release before needs. */
const BORDER = ['src/core/model/version.ts', 'src/core/previous-release/', 'packaging/deb/preinst'];

/** Stored data of every release must open, so their readers may name the release that has written a form. */
const STORED_DATA_READERS = [
  'src/core/cib/files/trailer.ts',
  'src/core/cib/healing-notes.ts',
  'src/core/cib/node-checks.ts',
  'src/core/cib/retry-note.ts',
  'src/core/daemons/cib-manager/storage/saved-status.ts',
  'src/core/events/old-forms.ts',
  'src/core/healing/rehearse.ts',
  'src/core/replication/position.ts',
  'src/core/status/fenced-failures.ts',
  'src/crmsh/procedures/backup-file.ts',
  'src/crmsh/procedures/roll.ts',
  'src/host/executor/active-resource-store.ts',
  'src/page/data/draft.ts',
  'src/planning/procedures/holds.ts',
  'src/postgresql/manual-work.ts',
  'src/web/history.ts',
];

const sources = ['agents', 'bin', 'packaging', 'src']
  .flatMap(folder => readdirSync(join(ROOT, folder), { recursive: true, withFileTypes: true }))
  .filter(entry => entry.isFile() && !entry.name.endsWith('.test.ts'))
  .map(({ parentPath, name }) => relative(ROOT, join(parentPath, name)));

const listReleaseLines = (path: string): readonly string[] =>
  readFileSync(join(ROOT, path), 'utf8')
    .split('\n')
    .flatMap((line, i) => (RELEASE_NUMBER.test(line) ? `${path}:${i + 1}: ${line.trim()}` : []));

test('only the border and the readers of stored data have the number of a release', () => {
  const allowed = [...BORDER, ...STORED_DATA_READERS];
  const others = sources.filter(path => !allowed.some(start => path.startsWith(start)));
  assert.deepEqual(others.flatMap(listReleaseLines), []);
});

test('each listed reader of stored data still names a release', () => {
  assert.deepEqual(
    STORED_DATA_READERS.filter(path => listReleaseLines(path).length === 0),
    [],
  );
});

test('no daemon imports the folder for the release before', () => {
  const importers = sources
    .filter(path => path.startsWith('src/core/daemons/'))
    .filter(path => readFileSync(join(ROOT, path), 'utf8').includes('/previous-release/'));
  assert.deepEqual(importers, []);
});

const releasedAgents = spawnSync('git', ['ls-tree', '--name-only', `${PREVIOUS.commit}:${AGENT_FOLDER}`], {
  cwd: ROOT,
  encoding: 'utf8',
});

test('NEW_AGENTS has each agent that the release before lacks, and no other that exists', {
  skip: releasedAgents.status !== 0 && 'this copy of the project lacks the commit of the release before',
}, () => {
  const agents = readdirSync(join(ROOT, AGENT_FOLDER));
  assert.deepEqual(
    agents.filter(agent => NEW_AGENTS.includes(agent)),
    agents.filter(agent => !releasedAgents.stdout.split('\n').includes(agent)),
  );
});
