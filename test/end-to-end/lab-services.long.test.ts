/** The judge of the tests on hosts, with a real lock. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readActiveServices } from '../lab/exerciser/services.ts';
import { needsLinux } from '../support/hosts/needs-linux.ts';
import { createTestFolder } from '../support/hosts/test-folder.ts';

test('a service is active when it has its lock and has written its host', { skip: needsLinux }, context => {
  const folder = createTestFolder(context);
  const descriptor = openSync(join(folder, 'db'), 'a');
  context.after(() => closeSync(descriptor));
  assert.equal(spawnSync('flock', ['3'], { stdio: ['ignore', 'ignore', 'ignore', descriptor] }).status, 0);
  assert.deepEqual([...readActiveServices(folder)], []);
  writeFileSync(descriptor, 'node3\n');
  assert.deepEqual([...readActiveServices(folder)], [['db', 'node3']]);
});
