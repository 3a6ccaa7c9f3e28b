/** The CIB of a demo of 0.7.0: an attempt takes the address of `shop` from punnet to pannier. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parseXml } from '../xml/parse.ts';
import { readHealingNotes } from './healing-notes.ts';

test('the note of an attempt of 0.7.0 opens with the node that its address leaves', () => {
  const text = readFileSync(`${import.meta.dirname}/../../../test/releases/0.7.0/attempts.xml`, 'utf8');
  const [retry] = readHealingNotes(parseXml(text).root).retries;

  assert.deepEqual([retry.id, retry.state, retry.attempts], ['shop', 'trying', 1]);
  assert.deepEqual(retry.places, [
    { resource: 'shop-address', node: 'pannier', call: 23 },
    { resource: 'shop-server', node: 'pannier', call: 22 },
    { resource: 'shop-server', node: 'punnet', call: 26 },
    { resource: 'shop-address', node: 'punnet', call: -2, isLeft: true },
  ]);
});
