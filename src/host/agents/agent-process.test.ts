import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { AgentProcess } from './agent-process.ts';

const block = ms => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

test('the output of a program is read, however busy this process is after its exit', async context => {
  const folder = mkdtempSync(join(tmpdir(), 'agent-process-'));
  context.after(() => rmSync(folder, { recursive: true }));
  // From here, the event loop runs its timers before it reads pipes.
  await setImmediate();
  const { stdout, stderr } = spawn('sh', ['-c', 'echo text; touch done'], { cwd: folder });
  const child = Object.assign(new EventEmitter(), { pid: undefined, stdin: null, stdout, stderr });
  const { promise, resolve, reject } = Promise.withResolvers();
  const program = { path: 'sh', arguments: [], environment: {} };
  new AgentProcess(program, { exited: resolve, failed: reject }, { start: () => child });
  while (!existsSync(join(folder, 'done'))) block(10);
  child.emit('exit', 0, null);
  block(100);
  assert.deepEqual(await promise, { status: 0, stdout: 'text\n', stderr: '' });
});
