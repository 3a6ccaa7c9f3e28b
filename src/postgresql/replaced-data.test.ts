import assert from 'node:assert/strict';
import { cpSync, renameSync } from 'node:fs';
import { test } from 'node:test';
import { RUNNING, TRYING } from '../../test/support/clusters/paper-healing.ts';
import { FakeDatabase } from '../../test/support/hosts/fake-postgresql.ts';
import { ACTIONS } from './actions.ts';
import { Cluster } from './cluster.ts';

for (const [title, isReplaced, isAttempt, starts] of [
  ['an attempt starts the same files', false, true, 2],
  ['an attempt does not start files that were replaced', true, true, 1],
  ['a person starts files that were replaced', true, false, 2],
] as const)
  test(title, async context => {
    const db = new FakeDatabase(context);
    context.mock.method(db.context.cluster, 'isUnaskedAttempt', async () => isAttempt);
    await ACTIONS.start(db.context);
    await ACTIONS.stop(db.context);
    if (isReplaced) {
      renameSync(db.locate('data'), db.locate('old'));
      cpSync(db.locate('old'), db.locate('data'), { recursive: true });
    }
    // A refusal must not make the new files the known ones.
    for (let i = 0; i < 2; i += 1)
      await ACTIONS.start(db.context).catch(error => assert.match(error.message, /were replaced/));
    assert.equal(db.events.filter(event => event.startsWith('start')).length, starts);
  });

test('the agent finds its attempt in the CIB', async () => {
  const ask = output =>
    new Cluster({
      request: async () => ({ ok: true, output }),
      resource: 'web',
      node: 'a',
      isFile: false,
    }).isUnaskedAttempt();
  assert.deepEqual([await ask(TRYING), await ask(RUNNING)], [true, false]);
});
