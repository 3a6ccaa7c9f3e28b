import assert from 'node:assert/strict';
import { test } from 'node:test';
import { judgeMigration } from './migration-state.ts';

const HALF_DONE = {
  kind: 'resource',
  departure: 'succeeded',
  arrival: 'awaited',
  isSourceUp: true,
  target: 'up',
  isTargetOnline: true,
};
const ABANDONED = { hasSourceChanged: true, arrival: 'none' };
const FAILED = { ...ABANDONED, departure: 'failed' };
const HELD = { kind: 'connection', isSourceHolder: true };

for (const [situation, facts, expected] of [
  ['a resource waits for migrate_from', {}, 'arriving Started target:active'],
  ['a resource has arrived', { arrival: 'succeeded' }, 'arrived Stopped source:stop'],
  ['the source is stopped, too', { arrival: 'succeeded', hasSourceChanged: true }, 'ended Stopped'],
  ['the source is lost', { isSourceUp: false }, 'ended Started target:active'],
  ['the target is lost', { target: 'down' }, 'ended Started source:restart'],
  ['the target was stopped since', { hasTargetChanged: true }, 'ended Started source:restart'],
  ['the target waits for its probe', { isTargetUnknown: true }, 'ended Started'],
  [
    'no probe reaches the target',
    { isTargetUnknown: true, target: 'unheld' },
    'arriving Started target:active',
  ],
  ['migrate_from has failed', { arrival: 'failed' }, 'ended Started target:failed'],
  [
    'migrate_from has failed on a lost target',
    { arrival: 'failed', target: 'down' },
    'ended Started source:restart',
  ],
  [
    'migrate_from has failed before a stop',
    { arrival: 'failed', hasTargetChanged: true },
    'ended Started source:restart',
  ],
  ['the source has moved on, and the target has a record', { hasSourceChanged: true }, 'ended'],
  ['the source has moved on, and the target has none', ABANDONED, 'arriving Started target:active'],
  ['both nodes have moved on', { ...ABANDONED, hasTargetChanged: true }, 'ended'],
  ['the source has moved on, and the target was probed', { ...ABANDONED, isTargetResolved: true }, 'ended'],
  ['the source has moved on, and the target is lost', { ...ABANDONED, target: 'down' }, 'ended Started'],
  ['a connection is announced', HELD, 'leaving Started'],
  ['a connection is not announced', { ...HELD, arrival: 'none' }, 'ended Started'],
  ['a connection was started again', { ...HELD, hasSourceChanged: true }, 'ended Started'],
  ['a connection has arrived', { ...HELD, arrival: 'succeeded' }, 'arrived Stopped source:stop'],
  ['a connection has another holder', { kind: 'connection' }, 'arrived Stopped source:stop'],
  ['an instance was interrupted', { kind: 'instance' }, 'ended Started source:restart'],
  ['an instance has arrived', { kind: 'instance', arrival: 'succeeded' }, 'arrived Stopped source:stop'],
  ['the source of an instance has moved on', { kind: 'instance', hasSourceChanged: true }, 'ended Started'],
  [
    'migrate_to has just failed',
    { departure: 'open', arrival: 'none', hasTargetChanged: true },
    'uncertain Started target:active',
  ],
  [
    'migrate_to has just failed, and the target is lost',
    { departure: 'open', target: 'down' },
    'ended Started',
  ],
  ['migrate_to of a connection has just failed', { ...HELD, departure: 'open' }, 'uncertain Started'],
  [
    'migrate_to of an instance has just failed',
    { kind: 'instance', departure: 'open', arrival: 'none', isTargetUnknown: true },
    'uncertain Started source:stop',
  ],
  ['after a failure, only the source is stopped', FAILED, 'ended Started target:active'],
  ['after a failure, the target was probed', { ...FAILED, isTargetResolved: true }, 'ended Started'],
  ['after a failure, the target was stopped', { ...FAILED, hasTargetChanged: true }, 'ended Started'],
  [
    'after a failure, the target was stopped too early',
    { ...FAILED, arrival: 'awaited', hasTargetChanged: true },
    'ended Started target:active',
  ],
  [
    'after a failure, the target was probed too early',
    { ...FAILED, hasSourceChanged: false, isTargetResolved: true },
    'ended Started target:active',
  ],
  [
    'the source has moved on, and the target waits for its connection',
    { ...ABANDONED, isTargetUnknown: true, target: 'unheld' },
    'ended Started',
  ],
  ['a connection has a pending migrate_from', { ...HELD, arrival: 'pending' }, 'leaving Started'],
  ['after a failure, the target is offline', { ...FAILED, isTargetOnline: false }, 'ended Started'],
])
  test(`the state of a migration: ${situation}`, () => {
    const { state, role, onSource, onTarget } = judgeMigration({ ...HALF_DONE, ...facts });
    const words = [state, role, onSource && `source:${onSource}`, onTarget && `target:${onTarget}`];
    assert.equal(words.filter(Boolean).join(' '), expected);
  });
