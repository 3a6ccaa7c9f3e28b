/** This project's `pacemaker-remoted`: the real machine, with simulated agents in the place of its executor. */
import { expectDefined } from '../../core/base/assert.ts';
import { instant, milliseconds } from '../../core/base/time.ts';
import * as remoted from '../../core/daemons/remoted/remoted.ts';
import type { ExecutorAction } from '../../core/messages/executor.ts';
import type { RemoteRequest } from '../../core/messages/remote.ts';
import { type Client, type EndedCall, RemoteDaemon } from './daemon.ts';
import type { RemoteHost } from './host.ts';

export class OwnDaemon extends RemoteDaemon {
  #state = remoted.initial;
  readonly #incarnation = String(this.host.world.now);
  /** By call. */
  readonly #actions = new Map<number, ExecutorAction>();
  readonly #toolSocket: Pick<Client, 'receive'> = {
    receive: sent => {
      if (sent.kind === 'channel' && this.host.daemon === this)
        this.#step({ kind: 'library-message', message: sent.message });
    },
  };

  constructor(host: RemoteHost) {
    super(host);
    this.#step({ kind: 'started' });
  }

  get newestClient(): Client | undefined {
    return this.#findClient(this.#state.holder?.link);
  }

  get isShuttingDown(): boolean {
    return this.#state.isShuttingDown;
  }

  remove(client: Client): void {
    const link = this.clients.get(client);
    this.clients.delete(client);
    if (link !== undefined && this.host.daemon === this) this.#step({ kind: 'link-closed', link });
  }

  handle(client: Client, request: RemoteRequest): void {
    const link = this.clients.get(client);
    if (link !== undefined) this.#step({ kind: 'request', link, request });
  }

  terminate(): void {
    this.#step({ kind: 'shut-down' });
  }

  protected report({ number, run, outcome }: EndedCall): void {
    const action = expectDefined(this.#actions.get(number), 'the action of the call');
    const times = { queuedAt: this.clock, startedAt: this.clock, endedAt: this.clock };
    const result = { result: number, action, ...outcome, ...times };
    this.#actions.delete(number);
    this.tools.setPromotionScore(this.#toolSocket, run);
    this.#step({ kind: 'executor-reply', reply: { kind: 'result', result } });
  }

  #findClient(link: number | undefined): Client | undefined {
    return [...this.clients].find(([, place]) => place === link)?.[0];
  }

  #step(event: remoted.Event): void {
    const [state, effects] = remoted.step(this.#state, event, {
      now: instant(this.host.world.now),
      incarnation: this.#incarnation,
      startState: undefined,
      readWatchdogTimeout: () => undefined,
    });
    this.#state = state;
    for (const effect of effects) this.#perform(effect);
  }

  #perform(effect: remoted.Effect): void {
    const client = 'link' in effect ? this.#findClient(effect.link) : undefined;
    if (effect.kind === 'send') client?.receive(effect.message);
    else if (effect.kind === 'send-to-library') this.tools.handle(this.#toolSocket, effect.message);
    else if (effect.kind === 'log') this.host.note(`log ${effect.text}`);
    else if (effect.kind === 'exit') this.exit();
    else if (effect.kind === 'close-link' && client !== undefined) {
      this.clients.delete(client);
      client.disconnect('connection closed');
    } else if (effect.kind === 'send-to-executor' && effect.request.kind === 'execute') {
      const { action } = effect.request;
      this.#actions.set(action.call, action);
      this.enqueue(action.call, { ...action, startDelay: milliseconds(0) });
    }
  }
}
