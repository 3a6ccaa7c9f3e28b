import assert from 'node:assert/strict';
import { test } from 'node:test';
import { removeClient } from './channels.ts';
import { initial } from './remoted.ts';

test('the end of a tool closes its channel, and no other', () => {
  const channels = new Map([
    ['own', { kind: 'call', client: 5, link: 1 }],
    ['other', { kind: 'call', client: 6, link: 1 }],
  ]);
  const turn = { state: { ...initial, channels }, effects: [] };
  removeClient(turn, 5);
  assert.deepEqual([...turn.state.channels.keys()], ['other']);
});
