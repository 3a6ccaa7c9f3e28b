import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createTestFolder } from '../test/support/hosts/test-folder.ts';

/** On a host whose `corosync -t` fails twice. Returns the calls of Corosync, and the output. */
function runScript(context: TestContext, { system = 'starting', isCorosyncActive = false }) {
  const folder = createTestFolder(context);
  const calls = join(folder, 'calls');
  const programs = {
    systemctl: `[ "$1" = is-system-running ] && echo ${system} || ${isCorosyncActive}`,
    corosync: `echo "$*" >>${calls}; echo 'unknown name' >&2; [ $(wc -l <${calls}) -gt 2 ]`,
    sleep: ':',
  };
  writeFileSync(calls, '');
  for (const [name, script] of Object.entries(programs))
    writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const env = { PATH: `${folder}:${process.env.PATH}` };
  const output = execFileSync(join(import.meta.dirname, 'wait-at-boot'), ['-c', 'other.conf'], { env });
  return { calls: readFileSync(calls, 'utf8'), output: output.toString() };
}

test('a boot waits until Corosync accepts its file, and logs the cause once', context => {
  const { calls, output } = runScript(context, {});
  assert.equal(calls, '-t -c other.conf\n'.repeat(3));
  assert.equal(output.match(/unknown name/g)?.length, 1);
});

test('a start after the boot does not wait', context => {
  for (const system of ['running', 'degraded']) assert.equal(runScript(context, { system }).calls, '');
});

test('nothing waits for a Corosync that runs', context =>
  assert.equal(runScript(context, { isCorosyncActive: true }).calls, ''));
