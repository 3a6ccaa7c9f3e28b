import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { AgentProcess, type ExitResult, type Program } from './agent-process.ts';
import { PosixSpawner } from './posix-spawn.ts';

const spawner = new PosixSpawner();
// The handler of SIGCHLD does not keep the process running.
const timer = setInterval(() => undefined, 1000);
after(() => clearInterval(timer));

const run = (script: string, more: Partial<Program> = {}): Promise<ExitResult> =>
  new Promise((exited, failed) => {
    const program = { path: '/bin/sh', arguments: ['-c', script], environment: { A: 'ä b' }, ...more };
    new AgentProcess(program, { exited, failed }, spawner);
  });

test('an agent gets its variables and input, and can open its standard streams by name', async () => {
  const result = await run('cat /dev/stdin >/dev/stdout; echo "$A $PWD" >/dev/stderr; exit 193', {
    input: 'text',
  });
  assert.deepEqual(result, { status: 193, stdout: 'text', stderr: 'ä b /\n' });
});

test('an agent leads a session, has only the standard streams, and ignores no signal', async () => {
  const { stdout } = await run(
    'echo $(($(cut -d" " -f6 /proc/$$/stat) - $$)); ls /proc/$$/fd; exec grep -E "Sig(Ign|Blk)" /proc/self/status',
  );
  assert.match(stdout, /^0\n0\n1\n2\nSigBlk:\s0+\nSigIgn:\s0+\n$/);
});

test('the signal that has ended an agent is reported', async () => {
  assert.equal((await run('kill -KILL $$')).signal, 'SIGKILL');
});

test('a daemon that keeps the output open does not delay the result', { timeout: 10_000 }, async () => {
  const { stdout } = await run('sleep 60 & echo $!');
  assert.match(stdout, /^\d+\n$/);
  process.kill(Number(stdout));
});

test('agents that end at once each get their result, and no descriptor stays open', async () => {
  const countDescriptors = () => wait(50).then(() => readdirSync('/proc/self/fd').length);
  const before = await countDescriptors();
  const numbers = Array.from({ length: 50 }, (_, index) => index);
  const results = await Promise.all(
    numbers.map(number => run(`echo ${number}; exit ${number}`, { input: 'x'.repeat(100_000) })),
  );
  assert.deepEqual(
    results,
    numbers.map(status => ({ status, stdout: `${status}\n`, stderr: '' })),
  );
  await assert.rejects(run('', { path: '/missing' }), { code: 'ENOENT' });
  assert.equal(await countDescriptors(), before);
});

test('an agent gets the limit of open files from before the start of Node.js, which keeps its own', async () => {
  const readOwnLimit = () => /Max open files.*/.exec(readFileSync('/proc/self/limits', 'utf8'))?.[0];
  const ownLimit = readOwnLimit();
  assert.equal((await run('ulimit -Sn')).stdout, '1024\n');
  process.env.NODE_INITIAL_OPEN_FILES = '999';
  const account = { uid: process.getuid(), gid: process.getgid() };
  for (const more of [{}, { account }]) assert.equal((await run('ulimit -Sn', more)).stdout, '999\n');
  assert.equal(readOwnLimit(), ownLimit);
});
