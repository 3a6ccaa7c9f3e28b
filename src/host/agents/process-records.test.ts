import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { readProcess, sendSignal } from '../../system/process-table.ts';
import { withTemporaryFolder } from '../../system/temporary-folder.ts';
import { ProcessRecords, readStartTime } from './process-records.ts';

const isRunning = (pid: number) => (readProcess(pid)?.state ?? 'ended') !== 'ended';

/** Starts a recorded agent. `prefix` starts its child, which does the work. */
async function startAgent(context: TestContext, folder: string, prefix = '') {
  const script = `${prefix} sh -c 'echo $$; exec sleep 60' & wait`;
  const agent = spawn('sh', ['-c', script], { detached: true, stdio: ['ignore', 'pipe', 'ignore'] });
  const pid = agent.pid as number;
  new ProcessRecords(folder).add(pid);
  const child = Number(String((await once(agent.stdout, 'data'))[0]));
  context.after(() => void sendSignal(child, 'SIGKILL'));
  const endLeader = async () => {
    agent.kill('SIGPIPE');
    await once(agent, 'exit');
  };
  return { pid, child, endLeader, record: join(folder, String(pid)) };
}

async function endLeftovers(folder: string): Promise<number> {
  const records = new ProcessRecords(folder);
  const killed = records.killLeftovers(assert.fail);
  while (records.killLeftovers(assert.fail) > 0) await wait(5);
  assert.deepEqual(readdirSync(folder), []);
  return killed;
}

/** With control groups of version 1, a killed process has left its group a moment before it counts as ended. */
async function expectEnd(pid: number): Promise<void> {
  for (let tries = 0; tries < 200 && isRunning(pid); tries++) await wait(5);
  assert.equal(isRunning(pid), false);
}

test('the next executor ends a running agent with its children', context =>
  withTemporaryFolder(async folder => {
    const { pid, child } = await startAgent(context, folder);
    assert.equal(await endLeftovers(folder), 1);
    assert.deepEqual([pid, child].filter(isRunning), []);
  }));

for (const [name, prefix] of [
  ['in its process group', ''],
  ['in another process group', 'timeout 60'],
]) {
  test(`the child of a dead agent is ended: ${name}`, context =>
    withTemporaryFolder(async folder => {
      const { child, endLeader } = await startAgent(context, folder, prefix);
      await endLeader();
      assert.equal(await endLeftovers(folder), 1);
      await expectEnd(child);
    }));
}

test('the record of version 1, only a start time, also ends the child of a dead agent', context =>
  withTemporaryFolder(async folder => {
    const { pid, child, endLeader, record } = await startAgent(context, folder);
    writeFileSync(record, readStartTime(pid) as string);
    await endLeader();
    assert.equal(await endLeftovers(folder), 1);
    await expectEnd(child);
  }));

test('a service in a session of its own continues', context =>
  withTemporaryFolder(async folder => {
    const { child } = await startAgent(context, folder, 'setsid');
    await endLeftovers(folder);
    assert.equal(isRunning(child), true);
  }));

test('another program that has got the id of an agent continues', context =>
  withTemporaryFolder(async folder => {
    const { child, endLeader, record } = await startAgent(context, folder);
    writeFileSync(record, '{"version":2,"startTime":"1"}');
    assert.equal(await endLeftovers(folder), 0);
    await endLeader();
    writeFileSync(record, '{"version":2,"startTime":"1","controlGroup":"0::/another.service"}');
    assert.equal(await endLeftovers(folder), 0);
    assert.equal(isRunning(child), true);
  }));
