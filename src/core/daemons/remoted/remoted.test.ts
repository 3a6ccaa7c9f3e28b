import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Duration, instant, milliseconds, seconds } from '../../base/time.ts';
import { formatOwnMessage } from '../../ipc/own-tools.ts';
import type { ExecutorAction, ExecutorResult } from '../../messages/executor.ts';
import type { RemoteCommand, RemoteMessage, RemoteReply } from '../../messages/remote.ts';
import { element } from '../../xml/element.ts';
import * as remoted from './remoted.ts';
import { MAX_KEPT_RESULTS } from './resources.ts';

const REGISTER = { kind: 'register', clientName: 'a', version: '1.1', providesChannels: true } as const;
const AGENT = { standard: 'ocf', provider: 'pacemaker', type: 'Dummy' };

class Daemon {
  state = remoted.initial;
  watchdogTimeout: Duration | undefined;
  /** Of the last event. */
  effects: readonly remoted.Effect[] = [];
  readonly actions: ExecutorAction[] = [];

  post(event: remoted.Event): readonly remoted.Effect[] {
    const env = {
      now: instant(0),
      incarnation: 'run',
      startState: undefined,
      readWatchdogTimeout: () => this.watchdogTimeout,
    };
    [this.state, this.effects] = remoted.step(this.state, event, env);
    for (const effect of this.effects)
      if (effect.kind === 'send-to-executor' && effect.request.kind === 'execute')
        this.actions.push(effect.request.action);
    return this.effects;
  }

  messagesTo(link: number): readonly RemoteMessage[] {
    return this.effects.flatMap(effect =>
      effect.kind === 'send' && effect.link === link ? [effect.message] : [],
    );
  }

  request(link: number, command: RemoteCommand): RemoteReply | undefined {
    this.post({ kind: 'request', link, request: { id: 1, ...command } });
    return this.messagesTo(link).find(message => message.kind === 'reply');
  }

  /** Registers a connection and the resource `r`. Returns the id of the holder. */
  connect(link: number, options: { keepsResults?: true } = {}): string {
    const id = this.request(link, { ...REGISTER, ...options })?.clientId ?? '';
    this.request(link, { kind: 'register-resource', resource: 'r', agent: AGENT, dropsRecurring: true });
    return id;
  }

  execute(link: number, operation: string, interval = 0): number | undefined {
    const times = { interval: milliseconds(interval), timeout: seconds(20), startDelay: seconds(0) };
    const action = { resource: 'r', operation, ...times, parameters: {} };
    return this.request(link, { kind: 'execute', action, reportsChangesOnly: true })?.code;
  }

  finishLastAction(outcome: Partial<ExecutorResult> = {}): void {
    const times = { queuedAt: instant(1000), startedAt: instant(2000), endedAt: instant(2500) };
    const result = {
      result: 1,
      action: this.actions.at(-1) as ExecutorAction,
      status: 0,
      exitStatus: 0,
      ...times,
      ...outcome,
    } as const;
    this.post({ kind: 'executor-reply', reply: { kind: 'result', result } });
  }

  get exit() {
    return this.effects.find(effect => effect.kind === 'exit')?.outcome;
  }

  countCancellations(): number {
    return this.effects.filter(
      effect => effect.kind === 'send-to-executor' && effect.request.kind === 'cancel',
    ).length;
  }
}

const kindsOf = (messages: readonly { readonly kind: string }[]) => messages.map(({ kind }) => kind);

test('only the last connection that has registered gives orders, also after its end', () => {
  const daemon = new Daemon();
  assert.equal(daemon.execute(1, 'start'), -1);
  daemon.connect(1);
  daemon.request(2, REGISTER);
  assert.deepEqual(kindsOf(daemon.messagesTo(1)), ['new-client']);
  assert.equal(daemon.execute(1, 'start'), -1);
  assert.equal(daemon.request(1, { kind: 'poke' })?.code, 0);
  assert.equal(daemon.request(1, REGISTER)?.code, -116);
  const call = daemon.execute(2, 'start');
  daemon.finishLastAction();
  for (const link of [1, 2])
    assert.partialDeepStrictEqual(daemon.messagesTo(link), [{ kind: 'result', call, runTime: 500 }]);
  daemon.post({ kind: 'link-closed', link: 2 });
  assert.equal(daemon.execute(1, 'stop'), -1);
  assert.equal(daemon.actions.length, 1);
});

