import assert from 'node:assert/strict';
import { instant, milliseconds } from '../../../src/core/base/time.ts';
import type { ExecutorEvent } from '../../../src/core/daemons/contract.ts';
import * as executor from '../../../src/core/daemons/executor/executor.ts';
import type { ExecutorAction, ExecutorListing, ExecutorReply } from '../../../src/core/messages/executor.ts';
import type {
  RemoteDaemon,
  RemoteMessage,
  RemoteRequest,
  RemoteResult,
} from '../../../src/core/messages/remote.ts';
import { createAction, ExecutorBench } from './executor-fixture.ts';

/** An action of the connection to the remote node `far`. */
export function createConnectionAction(
  call: number,
  operation: string,
  properties: Partial<ExecutorAction>,
): ExecutorAction {
  return createAction(call, operation, {
    resource: 'far',
    agent: { standard: 'ocf', provider: 'pacemaker', type: 'remote' },
    parameters: { server: '10.0.0.9' },
    ...properties,
  });
}

/** For tests of the executor's connections: the test has the part of `pacemaker-remoted`. */
export class ConnectionBench extends ExecutorBench {
  /** The last link that the executor has opened. */
  declare link: number;
  /** Requests to the daemon, and replies to `pacemakerd`. Both are set by the first `feed`, in the base's constructor. */
  declare requests: RemoteRequest[];
  declare replies: ExecutorReply[];
  #lastCall = 0;

  override feed(event: ExecutorEvent): void {
    this.requests ??= [];
    this.replies ??= [];
    const [, effects] = executor.step(this.state, event, { now: instant(this.now) });
    for (const effect of effects) {
      if (effect.kind === 'open-link') this.link = effect.link;
      else if (effect.kind === 'send-on-link') this.requests.push(effect.request);
      else if (effect.kind === 'reply') this.replies.push(effect.reply);
    }
    super.feed(event);
  }

  list(): ExecutorListing {
    this.request({ kind: 'list' });
    return this.replies.findLast(reply => reply.kind === 'listed') as ExecutorListing;
  }

  orderConnection(call: number, operation: string, properties: Partial<ExecutorAction> = {}): void {
    this.request({ kind: 'execute', action: createConnectionAction(call, operation, properties) });
  }

  orderService(call: number, operation: string, properties: Partial<ExecutorAction> = {}): void {
    this.request({ kind: 'execute', action: createAction(call, operation, { node: 'far', ...properties }) });
  }

  receive(message: RemoteMessage): void {
    this.feed({ kind: 'link-message', link: this.link, message });
  }

  closeLink(reason = 'connection reset'): void {
    this.feed({ kind: 'link-closed', link: this.link, reason });
  }

  /** Removes the oldest request of this kind from `requests`. */
  takeRequest<Kind extends RemoteRequest['kind']>(kind: Kind): Extract<RemoteRequest, { kind: Kind }> {
    const index = this.requests.findIndex(request => request.kind === kind);
    assert.notEqual(index, -1, `no request ${kind}`);
    return this.requests.splice(index, 1)[0] as never;
  }

  answer(kind: RemoteRequest['kind'], code = 0): void {
    this.receive({ kind: 'reply', id: this.takeRequest(kind).id, code, call: 0 });
  }

  /** Completes the handshake and the registration. Returns the request. */
  accept(daemon: RemoteDaemon = { version: '1.1' }, code = 0) {
    this.feed({ kind: 'link-opened', link: this.link });
    const request = this.takeRequest('register');
    this.receive({ kind: 'reply', id: request.id, code, call: 0, daemon, clientId: `client${this.link}` });
    return request;
  }

  /** Answers the oldest request `execute`. Returns a function that sends its result. */
  acceptCall(): (exitStatus: number, properties?: Partial<RemoteResult>) => void {
    const { id, action } = this.takeRequest('execute');
    const call = ++this.#lastCall;
    this.receive({ kind: 'reply', id, code: call, call });
    const times = {
      startedAtSeconds: 0,
      changedAtSeconds: 0,
      runTime: milliseconds(0),
      queueTime: milliseconds(0),
    };
    return (exitStatus, properties) =>
      this.receive({
        kind: 'result',
        call,
        action,
        status: 0,
        exitStatus,
        isResourceDeleted: false,
        ...times,
        ...properties,
      });
  }

  /** The results since the last call of this function or of `takeLog`. */
  takeResults(): string[] {
    return this.takeLog().filter(line => line.startsWith('result '));
  }

  acknowledgeAll(): void {
    for (const { result } of this.state.unacknowledged) this.request({ kind: 'acknowledge', result });
  }
}

/** An open connection (call 1) with a monitor each minute (call 2). */
export function openConnection(daemon?: RemoteDaemon): ConnectionBench {
  const bench = new ConnectionBench();
  bench.list();
  bench.orderConnection(1, 'start');
  bench.accept(daemon);
  bench.orderConnection(2, 'monitor', { interval: milliseconds(60_000), timeout: milliseconds(5000) });
  bench.answer('poke');
  assert.deepEqual(bench.takeResults(), ['result 1 start 0/0', 'result 2 monitor 0/0']);
  return bench;
}
