/** test/lab/failed-volumes.test.ts has the faults of real volumes. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { needsLinux } from '../../../test/support/hosts/needs-linux.ts';
import { WriteTests } from './write-tests.ts';

const OPTIONS = { skip: needsLinux };

/** Resolves to the fault that the executor gets with the end of the agent. */
async function runAction(tests, action, { directory = '/srv', status = 0, timeoutMs = 20 } = {}) {
  tests.beginAction({ effect: 1, action, parameters: { directory }, testsWrites: { timeoutMs } });
  const event = await new Promise(resolve => tests.passEvent({ kind: 'exited', effect: 1, status }, resolve));
  return event.writeFault;
}

/** `answers` has a function for each test that has begun. */
function setUpStalledVolume() {
  const answers = [];
  return { answers, tests: new WriteTests(() => new Promise(resolve => answers.push(resolve))) };
}

test('the test of a writable folder finds no fault, and leaves its times', OPTIONS, async context => {
  const directory = mkdtempSync(join(tmpdir(), 'volume-'));
  context.after(() => rmSync(directory, { recursive: true }));
  const before = statSync(directory, { bigint: true });

  assert.equal(await runAction(new WriteTests(), 'monitor', { directory, timeoutMs: 20_000 }), undefined);
  assert.deepEqual(statSync(directory, { bigint: true }), before);
});

test("the fault is the name of the kernel's error", OPTIONS, async () => {
  const action = { directory: '/dev/null/folder', timeoutMs: 20_000 };
  assert.equal(await runAction(new WriteTests(), 'monitor', action), 'ENOTDIR');
});

test('a failed agent is followed by no test', OPTIONS, async () => {
  const { tests, answers } = setUpStalledVolume();
  await runAction(tests, 'monitor', { status: 7 });
  assert.equal(answers.length, 0);
});

test('a frozen volume holds one test, and the second monitor reports that', OPTIONS, async () => {
  const { tests, answers } = setUpStalledVolume();
  assert.equal(await runAction(tests, 'monitor'), undefined);
  assert.equal(await runAction(tests, 'monitor'), 'no answer');
  assert.equal(answers.length, 1);

  answers[0]({});
  assert.equal(await runAction(tests, 'monitor'), undefined);
  await runAction(tests, 'monitor');
  assert.equal(answers.length, 2);
});

test('a late error reaches the next monitor, but not the next mount', OPTIONS, async () => {
  const { tests, answers } = setUpStalledVolume();
  await runAction(tests, 'monitor');
  answers[0]({ fault: 'EIO' });
  assert.equal(await runAction(tests, 'monitor'), 'EIO');

  await runAction(tests, 'monitor');
  answers[1]({ fault: 'EIO' });
  assert.equal(await runAction(tests, 'start'), undefined);
});
