/** This project's `pacemaker-remoted`: the real machine, with simulated agents in the place of its executor, and that executor's records. */

import { expectDefined } from '../../../core/base/assert.ts';
import { instant, milliseconds } from '../../../core/base/time.ts';
import {
  distrustProbe,
  recordActionEnd,
  recordActionStart,
} from '../../../core/daemons/executor/active-resources.ts';
import * as executor from '../../../core/daemons/executor/executor.ts';
import type { Turn } from '../../../core/daemons/executor/state.ts';
import * as remoted from '../../../core/daemons/remoted/remoted.ts';
import type { ExecutorAction } from '../../../core/messages/executor.ts';
import { REMOTE_PORT, type RemoteRequest } from '../../../core/messages/remote.ts';
import { answerTask } from '../execd.ts';
import { type Client, type EndedCall, RemoteDaemon } from './daemon.ts';
import type { RemoteHost } from './host.ts';

export class OwnDaemon extends RemoteDaemon {
  #state = remoted.initial;
  readonly #incarnation = String(this.host.world.now);
  /** The actions by call. */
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

  protected override recordStart(call: number): void {
    this.#updateRecords(turn => recordActionStart(turn, this.#getAction(call)));
  }

  protected report({ number, run, outcome: ofAgent }: EndedCall): void {
    const action = this.#getAction(number);
    const outcome = distrustProbe(this.#createTurn(), action, ofAgent);
    this.#updateRecords(turn => recordActionEnd(turn, action, outcome));
    const times = { queuedAt: this.clock, startedAt: this.clock, endedAt: this.clock };
    const result = { result: number, action, ...outcome, ...times };
    this.#actions.delete(number);
    this.tools.setPromotionScore(this.#toolSocket, run);
    this.#step({ kind: 'executor-reply', reply: { kind: 'result', result } });
  }

  #getAction(call: number): ExecutorAction {
    return expectDefined(this.#actions.get(call), 'the action of the call');
  }

  #updateRecords(update: (turn: Turn) => void): void {
    const turn = this.#createTurn();
    update(turn);
    this.host.activeResources = turn.state.activeResources;
  }

  #createTurn(): Turn {
    const env = { now: this.clock, isReading: false, clockOffset: 0, remotePort: REMOTE_PORT };
    return { state: { ...executor.initial, activeResources: this.host.activeResources }, effects: [], env };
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

  /** The path of a simulated URL is the id of its service. */
  #requestUrl({ request, origin }: Extract<remoted.Effect, { readonly kind: 'request-url' }>): void {
    const { host } = this;
    const service = request.url.slice(request.url.lastIndexOf('/') + 1);
    for (const { delay, deliver } of host.world.programs.request(service, host.name, request))
      host.schedule(delay, () => {
        if (host.daemon === this) this.#step({ kind: 'url-answered', origin, answer: deliver() });
      });
  }

  #perform(effect: remoted.Effect): void {
    const client = 'link' in effect ? this.#findClient(effect.link) : undefined;
    if (effect.kind === 'send') client?.receive(effect.message);
    else if (effect.kind === 'send-to-library') this.tools.handle(this.#toolSocket, effect.message);
    else if (effect.kind === 'log') this.host.note(`log ${effect.text}`);
    else if (effect.kind === 'exit') this.exit();
    else if (effect.kind === 'request-url') this.#requestUrl(effect);
    else if (effect.kind === 'close-link' && client !== undefined) {
      this.clients.delete(client);
      client.disconnect('connection closed');
    } else if (effect.kind === 'send-to-executor' && effect.request.kind === 'interrupt-start') {
      this.interruptStart(effect.request.resource);
    } else if (effect.kind === 'send-to-executor' && effect.request.kind === 'run-task') {
      this.#step({
        kind: 'executor-reply',
        reply: { kind: 'task-ended', id: effect.request.id, answer: answerTask(effect.request.task) },
      });
    } else if (effect.kind === 'send-to-executor' && effect.request.kind === 'execute') {
      const { action } = effect.request;
      this.#actions.set(action.call, action);
      this.enqueue(action.call, { ...action, startDelay: milliseconds(0) });
    }
  }
}
