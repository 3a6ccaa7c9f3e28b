import assert from 'node:assert/strict';
import { test } from 'node:test';
import { identifyClient } from './client-listener.ts';
import { parseCommand } from './command-listener.ts';

for (const [title, user, sudoUser, expected] of [
  ['root names the person behind sudo', 'root', 'alice', 'alice'],
  ['another account cannot name a person', 'bob', 'alice', undefined],
  ['a name with a control character is ignored', 'root', 'alice\n', undefined],
]) {
  test(`${title}, and the permissions stay`, () => {
    const peer = { user, groups: [] };
    for (const identity of [
      identifyClient(JSON.stringify({ hello: 'crm', sudoUser }), peer),
      parseCommand(['cibadmin', '0', `SUDO_USER=${sudoUser}`].join('\0'), peer).identity,
    ])
      assert.deepEqual([identity.user, identity.sudoUser], [user, expected]);
  });
}
