import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { HostCommand } from '../../system/ssh/host-command.ts';
import { showPresentStep } from './present-step.ts';
import type { ShellIo } from './session.ts';

function createShell(context: TestContext) {
  context.mock.timers.enable({ apis: ['setInterval'] });
  const lines: string[] = [];
  const ends: (() => void)[] = [];
  const io = showPresentStep({
    writeOutput: () => undefined,
    writeError: text => void lines.push(text),
    runCommand: () => new Promise(resolve => ends.push(() => resolve({ status: 0, output: '', errors: '' }))),
  } as unknown as ShellIo);

  /** Runs the commands side by side for that time. */
  const run = async (seconds: number, ...commands: readonly Partial<HostCommand>[]): Promise<void> => {
    const results = commands.map(command => io.runCommand({ script: 'secret', ...command }));
    context.mock.timers.tick(1000 * seconds);
    for (const end of ends.splice(0)) end();
    await Promise.all(results);
  };
  return { io, lines, run };
}

const START = { purpose: 'start the cluster' };

test('a long step is shown once, with its hosts', async context => {
  const { lines, run } = createShell(context);
  await run(60, START, { ...START, host: 'node2' });
  assert.deepEqual(lines, ['INFO: present step: start the cluster on this host, node2\n']);
});

test('short steps add up to a silence', async context => {
  const { lines, run } = createShell(context);
  await run(6, START);
  await run(6, { host: 'node2', operation: { kind: 'observe' } });
  assert.deepEqual(lines, ['INFO: present step: read the state on node2\n']);
});

test('a command that prints by itself gets no line', async context => {
  const { io, lines, run } = createShell(context);
  await run(6, START);
  io.writeOutput('node1 has started\n');
  await run(6, START);
  assert.deepEqual(lines, []);
});

test('an idle shell, an editor and the question for a password get no line', async context => {
  const { lines, run } = createShell(context);
  await run(1, START);
  await run(60);
  await run(60, { usesTerminal: true });
  await run(60, START, { passwordLogin: { account: 'root' } });
  assert.deepEqual(lines, []);
});
