/** Runs the script with stand-ins for the tools of SELinux. test/guests has the real ones. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { createTestFolder } from '../test/support/hosts/test-folder.ts';

const MODULE = '(rules)\n';
const listModule = (priority: number, text: string): string =>
  `echo '${priority} pacemaker-ts cil sha256:${hash('sha256', text)} '`;
const WITHOUT_CHECKSUMS = `[ $# = 1 ] && echo '200 pacemaker-ts cil'`;

for (const [title, command, list, expected] of [
  ['an unchanged module is not compiled again', 'install', listModule(200, MODULE), 'labels\n'],
  ['a changed module is installed before the labels', 'install', listModule(200, 'old'), '-i\nlabels\n'],
  ['a semodule without checksums installs the module', 'install', WITHOUT_CHECKSUMS, '-i\nlabels\n'],
  ['a semodule without checksums removes the module', 'remove', WITHOUT_CHECKSUMS, '-r\n'],
  ["an administrator's module is not removed", 'remove', listModule(400, MODULE), ''],
] as const) {
  test(title, context => {
    const root = createTestFolder(context);
    const folder = `${root}/selinux`;
    mkdirSync(folder);
    writeFileSync(`${folder}/pacemaker-ts.cil`, MODULE);
    copyFileSync(new URL('selinux/selinux-module', import.meta.url), `${folder}/selinux-module`);
    const semodule = `if [ "$1 $2" = '-X 200' ]; then echo $3; else ${list}; fi`;
    for (const [name, code] of Object.entries({ semodule, selinuxenabled: '', restorecon: 'echo labels' }))
      writeFileSync(`${root}/${name}`, `#!/bin/sh\n${code}\n`, { mode: 0o755 });
    const env = { PATH: `${root}:${process.env.PATH}` };
    assert.equal(
      execFileSync('sh', [`${folder}/selinux-module`, command], { env, encoding: 'utf8' }),
      expected,
    );
  });
}
