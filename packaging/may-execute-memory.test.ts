import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createTestFolder } from '../test/support/hosts/test-folder.ts';
import { compileMemoryProbe } from './command-client.ts';

const skip = spawnSync('cc', ['--version']).status !== 0 && 'there is no C compiler';

test('the probe makes no attempt that SELinux might log', { skip }, context => {
  const folder = createTestFolder(context);
  const write = (name: string, content: string | Uint8Array): void =>
    writeFileSync(join(folder, name), content, { mode: 0o755 });
  write('probe', compileMemoryProbe({ CONTEXT_FILE: join(folder, 'label'), SELINUX_FOLDER: folder }));
  mkdirSync(join(folder, 'class/process/perms'), { recursive: true });
  write('class/process/index', '2');
  write('class/process/perms/execmem', '26');
  const succeeds = (label: string, { allowed = 'ffffffff', words = ['--quiet'] } = {}): boolean => {
    write('label', label);
    // The probe writes its request over the start of this plain file, and reads the rest as the kernel's answer.
    write('access', `${label} ${label} 2${allowed} ffffffff`);
    return spawnSync(join(folder, 'probe'), words).status === 0;
  };
  for (const label of ['', 'kernel', 'docker-default (enforce)\n', 'system_u:system_r:cluster_t:s0'])
    assert.equal(succeeds(label, { allowed: '0' }), true, label);

  const booth = 'system_u:system_r:boothd_t:s0';
  assert.equal(succeeds(booth), false);
  assert.equal(succeeds(booth, { words: [] }), true);

  const root = 'unconfined_u:unconfined_r:unconfined_t:s0-s0:c0.c1023';
  assert.equal(succeeds(root, { allowed: '2000000' }), true);
  assert.equal(succeeds(root, { allowed: 'fdffffff' }), false);
});
