/** The daemon `pacemaker-remoted`: connects its machine to the cluster, the tools, and an executor in the same process. */

import { randomUUID } from 'node:crypto';
import { describeError } from '../../core/base/failure.ts';
import type { ExecutorEvent } from '../../core/daemons/contract.ts';
import { findChannelLink } from '../../core/daemons/remoted/channels.ts';
import * as remoted from '../../core/daemons/remoted/remoted.ts';
import { now } from '../../system/clock.ts';
import { requestUrl } from '../executor/request-url.ts';
import { readHostProperties } from '../host-properties.ts';
import { ClientListener } from '../ipc/client-listener.ts';
import { isListening } from '../ipc/socket-path.ts';
import { Loop, type Performers } from '../loop.ts';
import { PacemakerExecd, type PacemakerExecdOptions } from '../pacemaker-execd.ts';
import { SbdStatus } from '../sbd/sbd-status.ts';
import { LibraryServices } from './library-services.ts';
import { LinkListener } from './link-listener.ts';

type Outcome = Extract<remoted.Effect, { readonly kind: 'exit' }>['outcome'];

export interface PacemakerRemotedOptions extends Omit<PacemakerExecdOptions, 'exit'> {
  /** Ends the process. */
  readonly exit: (outcome: Outcome) => void;
}

export class PacemakerRemoted {
  readonly #options: PacemakerRemotedOptions;
  readonly #loop: Loop<remoted.State, remoted.Event, remoted.Effect, remoted.Env>;
  readonly #executor: PacemakerExecd;
  readonly #links: LinkListener;
  readonly #clients: ClientListener;
  readonly #libraries: LibraryServices;
  #servesLibraries = false;
  #postToExecutor: (event: ExecutorEvent) => void = () => undefined;

  constructor(options: PacemakerRemotedOptions) {
    this.#options = options;
    const sbd = new SbdStatus(process.env);
    const host = {
      incarnation: randomUUID(),
      startState: readHostProperties(process.env).startState,
      readWatchdogTimeout: () =>
        this.#servesLibraries && sbd.isRunning() ? sbd.readWatchdogTimeout() : undefined,
    };
    this.#loop = new Loop({
      machine: { initial: remoted.initial, step: remoted.step, deadline: remoted.deadline },
      performers: this.#performers(),
      env: (): remoted.Env => ({ ...host, now: now() }),
    });
    const post = (event: remoted.Event) => this.#loop.post(event);
    this.#links = new LinkListener(post, options.log);
    this.#clients = new ClientListener(post);
    this.#libraries = new LibraryServices({
      post: message => post({ kind: 'library-message', message }),
      hasHolder: () => findChannelLink(this.#loop.state) !== undefined,
    });
    this.#executor = new PacemakerExecd({
      ...options,
      exit: () => undefined,
      passHint: post,
      createListener: postToExecutor => {
        this.#postToExecutor = postToExecutor;
        return {
          listen: async () => postToExecutor({ kind: 'connected' }),
          reply: reply => post({ kind: 'executor-reply', reply }),
          killClient: () => undefined,
          close: () => undefined,
        };
      },
    });
  }

  /** Throws if the port is in use, or another daemon runs: this one would take its socket, and kill its agents as leftovers. */
  async start(address: Parameters<LinkListener['listen']>[0]): Promise<void> {
    const { configuration } = this.#options;
    if (await isListening(configuration.paths.clientSocket))
      throw new Error(
        `pacemakerd or another pacemaker-remoted runs on this host: ${configuration.paths.clientSocket} is in use`,
      );
    this.#loop.post({ kind: 'started' });
    await this.#clients.listen(configuration.paths.clientSocket);
    await this.#executor.start();
    // The names of libqb's services belong to the host.
    if (configuration.folder === undefined) await this.#openLibraryServices();
    await this.#links.listen(address);
  }

  async #openLibraryServices(): Promise<void> {
    try {
      await this.#libraries.open();
      this.#servesLibraries = true;
    } catch (error) {
      const reason = describeError(error);
      this.#options.log.write(
        'notice',
        `programs with Pacemaker's libraries cannot reach the cluster: ${reason}`,
      );
    }
  }

  /** Ends the process when the cluster has stopped the resources of this node. */
  shutDown(): void {
    this.#loop.post({ kind: 'shut-down' });
  }

  #performers(): Performers<remoted.Effect> {
    return {
      send: ({ link, message }) => this.#links.send(link, message),
      'close-link': ({ link }) => this.#links.closeLink(link),
      'send-to-executor': ({ request }) => this.#postToExecutor({ kind: 'request', request }),
      'request-url': ({ request, origin }) =>
        void requestUrl(request, answer => this.#loop.post({ kind: 'url-answered', origin, answer })),
      'send-to-library': ({ message }) => this.#libraries.send(message),
      reply: ({ client, request, reply }) => this.#clients.reply(client, request, reply),
      notify: ({ client, notification }) => this.#clients.notify(client, notification),
      'disconnect-client': ({ client }) => this.#clients.disconnect(client),
      log: ({ level, text }) => this.#options.log.write(level, text),
      exit: ({ outcome, reason }) => {
        this.#options.log.write(outcome === 'stopped' ? 'notice' : 'crit', `exiting: ${reason}`);
        this.#loop.stop();
        for (const listener of [this.#links, this.#clients, this.#libraries]) listener.close();
        this.#options.exit(outcome);
      },
    };
  }
}
