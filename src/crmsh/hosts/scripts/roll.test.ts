import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { createTestFolder } from '../../../../test/support/hosts/test-folder.ts';
import { callScript } from './script-files.ts';

/** Only `web.service` is active. test/lab/deployments.test.ts has the real systemd. */
function createHost(context: TestContext) {
  const folder = createTestFolder(context);
  const run = (command: string, unit = 'shop.service') => {
    const systemctl = 'systemctl() { [ "$1" != is-active ] || [ "$3" = web.service ]; }';
    const script = `${systemctl}\n${callScript('refuse-starts', folder, command, unit)}`;
    return spawnSync('/bin/sh', ['-c', script], { cwd: folder, encoding: 'utf8' });
  };
  return { run, path: `${folder}/shop.service.d` };
}

test('the start of an inactive unit is refused only during the command, whose failure names that', context => {
  const { run, path } = createHost(context);
  const { status, stdout } = run('cat shop.service.d/*; exit 4');
  assert.match(
    stdout,
    /RefuseManualStart=yes\n.*cannot start or restart shop.service .* only the cluster starts it/,
  );
  assert.equal(status, 4);
  assert.equal(existsSync(path), false);
  assert.equal(run('test ! -e web.service.d', 'web.service').status, 0);
});

test('the drop-in of a start by the cluster stays, whether it is written before the command or during it', context => {
  const { run, path } = createHost(context);
  assert.equal(run('echo Restart=no >shop.service.d/50-pacemaker.conf').status, 0);
  assert.equal(readFileSync(`${path}/50-pacemaker.conf`, 'utf8'), 'Restart=no\n');

  assert.equal(run('cat shop.service.d/*').stdout, 'Restart=no\n');
  assert.equal(readFileSync(`${path}/50-pacemaker.conf`, 'utf8'), 'Restart=no\n');
});