test('a result without a connection follows the next registration, until it is acknowledged', () => {
  const daemon = new Daemon();
  const resumes = daemon.connect(1, { keepsResults: true });
  const call = daemon.execute(1, 'start');
  daemon.post({ kind: 'link-closed', link: 1 });
  daemon.finishLastAction();
  const resume = (link: number) => {
    daemon.request(link, { ...REGISTER, keepsResults: true, resumes });
    return daemon.messagesTo(link);
  };
  assert.partialDeepStrictEqual(resume(2), [
    { kind: 'reply', code: 0, clientId: resumes },
    { kind: 'result', call, isResent: true },
  ]);
  const [, result] = resume(3);
  assert.deepEqual([daemon.effects[0], daemon.messagesTo(2)], [{ kind: 'close-link', link: 2 }, []]);
  assert.ok(result?.kind === 'result');
  daemon.request(3, { kind: 'acknowledge', resultId: result.resultId ?? 0 });
  assert.deepEqual(kindsOf(resume(4)), ['reply']);
});

test('a holder cannot resume after another holder or a restart, and does not disturb the present one', () => {
  const daemon = new Daemon();
  const resumes = daemon.connect(1, { keepsResults: true });
  daemon.connect(2, { keepsResults: true });
  assert.equal(daemon.request(3, { ...REGISTER, keepsResults: true, resumes })?.code, -116);
  assert.deepEqual(daemon.messagesTo(2), []);
  assert.equal(daemon.execute(3, 'start'), -1);
  assert.ok((daemon.execute(2, 'start') ?? 0) > 0);
  assert.equal(new Daemon().request(1, { ...REGISTER, resumes })?.code, -116);
});

test('Pacemaker gets no old result, and the kept results and the connections have limits', () => {
  const daemon = new Daemon();
  daemon.connect(1, { keepsResults: true });
  daemon.execute(1, 'start');
  for (let i = 0; i <= MAX_KEPT_RESULTS; i += 1) daemon.finishLastAction();
  assert.equal(daemon.state.keptResults.length, MAX_KEPT_RESULTS);
  daemon.request(2, REGISTER);
  assert.deepEqual(kindsOf(daemon.messagesTo(2)), ['reply']);
  for (let link = 3; link <= remoted.MAX_LINKS + 1; link += 1) daemon.request(link, REGISTER);
  assert.ok(daemon.effects.some(effect => effect.kind === 'close-link' && effect.link === 1));
});

test('monitors survive a move of the connection, and end with a stop or with the holder', () => {
  const daemon = new Daemon();
  daemon.connect(1);
  daemon.execute(1, 'monitor', 5000);
  daemon.execute(1, 'monitor', 5000);
  daemon.connect(2);
  daemon.post({ kind: 'link-closed', link: 1 });
  assert.equal(daemon.request(2, { kind: 'list-recurring' })?.recurring?.length, 1);
  daemon.execute(2, 'stop');
  assert.equal(daemon.countCancellations(), 1);
  const monitor = { resource: 'r', operation: 'monitor', interval: seconds(5) };
  assert.equal(daemon.request(2, { kind: 'cancel', ...monitor })?.code, -95);
  daemon.execute(2, 'monitor', 5000);
  daemon.post({ kind: 'link-closed', link: 2 });
  assert.equal(daemon.countCancellations(), 1);
});

test('a resource that is unregistered during an action is reported as deleted by its result', () => {
  const daemon = new Daemon();
  daemon.connect(1);
  daemon.execute(1, 'start');
  assert.equal(daemon.request(1, { kind: 'unregister-resource', resource: 'r' })?.code, -115);
  daemon.finishLastAction();
  assert.partialDeepStrictEqual(daemon.messagesTo(1), [{ isResourceDeleted: true }]);
  assert.equal(daemon.execute(1, 'start'), -19);
});

