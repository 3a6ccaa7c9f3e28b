import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseArguments } from '../arguments.ts';
import { splitAcceptedLosses } from './accepted-losses.ts';

test('the options of a line add to those before the command', () => {
  const { options } = parseArguments(['--may-lose', 'feed,audit', 'node', 'standby']);
  assert.deepEqual(splitAcceptedLosses('standby --may-lose "old" a --may-empty', options), {
    command: 'standby a',
    losses: { mayLose: ['feed', 'audit', 'old'], mayEmpty: true },
  });
});

test('the command of a roll keeps such an option', () =>
  assert.equal(splitAcceptedLosses("roll 'tool --may-lose feed --may-empty now'", {}), undefined));
