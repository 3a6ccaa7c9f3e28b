/** Server-sent events: the whole overview first, then its changes. */
import { once } from 'node:events';
import { type SSEStreamingApi, streamSSE } from 'hono/streaming';
import { findChange } from '../core/health/change.ts';
import type { Overview } from '../core/health/overview.ts';
import { authenticate, type Caller } from './access.ts';
import { ApiError } from './errors.ts';

/** Shows the page that the server and `pacemakerd` still answer. */
const HEARTBEAT_MS = 5000;
const MAX_STREAMS = 200;
/** One user or token must not lock the others out. */
const MAX_STREAMS_OF_USER = 50;

export function createEventHandler(): (caller: Caller) => Response {
  const openStreams = new Set<Caller>();
  return caller => {
    const { user } = caller.user;
    if (openStreams.size >= MAX_STREAMS)
      throw new ApiError(429, 'busy', `The server has ${MAX_STREAMS} open streams`);
    if ([...openStreams].filter(other => other.user.user === user).length >= MAX_STREAMS_OF_USER)
      throw new ApiError(429, 'busy', `${user} has ${MAX_STREAMS_OF_USER} open streams`);
    openStreams.add(caller);
    return streamSSE(caller.context, stream =>
      new EventStream(caller, stream).run().finally(() => openStreams.delete(caller)),
    );
  };
}

/** Writes one event at a time: a slow reader gets fewer and larger changes, and nothing piles up. */
class EventStream {
  readonly #caller: Caller;
  readonly #stream: SSEStreamingApi;
  readonly #alarm = new EventTarget();
  #isOutdated = true;
  #isHeartbeatDue = true;
  #overview: Overview | undefined;
  #revision = -1;

  constructor(caller: Caller, stream: SSEStreamingApi) {
    this.#caller = caller;
    this.#stream = stream;
  }

  async run(): Promise<void> {
    const { cluster } = this.#caller;
    const timer = setInterval(() => {
      this.#isHeartbeatDue = true;
      this.#wake();
    }, HEARTBEAT_MS).unref();
    cluster.on('update', this.#wake);
    this.#stream.onAbort(this.#wake);
    try {
      while (!this.#stream.aborted) {
        this.#isOutdated = false;
        await this.#sendChanges();
        if (this.#isHeartbeatDue) await this.#sendHeartbeat();
        if (!this.#isOutdated) await once(this.#alarm, 'wake');
      }
    } finally {
      clearInterval(timer);
      cluster.off('update', this.#wake);
    }
  }

  readonly #wake = (): void => {
    this.#isOutdated = true;
    this.#alarm.dispatchEvent(new Event('wake'));
  };

  async #sendChanges(): Promise<void> {
    const { cluster, user, history } = this.#caller;
    const [sent, overview] = [this.#overview, cluster.readState(user)?.overview];
    this.#overview = overview;
    cluster.emit('read');
    if (overview === undefined) return this.#send(cluster.cib === undefined ? 'disconnected' : 'denied', {});
    if (sent === undefined) await this.#send('overview', overview);
    else if (overview !== sent) await this.#send('change', findChange(sent, overview));
    if (this.#revision === history.revision) return;
    this.#revision = history.revision;
    await this.#send('history', { revision: history.revision });
  }

  /** Also ends the stream after a logout, and when its token is revoked. */
  async #sendHeartbeat(): Promise<void> {
    const { cluster, context } = this.#caller;
    this.#isHeartbeatDue = false;
    await authenticate(context, this.#caller).catch(() => this.#stream.abort());
    if (this.#overview !== undefined && (await cluster.readLocalNode(HEARTBEAT_MS)) !== undefined)
      await this.#send('heartbeat', { time: new Date(cluster.clock().now) });
  }

  #send(event: string, data: object): Promise<void> {
    return this.#stream.writeSSE({ event, data: JSON.stringify(data) });
  }
}
