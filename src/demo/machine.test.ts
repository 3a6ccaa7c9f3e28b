import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { nodeName } from '../core/model/names.ts';
import { NODE_FOLDER_VARIABLE } from '../core/model/node-paths.ts';
import { listNodeProcesses } from '../system/node-processes.ts';
import { Machine } from './machine.ts';

const root = mkdtempSync(join(tmpdir(), 'machine-'));
const folder = join(root, 'node');
const runFolder = join(folder, 'run');
mkdirSync(folder);
for (const daemon of ['pacemakerd', 'pacemaker-execd'])
  writeFileSync(join(root, daemon), '#!/bin/sh\nexec sleep 60\n', { mode: 0o755 });
const machine = new Machine({ name: nodeName('node'), folder, programFolder: root });
after(() => {
  machine.switchOff();
  rmSync(root, { recursive: true });
});

async function waitForDaemons(): Promise<void> {
  while (listNodeProcesses(folder).length < 2) await wait(10);
}

test('a reboot empties the run folder, however short it is', async () => {
  machine.switchOn();
  await waitForDaemons();
  mkdirSync(runFolder, { recursive: true });
  assert.ok(machine.switchOff());
  machine.switchOn();
  assert.ok(!existsSync(runFolder));
  await waitForDaemons();
});

test('a power cut kills no program of a shell that has exported the folder of the node', async () => {
  const program = spawn('sleep', ['60'], { env: { ...process.env, [NODE_FOLDER_VARIABLE]: folder } });
  await waitForDaemons();
  assert.ok(machine.switchOff());
  assert.deepEqual(listNodeProcesses(folder), []);
  await wait(50);
  assert.equal(program.signalCode, null);
  program.kill();
});
