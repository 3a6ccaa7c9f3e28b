/** `pacemaker-execd` in virtual time: the one place where simulated clusters perform its effects. A subclass adds the agents. */

import type { Shape } from '../../core/base/shape.ts';
import type { ExecutorEffect, ExecutorEvent } from '../../core/daemons/contract.ts';
import * as executor from '../../core/daemons/executor/executor.ts';
import type { LinkEffect } from '../../core/daemons/remote-link.ts';
import { EXECUTOR_REPLY, EXECUTOR_REQUEST, type ExecutorReply } from '../../core/messages/executor.ts';
import type { NodeTask, TaskAnswer } from '../../core/messages/node-tasks.ts';
import { Process, type Tracing } from '../base/process.ts';
import type { SimHost } from './host.ts';

/** Simulated agents print nothing, and simulated hosts have no systemd and no sockets. */
export function answerTask({ kind }: NodeTask): TaskAnswer {
  if (kind === 'inspect') return { kind: 'inspected', harms: [] };
  if (kind === 'list-ports' || kind === 'connect') return { kind: 'ports', ports: [] };
  return kind === 'log' ? { kind, lines: [], isCut: false } : { kind: 'done' };
}

export type Of<Kind extends ExecutorEffect['kind']> = Extract<ExecutorEffect, { readonly kind: Kind }>;

/** `pacemakerd` or `pacemaker-remoted`. */
interface Client {
  receiveReply(reply: ExecutorReply, sender: Execd): void;
}

interface Performer<Effect> {
  perform(effect: Effect): void;
}

/** Fails for an effect that a cluster does not model. To drop it would hide a difference from a real host. */
export function refuseEffect({ kind }: { readonly kind: string }): never {
  throw new Error(`this simulated cluster cannot perform the effect ${kind}`);
}

/** The socket of a real executor would refuse or drop this message. */
function assertShape(message: { readonly kind: string }, shape: Shape<unknown>): void {
  const problem = shape.check(message);
  if (problem !== undefined) throw new Error(`invalid message of the executor: ${message.kind}${problem}`);
}

export abstract class Execd {
  readonly process: Process<executor.State, ExecutorEvent, ExecutorEffect, executor.Env>;
  abstract readonly links: Performer<LinkEffect>;
  abstract readonly watches: Performer<Of<'watch' | 'unwatch' | 'kill-service'>>;
  readonly #host: SimHost;
  #client: Client | undefined;

  constructor(host: SimHost, env: () => executor.Env, tracing?: Tracing<ExecutorEvent, ExecutorEffect>) {
    this.#host = host;
    this.process = new Process<executor.State, ExecutorEvent, ExecutorEffect, executor.Env>(executor, {
      ...tracing,
      env,
      tick: { kind: 'tick' },
      perform: effect => this.perform(effect),
      schedule: (delay, run) => host.schedule(delay, run),
    });
  }

  protected abstract spawn(effect: Of<'spawn'>): void;
  protected abstract spawnAlert(effect: Of<'spawn-alert'>): void;
  protected abstract kill(effect: Of<'kill-group'>): void;

  protected killClient(effect: Of<'kill-client'>): void {
    refuseEffect(effect);
  }

  protected requestUrl(effect: Of<'request-url'>): void {
    refuseEffect(effect);
  }

  /** In milliseconds. The replies must keep their order. */
  protected findReplyDelay(): number {
    return 1;
  }

  get connected(): boolean {
    return this.#client !== undefined;
  }

  start(): void {
    this.handle({ kind: 'started', activeResources: [...this.#host.activeResources.values()] });
  }

  handle(event: ExecutorEvent): void {
    if (event.kind === 'request') assertShape(event.request, EXECUTOR_REQUEST);
    this.process.handle(event);
  }

  connect(client: Client): void {
    this.#client = client;
    this.handle({ kind: 'connected' });
  }

  disconnect(): void {
    if (this.#client === undefined) return;
    this.#client = undefined;
    this.handle({ kind: 'disconnected' });
  }

  protected reportKill({ effect, signal }: Of<'kill-group'>): void {
    this.handle({ kind: 'exited', effect, signal: `SIG${signal}`, stdout: '', stderr: '' });
  }

  protected perform(effect: ExecutorEffect): void {
    (this.#performers[effect.kind] as (effect: ExecutorEffect) => void)(effect);
  }

  readonly #performers: { readonly [Kind in ExecutorEffect['kind']]: (effect: Of<Kind>) => void } = {
    reply: ({ reply }) => {
      assertShape(reply, EXECUTOR_REPLY);
      const client = this.#client;
      if (client !== undefined)
        this.#host.schedule(this.findReplyDelay(), () => client.receiveReply(reply, this));
    },
    spawn: effect => this.spawn(effect),
    'spawn-alert': effect => this.spawnAlert(effect),
    // A simulated executor ends without a request.
    exit: refuseEffect,
    'kill-group': effect => this.kill(effect),
    'kill-client': effect => this.killClient(effect),
    'save-active-resource': ({ resource, action }) => {
      if (action === undefined) this.#host.activeResources.delete(resource);
      else this.#host.activeResources.set(resource, action);
    },
    log: entry => this.#host.log?.(entry),
    watch: effect => this.watches.perform(effect),
    unwatch: effect => this.watches.perform(effect),
    'kill-service': effect => this.watches.perform(effect),
    'request-url': effect => this.requestUrl(effect),
    'run-task': ({ id, task }) =>
      this.#host.schedule(1, () => this.handle({ kind: 'task-ended', id, answer: answerTask(task) })),
    'open-link': effect => this.links.perform(effect),
    'send-on-link': effect => this.links.perform(effect),
    'close-link': effect => this.links.perform(effect),
  };
}