test('after SIGTERM, the daemon exits only when its holder has left or has refused', () => {
  const idle = new Daemon();
  idle.post({ kind: 'shut-down' });
  assert.equal(idle.exit, 'stopped');
  const daemon = new Daemon();
  daemon.connect(1);
  daemon.post({ kind: 'shut-down' });
  assert.deepEqual([kindsOf(daemon.messagesTo(1)), daemon.exit], [['shutdown-request'], undefined]);
  daemon.request(1, { kind: 'shutdown-answer', isAccepted: true });
  assert.equal(daemon.exit, undefined);
  daemon.request(2, REGISTER);
  assert.deepEqual(kindsOf(daemon.messagesTo(2)), ['reply', 'shutdown-request']);
  daemon.post({ kind: 'link-closed', link: 1 });
  assert.equal(daemon.exit, undefined);
  daemon.request(2, { kind: 'shutdown-answer', isAccepted: false });
  assert.equal(daemon.exit, 'stopped');
  daemon.post({ kind: 'link-closed', link: 2 });
  assert.equal(daemon.exit, 'stopped');
});

test('the daemon exits for good if the cluster counts on a watchdog that is absent or too slow', () => {
  const daemon = new Daemon();
  daemon.connect(1);
  const check = (watchdogTimeout: string) => {
    assert.equal(daemon.request(1, { kind: 'check', watchdogTimeout }), undefined);
    return daemon.exit;
  };
  assert.deepEqual(['0', '10s', '-1'].map(check), [undefined, 'fatal', 'fatal']);
  daemon.watchdogTimeout = seconds(15);
  assert.equal(check('0'), undefined);
  assert.equal(check('10s'), 'fatal');
  assert.equal(check('30s'), undefined);
  assert.equal(check('-1'), undefined);
});

test('a tool is answered by the connection of its channel, and disconnected with it', () => {
  const daemon = new Daemon();
  const ask = () =>
    daemon.post({ kind: 'client-request', client: 5, request: 7, body: { kind: 'cib', operation: 'query' } });
  assert.partialDeepStrictEqual(ask(), [{ kind: 'reply', reply: { refusal: 'not-connected' } }]);
  daemon.connect(1, { keepsResults: true });
  ask();
  const [opened] = daemon.messagesTo(1);
  assert.ok(opened?.kind === 'channel');
  daemon.connect(2, { keepsResults: true });
  const message = {
    kind: 'response',
    channel: opened.message.channel,
    id: 7,
    body: formatOwnMessage({ ok: true }),
  } as const;
  daemon.request(2, { kind: 'channel', message });
  assert.ok(!kindsOf(daemon.effects).includes('reply'));
  daemon.request(1, { kind: 'channel', message });
  assert.deepEqual(daemon.effects[0], { kind: 'reply', client: 5, request: 7, reply: { ok: true } });
  assert.deepEqual(daemon.post({ kind: 'link-closed', link: 1 }), [{ kind: 'disconnect-client', client: 5 }]);
});

test('for Pacemaker, the request of a tool is translated, and its channel is closed after the answer', () => {
  const daemon = new Daemon();
  daemon.connect(1);
  daemon.post({ kind: 'client-request', client: 5, request: 7, body: { kind: 'cib', operation: 'bump' } });
  const [opened] = daemon.messagesTo(1);
  assert.ok(
    opened?.kind === 'channel' && opened.message.kind === 'new' && opened.message.service === 'cib_rw',
  );
  const body = element('cib-reply', { cib_rc: -13 });
  daemon.request(1, {
    kind: 'channel',
    message: { kind: 'response', channel: opened.message.channel, id: 1, body },
  });
  assert.partialDeepStrictEqual(daemon.effects[1], { request: 7, reply: { refusal: 'denied' } });
  assert.equal(daemon.state.channels.size, 0);
});

test('the result of a failed agent has its errors after its output', () => {
  const daemon = new Daemon();
  daemon.connect(1);
  daemon.execute(1, 'start');
  daemon.finishLastAction({ exitStatus: 1, output: 'starting\n', errorOutput: 'no disk' });
  assert.partialDeepStrictEqual(daemon.messagesTo(1), [{ output: 'starting\nno disk' }]);
});
