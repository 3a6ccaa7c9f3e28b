/** test/lab/failed-volumes.test.ts has the faults of real volumes. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { needsLinux } from '../../../test/support/hosts/needs-linux.ts';
import { WriteTests } from './write-tests.ts';

const OPTIONS = { skip: needsLinux };

const DISK = { id: '40', number: '8:16', type: 'ext4' };

function createRecords() {
  const saved = { writableMounts: [] };
  return { get: () => saved, update: (_, change) => Object.assign(saved, change) };
}

/** Resolves to the event that the executor gets at the end of the agent. */
function endAction(tests, action, { directory = '/srv', status = 0, timeoutMs = 20, onlyLocalDisk } = {}) {
  tests.beginAction({
    effect: 1,
    action,
    parameters: { directory },
    testsWrites: { timeoutMs, onlyLocalDisk },
  });
  return new Promise(resolve => tests.passEvent({ kind: 'exited', effect: 1, status }, resolve));
}

const runAction = async (...call) => (await endAction(...call)).writeFault;

/** `answers` has a function for each test that has begun. */
function setUpStalledVolume() {
  const answers = [];
  const host = { test: () => new Promise(resolve => answers.push(resolve)), findMount: async () => DISK };
  return { answers, tests: new WriteTests(createRecords(), host) };
}

test('the test of a writable folder finds no fault, and leaves its times', OPTIONS, async context => {
  const directory = mkdtempSync(join(tmpdir(), 'volume-'));
  context.after(() => rmSync(directory, { recursive: true }));
  const before = statSync(directory, { bigint: true });

  assert.equal(
    await runAction(new WriteTests(createRecords()), 'monitor', { directory, timeoutMs: 20_000 }),
    undefined,
  );
  assert.deepEqual(statSync(directory, { bigint: true }), before);
});

test("the fault is the name of the kernel's error", OPTIONS, async () => {
  const action = { directory: '/dev/null/folder', timeoutMs: 20_000 };
  assert.equal(await runAction(new WriteTests(createRecords()), 'monitor', action), 'ENOTDIR');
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

test(
  'a fault comes with the earlier success of the same mount, also in the next executor',
  OPTIONS,
  async () => {
    const records = createRecords();
    const tookWrites = async (action, result, mount = DISK) => {
      const tests = new WriteTests(records, { test: async () => result, findMount: async () => mount });
      return (await endAction(tests, action)).tookWrites;
    };
    const readOnly = { fault: 'EROFS' };

    assert.equal(await tookWrites('monitor', readOnly), undefined);
    await tookWrites('monitor', {});
    assert.equal(await tookWrites('monitor', readOnly), true);
    assert.equal(await tookWrites('monitor', readOnly, { ...DISK, id: '41' }), undefined);
    assert.equal(await tookWrites('start', readOnly), undefined);
  },
);

test('without a setting, a network file system has no test', OPTIONS, async () => {
  const findMount = async () => ({ id: '40', number: '0:52', type: 'nfs4' });
  const tests = new WriteTests(createRecords(), { test: async () => ({ fault: 'EIO' }), findMount });
  assert.equal(await runAction(tests, 'monitor', { onlyLocalDisk: true }), undefined);
  assert.equal(await runAction(tests, 'monitor'), 'EIO');
});
