import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { checkNode, reloadUnit } from './unit-tasks.ts';

/** A `systemctl` that records its arguments, and then runs the script. */
function imitateSystemctl(context: TestContext, script: string) {
  const folder = mkdtempSync(join(tmpdir(), 'systemctl-'));
  context.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'systemctl'), `#!/bin/sh\necho "$*" >>${folder}/calls\n${script}\n`, {
    mode: 0o755,
  });
  return {
    environment: { PATH: `${folder}:/usr/bin:/bin` },
    listCalls: () => readFileSync(join(folder, 'calls'), 'utf8').trim().split('\n'),
  };
}

test('the name of a unit reaches systemctl as one word', async context => {
  const { environment, listCalls } = imitateSystemctl(context, '');
  assert.deepEqual(await reloadUnit("a'; b.service", environment), { kind: 'done' });
  assert.ok(listCalls().includes("reload --job-mode=fail -- a'; b.service"));
});

test('a unit without a reload command is not reloaded', async context => {
  const { environment, listCalls } = imitateSystemctl(context, 'echo no');
  const { refusal, reason } = await reloadUnit('shop.service', environment);
  assert.equal(refusal, 'unsupported');
  assert.equal(reason, 'the unit shop.service has no ExecReload=, so it needs a restart');
  assert.equal(listCalls().length, 1);
});

for (const [situation, result, activeStatus, refusal] of [
  ['a failed ExecReload=', 'exit-code', 0, 'invalid'],
  ['a job that systemd refuses', 'success', 0, 'failed'],
  ['a program that has ended', 'exit-code', 3, 'failed'],
])
  test(`${situation} gives the refusal "${refusal}"`, async context => {
    const script = `case $* in reload*) exit 1 ;; *ReloadResult*) echo ${result} ;; *is-active*) exit ${activeStatus} ;; esac`;
    const { environment } = imitateSystemctl(context, script);
    assert.partialDeepStrictEqual(await reloadUnit('shop.service', environment), { refusal });
  });

test('a check that cannot run has the reason of systemctl', async context => {
  const { environment, listCalls } = imitateSystemctl(context, 'echo Unit is masked. >&2; exit 1');
  assert.equal((await checkNode(environment)).reason, 'the check has not run: Unit is masked.');
  assert.deepEqual(listCalls(), ['restart pacemaker-check.service']);
});
