/** The process `pacemaker-remoted` on a loopback port, with the test as its holder. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { Random } from '../../src/core/base/random.ts';
import { seconds } from '../../src/core/base/time.ts';
import type { RemoteCommand, RemoteMessage, RemoteReply } from '../../src/core/messages/remote.ts';
import { decodeRemoteMessage } from '../../src/core/messages/remote-message-codec.ts';
import { encodeRequest } from '../../src/core/messages/remote-request-codec.ts';
import { FrameLink } from '../../src/host/tls/frame-link.ts';
import type { TlsSettings } from '../../src/host/tls/tls-settings.ts';
import { readTlsSettings } from '../../src/host/tls/tls-settings.ts';
import { mutateXml } from '../fuzz/mutation.ts';

const PROGRAM = join(import.meta.dirname, '../../bin/pacemaker-remoted');
const REGISTER = {
  kind: 'register',
  clientName: 'test',
  version: '1.1',
  providesChannels: true,
  keepsResults: true,
} as const;
const AGENT = { standard: 'ocf', provider: 'test', type: 'Gate' };
/** Each action ends when the file in the parameter `gate` exists. */
const GATE = '#!/bin/sh\nuntil [ -e "$OCF_RESKEY_gate" ]; do sleep 0.05; done\n';

async function waitFor<T>(description: string, find: () => T | undefined | false): Promise<T> {
  for (let round = 0; round < 3000; round += 1, await wait(20)) {
    const result = find();
    if (result !== undefined && result !== false) return result;
  }
  throw new Error(`timeout: ${description}`);
}

const readKey = (file: string) => readTlsSettings({ PCMK_authkey_location: file });

class Holder {
  readonly messages: RemoteMessage[] = [];
  readonly link: FrameLink;
  state: 'connecting' | 'open' | 'closed' = 'connecting';
  #lastId = 1000;

  constructor(port: number, settings: TlsSettings) {
    this.link = new FrameLink(connect(port, '127.0.0.1'), {
      role: 'client',
      settings,
      handlers: {
        opened: () => Object.assign(this, { state: 'open' }),
        closed: () => Object.assign(this, { state: 'closed' }),
        frame: text => {
          const decoded = decodeRemoteMessage(text);
          if (decoded.ok) this.messages.push(decoded.value);
        },
      },
    });
  }

  async request(command: RemoteCommand): Promise<RemoteReply> {
    await waitFor('the handshake', () => this.state === 'open');
    this.#lastId += 1;
    const id = this.#lastId;
    this.link.send(encodeRequest({ id, ...command }));
    return waitFor(command.kind, () =>
      this.messages.filter(message => message.kind === 'reply').find(reply => reply.id === id),
    );
  }

  waitForMessage(kind: RemoteMessage['kind']): Promise<RemoteMessage> {
    return waitFor(kind, () => this.messages.find(message => message.kind === kind));
  }
}

async function findFreePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

test('pacemaker-remoted', async context => {
  const folder = mkdtempSync(join(tmpdir(), 'remoted-'));
  const path = (name: string) => join(folder, name);
  mkdirSync(path('ocf/resource.d/test'), { recursive: true });
  writeFileSync(path('ocf/resource.d/test/Gate'), GATE, { mode: 0o755 });
  writeFileSync(path('other-key'), randomBytes(256));
  const port = await findFreePort();
  const env = {
    ...process.env,
    PCMK_node_folder: folder,
    PCMK_authkey_location: path('key'),
    PCMK_remote_address: '127.0.0.1',
    OCF_ROOT: path('ocf'),
  };
  const daemon = spawn(PROGRAM, ['--port', String(port)], { env, stdio: 'ignore' });
  context.after(() => {
    daemon.kill('SIGKILL');
    rmSync(folder, { recursive: true });
  });
  const readLog = () =>
    (existsSync(path('log')) ? readdirSync(path('log')) : [])
      .filter(name => name.endsWith('.log'))
      .map(name => readFileSync(path(`log/${name}`), 'utf8'))
      .join('');
  const waitForLog = (text: string) => waitFor(text, () => readLog().includes(text));
  const times = { interval: seconds(0), timeout: seconds(60), startDelay: seconds(0) };
  const action = { resource: 'r', operation: 'start', ...times, parameters: { gate: path('gate') } };
  const start = { kind: 'execute', action, reportsChangesOnly: false } as const;
  const registration = {
    kind: 'register-resource',
    resource: 'r',
    agent: AGENT,
    dropsRecurring: true,
  } as const;

  await context.test(
    'names a missing key, refuses a wrong one, and needs no restart for a new one',
    async () => {
      await waitForLog(`cannot read the key ${path('key')}`);
      writeFileSync(path('key'), randomBytes(4096));
      const stranger = new Holder(port, await readKey(path('other-key')));
      await waitFor('the refusal', () => stranger.state === 'closed');
      await waitForLog(`same key in ${path('key')}`);
    },
  );

  await context.test('refuses a second daemon in its folder, and an invalid port', () => {
    const run = (text: string) => spawnSync(PROGRAM, ['--port', text], { env, encoding: 'utf8' });
    assert.match(run(String(port)).stderr, /another pacemaker-remoted runs on this host/);
    assert.match(run('65536').stderr, /Invalid port: 65536/);
  });

  await context.test('keeps the result of an action that ends without a connection', async () => {
    const first = new Holder(port, await readKey(path('key')));
    const { clientId: resumes = '' } = await first.request(REGISTER);
    await first.request(registration);
    const { code: call } = await first.request(start);
    first.link.close();
    writeFileSync(path('gate'), '');
    await waitForLog('start of r: ok');
    const second = new Holder(port, await readKey(path('key')));
    await second.request({ ...REGISTER, resumes });
    assert.partialDeepStrictEqual(await second.waitForMessage('result'), {
      call,
      exitStatus: 0,
      isResent: true,
    });
    second.link.close();
  });

  await context.test('continues after invalid requests', async () => {
    const holder = new Holder(port, await readKey(path('key')));
    await holder.request(REGISTER);
    const random = new Random(1);
    const commands: readonly RemoteCommand[] = [
      registration,
      { ...start, action: { ...action, resource: 'absent' } },
      { kind: 'cancel', resource: 'r', operation: 'monitor', interval: seconds(1) },
      { kind: 'unregister-resource', resource: 'r' },
      { kind: 'list-recurring' },
      { kind: 'acknowledge', resultId: 1 },
      { kind: 'channel', message: { kind: 'destroy', channel: 'c' } },
      { kind: 'shutdown-answer', isAccepted: false },
    ];
    for (let i = 0; i < 500; i += 1)
      holder.link.send(mutateXml(encodeRequest({ id: 1, ...random.pick(commands) }), random));
    assert.equal((await holder.request({ kind: 'poke' })).code, 0);
    holder.link.close();
  });

  await context.test('exits after SIGTERM only when the holder has closed its connection', async () => {
    const holder = new Holder(port, await readKey(path('key')));
    await holder.request(REGISTER);
    daemon.kill('SIGTERM');
    await holder.waitForMessage('shutdown-request');
    await holder.request({ kind: 'shutdown-answer', isAccepted: true });
    assert.equal((await holder.request({ kind: 'poke' })).code, 0);
    holder.link.close();
    assert.deepEqual(await once(daemon, 'exit'), [0, null]);
  });
});
