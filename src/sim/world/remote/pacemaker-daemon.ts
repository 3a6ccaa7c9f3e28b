/**
 * A model of Pacemaker's `pacemaker-remoted`, with its traps: it obeys every connection, sends each result to all of them and
 * keeps none, numbers its calls from 1 at each start, and reports times by its own clock.
 */
import { milliseconds } from '../../../core/base/time.ts';
import type { RemoteRequest } from '../../../core/messages/remote.ts';
import { type Client, type EndedCall, RemoteDaemon } from './daemon.ts';

const NOT_REGISTERED = -19;

export class PacemakerDaemon extends RemoteDaemon {
  readonly #startedAt = this.host.world.now;
  readonly #resources = new Set<string>();
  #lastCall = 0;
  isShuttingDown = false;

  get newestClient(): Client | undefined {
    return [...this.clients.keys()].at(-1);
  }

  override accept(client: Client): void {
    for (const other of this.clients.keys()) other.receive({ kind: 'new-client' });
    super.accept(client);
    this.tools.dropChannels();
  }

  remove(client: Client): void {
    if (client === this.newestClient) this.tools.dropChannels();
    if (!this.clients.delete(client) || this.host.daemon !== this) return;
    if (this.isShuttingDown && this.clients.size === 0) this.exit();
  }

  handle(client: Client, request: RemoteRequest): void {
    const reply = { kind: 'reply', id: request.id, code: 0, call: 0 } as const;
    if (request.kind === 'execute') {
      // A cut can delay a request from before a move. These two change nothing.
      if (!['monitor', 'meta-data'].includes(request.action.operation)) this.checkCommander(client);
      const isRegistered = this.#resources.has(request.action.resource);
      client.receive({ ...reply, code: isRegistered ? this.#lastCall + 1 : NOT_REGISTERED });
      if (!isRegistered) return;
      this.#lastCall += 1;
      this.enqueue(this.#lastCall, request.action);
      return;
    }
    client.receive(request.kind === 'register' ? { ...reply, daemon: this.#describe() } : reply);
    if (request.kind === 'register-resource') this.#resources.add(request.resource);
    else if (request.kind === 'unregister-resource') this.#resources.delete(request.resource);
    else if (request.kind === 'channel') this.tools.handle(client, request.message);
    else if (request.kind === 'shutdown-answer' && !request.isAccepted) this.exit();
  }

  get #isOldRelease(): boolean {
    return this.host.world.settings.remotes?.release === '2.1.5';
  }

  #describe() {
    const uptimeSeconds = Math.floor((this.host.world.now - this.#startedAt) / 1000);
    return { version: '1.1', ...(this.#isOldRelease ? {} : { uptimeSeconds }) };
  }

  terminate(): void {
    const client = this.newestClient;
    this.isShuttingDown = true;
    client?.receive({ kind: 'shutdown-request' });
    if (client === undefined || this.#isOldRelease) this.exit();
  }

  protected report({ number, action, run, outcome }: EndedCall): void {
    this.tools.setPromotionScore(this.newestClient, run);
    const seconds = Math.floor(this.clock / 1000);
    for (const client of this.clients.keys()) {
      client.receive({
        kind: 'result',
        call: number,
        action,
        isResourceDeleted: false,
        ...outcome,
        startedAtSeconds: seconds,
        changedAtSeconds: seconds,
        runTime: milliseconds(0),
        queueTime: milliseconds(0),
      });
    }
  }
}
