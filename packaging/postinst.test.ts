/** Runs the script with stand-ins for the programs of the host. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { createTestFolder } from '../test/support/hosts/test-folder.ts';

const SCRIPT = readFileSync(new URL('deb/postinst', import.meta.url), 'utf8');

function upgrade(context: TestContext, { moduleStatus = 0 }): string {
  const folder = createTestFolder(context);
  const write = (name: string, code: string): void =>
    writeFileSync(`${folder}/${name}`, `#!/bin/sh\n${code}\n`, { mode: 0o755 });
  for (const name of ['link-shell', 'cp', 'rm', 'systemctl', 'deb-systemd-invoke']) write(name, '');
  write('selinux-module', `echo "module $1"; exit ${moduleStatus}`);
  write('service-control', 'echo reload');
  const script = SCRIPT.replace(
    /\/run\/systemd\/system|\/usr\/sbin|\/usr\/lib\/pacemaker-ts\/scripts/g,
    folder,
  );
  return execFileSync('/bin/sh', ['-c', script, 'postinst', 'configure', '0.8.0'], {
    env: { PATH: folder },
    encoding: 'utf8',
  });
}

test('an upgrade labels the files before the reload', context => {
  assert.equal(upgrade(context, { moduleStatus: 0 }), 'module install\nreload\n');
});

test('without the labels, the old pacemakerd continues', context => {
  assert.equal(upgrade(context, { moduleStatus: 1 }), 'module install\n');
});
