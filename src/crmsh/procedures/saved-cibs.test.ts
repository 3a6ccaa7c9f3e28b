/** An undo must never take a password from the CIBs of another change. */
import assert from 'node:assert/strict';
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { createTestFolder } from '../../../test/support/hosts/test-folder.ts';
import { withAttribute } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { createCib } from '../../playground/example.ts';
import { findSavedDifferences } from './saved-cibs.ts';

const CHANGE = { time: Date.UTC(2026, 0, 1), subjects: ['mail'] };

const formatCib = (epoch: number, password: string, more = ''): string =>
  formatXml(
    withAttribute(createCib(`primitive mail Dummy params passwd=${password}\n${more}`), 'epoch', `${epoch}`),
  );

/** Each file has its seconds after the change, and its text. Returns the passwords before and after the change. */
function findPasswords(context: TestContext, files: Readonly<Record<string, readonly [number, string]>>) {
  const folder = createTestFolder(context);
  mkdirSync(`${folder}/cib`);
  for (const [name, [seconds, text]] of Object.entries(files)) {
    const [path, time] = [`${folder}/cib/${name}`, CHANGE.time / 1000 + seconds];
    writeFileSync(path, text);
    utimesSync(path, time, time);
  }
  return findSavedDifferences({ environment: { PCMK_node_folder: folder } }, CHANGE)
    ?.flatMap(({ before, after }) => [before, after])
    .map(text => /passwd=(\w+)/.exec(text)?.[1]);
}

const OLD = [-60, formatCib(1, 'old')] as const;
const NEW = [1, formatCib(2, 'new')] as const;

for (const [title, files] of [
  ['are in the order of their times', { 'cib-99.raw': OLD, 'cib-0.raw': NEW }],
  [
    'are the nearest to the change',
    { 'cib-1.raw': [-90, formatCib(0, 'oldest')], 'cib-2.raw': [-8, OLD[1]], 'cib.xml': NEW },
  ],
  [
    'do not include a copy that a person has made',
    { 'cib-1.raw': OLD, 'copy.xml': [-30, formatCib(1, 'other')], 'cib.xml': NEW },
  ],
] as const)
  test(`the saved CIBs of a change ${title}`, context =>
    assert.deepEqual(findPasswords(context, files), ['old', 'new']));

for (const [title, files] of [
  ['a version between them is missing', { 'cib-1.raw': OLD, 'cib.xml': [1, formatCib(3, 'new')] }],
  ['the later one is from long after the change', { 'cib-1.raw': OLD, 'cib.xml': [11, NEW[1]] }],
  ['the later one is from long before the change', { 'cib-1.raw': OLD, 'cib.xml': [-11, NEW[1]] }],
  [
    'they differ in another object, too',
    { 'cib-1.raw': OLD, 'cib.xml': [1, formatCib(2, 'new', 'primitive web Dummy')] },
  ],
  ['the earlier one is missing', { 'cib.xml': NEW }],
  ['the earlier one is damaged', { 'cib-1.raw': [-60, '<cib'], 'cib.xml': NEW }],
  ['the later one is damaged', { 'cib-1.raw': OLD, 'cib.xml': [1, '<cib'] }],
] as const)
  test(`the saved CIBs give no password if ${title}`, context =>
    assert.equal(findPasswords(context, files), undefined));
