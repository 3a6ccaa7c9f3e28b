/** Serves one of Pacemaker's services: each connection is a channel of `core/ipc`, and so a client of `pacemakerd`. */
import { randomUUID } from 'node:crypto';
import { unreachable } from '../../core/base/assert.ts';
import { instant } from '../../core/base/time.ts';
import * as channel from '../../core/ipc/channel.ts';
import { answerDaemonPing, type DaemonState } from '../../core/ipc/controller.ts';
import type { Context } from '../../core/ipc/exchange.ts';
import type { Notification } from '../../core/messages/client.ts';
import { attribute, element, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { parseXml } from '../../core/xml/parse.ts';
import type { LocalClient } from '../ipc/client-listener.ts';
import type { IpcClient, IpcHandlers } from './ipc-service.ts';
import type { Request } from './packet.ts';

export interface ChannelOptions {
  readonly service: channel.Service;
  readonly connect: (
    client: IpcClient,
    name: string,
    notify: (notification: Notification) => void,
  ) => LocalClient;
  readonly reportProblem: (text: string) => void;
}

export function createChannelHandlers(options: ChannelOptions): Omit<IpcHandlers, 'isAllowed'> {
  const channels = new Map<IpcClient, Channel>();
  return {
    request: (client, request) => {
      const open = channels.get(client) ?? new Channel(client, request.form, options);
      channels.set(client, open);
      open.post({ kind: 'message', message: { ...request, body: parseRequest(request) } });
    },
    closed: client => {
      channels.get(client)?.close();
      channels.delete(client);
    },
  };
}

/** A text that is no XML is answered like an unknown request. */
export function parseRequest({ text }: Request): XmlElement {
  const parsed = parseXml(text);
  return parsed.ok ? parsed.root : element('invalid');
}

/** The service `pacemakerd`. Returns the name of the sender, if the message is a ping. */
export function answerPing(client: IpcClient, message: Request, state: DaemonState): string | undefined {
  const request = parseRequest(message);
  for (const answer of answerDaemonPing(request, state, createContext('pacemakerd')).answers) {
    if (answer.kind === 'response' && message.wantsResponse)
      void client.respond(message, formatXml(answer.body));
    if (answer.kind === 'event') void client.sendEvent(formatXml(answer.body));
  }
  return attribute(request, 'crm_task') === 'ping' ? attribute(request, 'crm_sys_from') : undefined;
}

const createContext = (id: string): Context => ({
  remoteNode: undefined,
  id,
  now: instant(Date.now()),
});

class Channel {
  readonly #id = randomUUID();
  readonly #program: IpcClient;
  readonly #form: Request['form'];
  readonly #options: ChannelOptions;
  #state: channel.State;
  #client: LocalClient | undefined;

  constructor(program: IpcClient, form: Request['form'], options: ChannelOptions) {
    this.#program = program;
    this.#form = form;
    this.#options = options;
    this.#state = channel.open(options.service);
  }

  post(event: channel.Event): void {
    const [state, effects] = channel.step(this.#state, event, createContext(this.#id));
    this.#state = state;
    for (const effect of effects) void this.#perform(effect);
  }

  close(): void {
    this.post({ kind: 'closed' });
    this.#client?.close();
  }

  async #perform(effect: channel.Effect): Promise<void> {
    switch (effect.kind) {
      case 'connect':
        this.#client = this.#options.connect(this.#program, effect.name, notification =>
          this.post({ kind: 'notification', notification }),
        );
        return;
      case 'request': {
        const reply = await this.#client?.request(effect.body);
        if (reply !== undefined) this.post({ kind: 'reply', request: effect.request, reply });
        return;
      }
      case 'response':
        if (!(await this.#program.respond({ id: effect.id, form: this.#form }, formatXml(effect.body))))
          this.#disconnect('the response is too long');
        return;
      case 'event':
        return this.#program.sendEvent(formatXml(effect.body));
      case 'problem':
        return this.#reportProblem(effect.text);
      case 'close':
        return this.#disconnect(effect.reason);
      default:
        return unreachable(effect);
    }
  }

  #disconnect(reason: string): void {
    this.#reportProblem(`disconnected: ${reason}`);
    this.#program.disconnect();
  }

  #reportProblem(text: string): void {
    this.#options.reportProblem(`${this.#state.name} on ${this.#options.service}: ${text}`);
  }
}
