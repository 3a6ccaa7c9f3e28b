import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withCheck } from '../../../test/support/clusters/checked-nodes.ts';
import { load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { settle } from '../rehearsal/settle.ts';
import { listCurrentChecks, listNodeFindings } from './node-checks.ts';
import { findIneffectiveSameFiles } from './same-files.ts';

const now = Date.UTC(2026, 0, 1);
const PATH = '/etc/shop';

/** The group runs on node1. */
const start = (value: string) =>
  startOnPaper(
    `node 1: node1\nnode 2: node2\nproperty stonith-enabled=false cluster-infrastructure=corosync
primitive ip IPaddr2\nprimitive shop systemd:shop\ngroup site ip shop meta same-files="${value}"\nlocation home site 1: node1`,
    now,
  );

/** Both members have this fact about the path, on each of the nodes. */
function check(...states: readonly object[]) {
  return states.reduce((status, state, i) => {
    const facts = [{ kind: 'file', name: PATH, need: 'declared', value: '', ...state }];
    const services = ['ip', 'shop'].map(id => ({ id, facts }));
    return withCheck(status, `node${i + 1}`, { services, contentKeyId: 'key' });
  }, start(PATH));
}

const MISSING = { value: 'missing' };
const list = status => findIneffectiveSameFiles(status).map(({ severity, text }) => `${severity} ${text}`);
const listDifferences = status => listNodeFindings(status, listCurrentChecks(status)).map(({ text }) => text);
const change = ({ cib }, text: string) => settle({ cib: load(cib, text), now }).status;

test('a word that names no file warns once for a group, without a check', () => {
  assert.deepEqual(list(start(PATH)), []);
  assert.deepEqual(list(start('/etc/a,/etc/b')), [
    'attention For site, same-files separates its paths by spaces, not by commas: /etc/a,/etc/b',
  ]);
});

test('a path that the active node lacks warns once for a group, also without a spare', () =>
  assert.deepEqual(list(check(MISSING)), [
    `attention ${PATH} is in same-files of site, but is missing on node1, where it runs (checked 0 min ago)`,
  ]));

test('a path that only a spare lacks is no mistake', () => assert.deepEqual(list(check({}, MISSING)), []));

for (const text of ['group site ip shop meta same-files=/etc/other', 'property maintenance-mode=true'])
  test(`a missing path does not warn after "${text}"`, () =>
    assert.deepEqual(list(change(check(MISSING), text)), []));

test('a file that differs or is missing on a spare is named once for a group', () => {
  assert.deepEqual(listDifferences(check({ content: 'a' }, { content: 'b' })), [
    `${PATH} differs from the file that site has on node1`,
  ]);
  assert.deepEqual(listDifferences(check({}, MISSING)), [`${PATH} is missing, which site has on node1`]);
});

const listLevels = (...folders: readonly object[]) => {
  const status = check(...folders.map((folder, i) => ({ isFolder: true, content: `${i}`, ...folder })));
  return listNodeFindings(status, listCurrentChecks(status)).map(({ level, text }) => `${level} ${text}`);
};

test('a stored check warns of a file that a spare lacks in a declared folder', () =>
  assert.deepEqual(listLevels({ entryMarks: 'aaaabbbb' }, { entryMarks: 'aaaaccccdddd' }), [
    `warning ${PATH} lacks files that site has there on node1`,
  ]));

for (const [title, spare] of [
  ['a further file on the spare', { entryMarks: 'aaaabbbb' }],
  ['a folder whose check has stored no entries', {}],
] as const)
  test(`${title} is only a note`, () =>
    assert.deepEqual(listLevels({ entryMarks: 'aaaa' }, spare), [
      `note ${PATH} differs from the folder that site has on node1`,
    ]));
