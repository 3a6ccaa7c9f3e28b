import assert from 'node:assert/strict';
import { test } from 'node:test';
import { race, show } from '../../../test/support/data/draft-race.ts';
import { createCib } from '../../playground/example.ts';
import { mergeTexts } from './draft-merge.ts';

const DB = '# The ledger\nprimitive db Dummy params x=1 y=1 passwd=old op monitor interval=10s timeout=20s';
const setPassword = (value: string) => (text: string) => text.replace('******', value);

test('two changes of one password are a conflict', () => {
  const { places, withMine, withTheirs } = race(DB, { mine: setPassword('a'), theirs: setPassword('b') });
  assert.deepEqual(places, ['passwd of db']);
  assert.match(withMine(), /passwd=a /);
  assert.match(withTheirs(), /passwd=b /);
});

test('the deletion of a resource whose password has changed is a conflict', () => {
  const { places, withTheirs } = race(DB, { mine: () => '', theirs: setPassword('b') });
  assert.deepEqual(places, ['db']);
  assert.match(withTheirs(), /passwd=b /);
});

test('the decision of a conflict keeps the other changes of both sides, and the comment', () => {
  const { places, withMine, withTheirs } = race(DB, {
    mine: text => text.replace('x=1 y=1', 'x=2 y=2'),
    theirs: text => text.replace('x=1', 'x=3').replace('20s', '40s'),
  });
  assert.deepEqual(places, ['x of db']);
  assert.match(withMine(), /^# The ledger\n.*x=2 y=2 passwd=old.*timeout=40s/s);
  assert.match(withTheirs(), /^# The ledger\n.*x=3 y=2 passwd=old.*timeout=40s/s);
});

test('the change of a deleted monitor does not reach the next one', () => {
  const { places, withMine } = race(`${DB} op monitor interval=60s timeout=20s`, {
    mine: text => text.replace(/\top monitor .*10s.*\n/, ''),
    theirs: text => text.replace('20s', '40s'),
  });
  assert.deepEqual(places, ['monitor of db']);
  assert.doesNotMatch(withMine(), /40s/);
});

test('recipients are merged by their addresses, and not by their positions', () => {
  const { places, withMine } = race('alert mail /bin/mail to ann to bob to cy', {
    mine: text => text.replace(/\tto ann.*\n/, ''),
    theirs: text => text.replace('to bob', 'to { bob meta timeout=5s }'),
  });
  assert.deepEqual(places, []);
  assert.match(withMine(), /mail" \\\n\tto \{ bob meta timeout=5s \} \\\n\tto cy\n/);
});

test('without revisions, a changed password is a conflict, and an unchanged one is none', () => {
  const { text: base } = show(createCib(DB));
  const listPlaces = (text: string) =>
    mergeTexts({ base, text }, { text: base }).conflicts.flatMap(({ places }) => places);
  assert.deepEqual(listPlaces(setPassword('a')(base)), ['passwd of db']);
  assert.deepEqual(listPlaces(base.replace('x=1', 'x=2')), []);
});

test('a statement with an error conflicts only with a change of its object', () => {
  const [base, text] = ['primitive a Dummy\n', 'primitive a Dummy op\n'];
  assert.deepEqual(mergeTexts({ base, text }, { text: `${base}tag t a\n` }).conflicts, []);
  const merged = mergeTexts({ base, text }, { text: 'primitive a Stateful\n' });
  assert.deepEqual([merged.text, merged.conflicts[0].places], [text, ['a']]);
});
