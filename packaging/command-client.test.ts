import assert from 'node:assert/strict';
import { execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import { REPETITION_VARIABLE } from '../src/core/messages/repeatable.ts';
import { type Command, CommandListener, type RunCommand } from '../src/host/ipc/command-listener.ts';
import { compileCommandClient } from './command-client.ts';

interface Run {
  readonly output: string;
  readonly error: string;
  readonly status: number;
}

type RunClient = (args: readonly string[], environment?: Readonly<Record<string, string>>) => Promise<Run>;

const folder = mkdtempSync(join(tmpdir(), 'commands-'));
const [path, client] = [join(folder, 'socket'), join(folder, 'cibadmin')];
const skip = spawnSync('cc', ['--version']).status === 0 ? false : 'no C compiler is installed';

/** Installs the client as a package does. The launcher, which the client starts otherwise, prints its arguments. */
before(() => {
  if (skip) return;
  mkdirSync(join(folder, 'bin'));
  writeFileSync(join(folder, 'bin/client'), compileCommandClient(path), { mode: 0o755 });
  writeFileSync(join(folder, 'bin/launch'), '#!/bin/sh\necho "launcher: $*$(env | grep ^PCMK_repeats)"\n', {
    mode: 0o755,
  });
  for (const name of ['cibadmin', 'crm_mon', 'crmadmin', 'stonith_admin'])
    symlinkSync('bin/client', join(folder, name));
});
after(() => rmSync(folder, { recursive: true }));

const runClient: RunClient = async (args, environment = {}) => {
  const child = spawn(client, args, { env: { ...process.env, ...environment } });
  const texts = { output: '', error: '' };
  child.stdout.setEncoding('utf8').on('data', data => (texts.output += data));
  child.stderr.setEncoding('utf8').on('data', data => (texts.error += data));
  const [status] = await once(child, 'close');
  return { ...texts, status };
};

async function withListener(run: RunCommand, use: () => Promise<void>): Promise<void> {
  const listener = new CommandListener(run);
  await listener.listen(path);
  try {
    await use();
  } finally {
    listener.close();
  }
}

test('a command gets its arguments, and the caller gets its output and exit status', { skip }, async () => {
  const commands: Command[] = [];
  const text = `${'€ <cib/>\n'.repeat(100_000)}end`;
  const run: RunCommand = async command => {
    commands.push(command);
    const output = [
      { stream: 'error', text: 'one\n' },
      { stream: 'output', text },
      { stream: 'error', text: 'two' },
    ] as const;
    return { output, exitStatus: 105 };
  };
  await withListener(run, async () => {
    const args = ['-M', '', 'a b\n"c"', '€'];
    const result = await runClient(args, { OCF_RESOURCE_INSTANCE: 'db=1', OCF_RESKEY_password: 'secret' });
    assert.ok(result.output === text);
    assert.deepEqual({ ...result, output: '' }, { output: '', error: 'one\ntwo', status: 105 });
    const [command] = commands;
    assert.deepEqual(command?.args, args);
    assert.deepEqual(command?.environment, { OCF_RESOURCE_INSTANCE: 'db=1' });
    assert.equal(command?.identity.name, 'cibadmin');
    assert.equal(command?.identity.pid !== undefined, true);
  });
});

const LAUNCHED: Run = { output: 'launcher: cibadmin -x file\n', error: '', status: 0 };

test('a command that pacemakerd does not run is started in a process of its own', { skip }, () =>
  withListener(
    () => undefined,
    async () => assert.deepEqual(await runClient(['-x', 'file']), LAUNCHED),
  ),
);

test('without pacemakerd, a command is started in a process of its own', { skip }, async () => {
  assert.deepEqual(await runClient(['-x', 'file']), LAUNCHED);
});

test('a link with another name runs the command that it leads to', { skip }, () => {
  mkdirSync(join(folder, 'plugins'));
  symlinkSync('../crm_mon', join(folder, 'plugins/status'));
  symlinkSync(join(folder, 'plugins/status'), join(folder, 'check_cluster'));
  const { stdout } = spawnSync(join(folder, 'check_cluster'), ['-s'], { encoding: 'utf8' });
  assert.equal(stdout, 'launcher: crm_mon -s\n');
});

test('a command for another CIB does not reach pacemakerd', { skip }, () =>
  withListener(
    async () => ({ output: [], exitStatus: 7 }),
    async () => {
      for (const name of ['CIB_file', 'CIB_shadow', 'CIB_port', 'PCMK_node_folder']) {
        assert.deepEqual(await runClient(['-x', 'file'], { [name]: 'other' }), LAUNCHED);
        assert.equal((await runClient([], { [name]: '' })).status, 7);
      }
    },
  ),
);

test('a command with a time limit does not depend on pacemakerd to end it', { skip }, () =>
  withListener(
    async () => ({ output: [], exitStatus: 7 }),
    async () => {
      for (const line of ['-Q -t 2', '-Qt2', '--timeout=2 -Q', '-Q --timeout 2'])
        assert.equal((await runClient(line.split(' '))).output, `launcher: cibadmin ${line}\n`);
      assert.equal((await runClient(['--delete', '-o', 'status'])).status, 7);
    },
  ),
);

const runInShell = async (script: string): Promise<string> =>
  (await promisify(execFile)('bash', ['--norc', '-c', `PATH=${folder}:$PATH; ${script}`])).stdout;

test('an output that fails ends the command as it ends a process', { skip }, () =>
  withListener(
    async () => ({ output: [{ stream: 'output', text: 'line\n'.repeat(100_000) }], exitStatus: 7 }),
    async () => {
      assert.equal(await runInShell('set -o pipefail; cibadmin | head -n 1; echo $?'), 'line\n141\n');
      assert.equal(await runInShell('cibadmin >/dev/full; echo $?'), '74\n');
      assert.equal(await runInShell('cibadmin >&-; echo $?'), '7\n');
    },
  ),
);

test("only people's queries give up on a slow pacemakerd, and start a process", { skip }, () =>
  withListener(
    () => new Promise(resolve => setTimeout(resolve, 1500, { output: [], exitStatus: 7 })),
    async () => {
      const queries = ['crm_mon -1', 'crmadmin -D', 'stonith_admin -L'];
      const outputs = await Promise.all(
        [...queries, 'crm_mon -1X', 'cibadmin -B'].map(line => runInShell(`${line} || echo $?`)),
      );
      assert.deepEqual(outputs, [...queries.map(line => `launcher: ${line}\n`), '7\n', '7\n']);
    },
  ),
);

test('a command whose client has ended while pacemakerd hung does not begin', { skip }, async () => {
  const begun: string[] = [];
  const run: RunCommand = async ({ args }) => {
    begun.push(...args);
    return { output: [], exitStatus: 0 };
  };
  await withListener(run, async () => {
    // This call blocks the event loop of the listener.
    spawnSync(client, ['abandoned'], { timeout: 1000 });
    await runClient(['awaited']);
    assert.deepEqual(begun, ['awaited']);
  });
});

test('a running command notices the end of its client, and then begins no write', { skip }, async () => {
  const call = Promise.withResolvers<Parameters<RunCommand>>();
  const end = Promise.withResolvers<undefined>();
  const run: RunCommand = (...parameters) => {
    call.resolve(parameters);
    return end.promise;
  };
  await withListener(run, async () => {
    const child = spawn(client, ['-B']);
    const [command, announce] = await call.promise;
    assert.equal(command.hasClientEnded(), false);

    child.kill();
    await once(child, 'close');
    assert.throws(() => announce('once'), /the client has ended/);
    assert.equal(command.hasClientEnded(), true);
    end.resolve(undefined);
  });
});

async function runWithCutReply(reply: string): Promise<Run> {
  const server = createServer({ allowHalfOpen: true }, socket =>
    socket.resume().on('end', () => socket.end(reply)),
  );
  await once(server.listen(path), 'listening');
  return runClient(['-x', 'file']).finally(() => server.close());
}

test('a command that has begun a write is not repeated if pacemakerd ends', { skip }, async () => {
  for (const reply of [
    'started\n',
    'started\nonce 0\n',
    'started\nwritten 0\nonce 0\n',
    'started\noutput 10\nhalf',
    'started\nexit 1',
  ]) {
    const { error, ...result } = await runWithCutReply(reply);
    assert.deepEqual(result, { output: '', status: 102 });
    assert.match(error, /^cibadmin: Error performing operation: Transport .* may have been applied/);
  }
});

test('a repeatable command runs again if pacemakerd ends, and its first output is dropped', {
  skip,
}, async () => {
  assert.deepEqual(await runWithCutReply('started\nrepeat 0\noutput 2\nokoutput 10\nhalf'), LAUNCHED);
});

test('the second attempt at a command that has begun a repeatable write is marked', { skip }, async () => {
  const { output } = await runWithCutReply('started\nwritten 0\n');
  assert.equal(output, `launcher: cibadmin -x file${REPETITION_VARIABLE}=1\n`);
});

for (const [requests, head] of [
  [['query'], 'started\nrepeat 0\n'],
  [['query', 'repeatable', 'repeatable', 'query'], 'started\nwritten 0\n'],
  [['repeatable', 'once', 'repeatable'], 'started\nwritten 0\nonce 0\n'],
  [['once', 'repeatable'], 'started\nonce 0\n'],
]) {
  const run: RunCommand = async (_, announce) => {
    for (const request of requests) announce(request);
    return { output: [{ stream: 'output', text: 'done' }], exitStatus: 0 };
  };
  test(`the reply marks the first write of each kind: ${requests}`, { skip }, () =>
    withListener(run, async () => {
      assert.equal(await readText(connect(path).end('cibadmin\x000')), `${head}output 4\ndoneexit 0\n`);
      assert.deepEqual(await runClient([]), { output: 'done', error: '', status: 0 });
    }),
  );
}
