/** Simulated TCP connections from an executor to remote hosts. A cut delays their data; it loses none. */
import type { LinkEffect, LinkEvent, LinkId } from '../../../core/daemons/remote-link.ts';
import type { RemoteMessage, RemoteRequest } from '../../../core/messages/remote.ts';
import type { SimNode } from '../node.ts';
import type { Client, RemoteDaemon } from './daemon.ts';
import type { RemoteHost } from './host.ts';

const RETRANSMIT_MS = 500;
/** A socket is destroyed so long after it was closed. */
const LINGER_MS = 2000;
/** The pause between two packets with which the kernel of a remote host tests a silent connection: a keepalive, or a retransmission. */
const PROBE_INTERVAL_MS = 60_000;

/** The links of one executor. */
export class Links {
  readonly #node: SimNode;
  readonly #handle: (event: LinkEvent) => void;
  readonly #links = new Map<LinkId, Link>();

  constructor(node: SimNode, handle: (event: LinkEvent) => void) {
    this.#node = node;
    this.#handle = handle;
  }

  perform(effect: LinkEffect): void {
    const { link: id } = effect;
    if (effect.kind === 'send-on-link') this.#links.get(id)?.send(effect.request);
    else if (effect.kind === 'close-link') {
      this.#links.get(id)?.close(LINGER_MS);
      this.#links.delete(id);
    } else {
      const host = this.#node.world.remoteHosts.find(({ address }) => address === effect.host);
      if (host !== undefined)
        this.#links.set(id, new Link({ id, node: this.#node, host, handle: this.#handle }));
    }
  }

  /** The executor ends. After a power loss, the other ends stay open until the node has booted again. */
  end(): void {
    for (const link of this.#links.values()) link.abort();
    this.#links.clear();
  }
}

interface LinkParts {
  readonly id: LinkId;
  readonly node: SimNode;
  readonly host: RemoteHost;
  readonly handle: (event: LinkEvent) => void;
}

class Link implements Client {
  readonly #parts: LinkParts;
  readonly #toHost: Pipe;
  readonly #toNode: Pipe;
  #daemon: RemoteDaemon | undefined;
  #isClosed = false;
  #isClosedAtDaemon = false;

  constructor(parts: LinkParts) {
    const { node, host } = parts;
    const { boots } = node;
    this.#parts = parts;
    this.#toHost = new Pipe(parts, () => node.boots !== boots);
    this.#toNode = new Pipe(parts, () => node.boots !== boots || this.#isClosed);
    this.#toHost.push(() => {
      if (host.daemon === undefined) this.disconnect('connection refused');
      else if (host.wrongKeyUntil > host.world.now) this.disconnect('the handshake has failed');
      else {
        this.#daemon = host.daemon;
        this.#report({ kind: 'link-opened', link: parts.id });
        host.daemon.accept(this);
      }
    });
  }

  get name(): string {
    return this.#parts.node.member.name;
  }

  send(request: RemoteRequest): void {
    if (request.kind === 'execute') this.#daemon?.checkCommander(this);
    this.#toHost.push(() => {
      if (this.#parts.host.daemon === this.#daemon) this.#daemon?.handle(this, request);
      else this.disconnect('connection reset');
    });
  }

  receive(message: RemoteMessage): void {
    this.#report({ kind: 'link-message', link: this.#parts.id, message });
  }

  disconnect(reason: string): void {
    this.#report({ kind: 'link-closed', link: this.#parts.id, reason });
  }

  #report(event: LinkEvent): void {
    const { host, handle } = this.#parts;
    const { boots } = host;
    this.#toNode.push(() => {
      if (host.boots === boots) handle(event);
    });
  }

  close(lingerMs: number): void {
    this.#isClosed = true;
    this.#toHost.push(() => this.#closeAtDaemon());
    this.#parts.node.schedule(lingerMs, () => this.#toHost.clear());
    this.#scheduleProbe();
  }

  /** The end of a link can be lost. The node then has no such socket, and answers the next packet that it gets with a reset. */
  #scheduleProbe(): void {
    const { node, host } = this.#parts;
    host.schedule(PROBE_INTERVAL_MS, () => {
      if (this.#isClosedAtDaemon || this.#daemon === undefined || host.daemon !== this.#daemon) return;
      if (node.isPowered && !node.isFrozen && host.isReachableFrom(node)) this.#closeAtDaemon();
      else this.#scheduleProbe();
    });
  }

  #closeAtDaemon(): void {
    if (this.#isClosedAtDaemon) return;
    this.#isClosedAtDaemon = true;
    this.#daemon?.remove(this);
  }

  /** Data that the host has not received are dropped. */
  abort(): void {
    this.#toHost.clear();
    this.close(LINGER_MS);
  }
}

/** One direction of a link. */
class Pipe {
  readonly #parts: LinkParts;
  readonly #isBroken: () => boolean;
  #items: (() => void)[] = [];
  #isScheduled = false;

  constructor(parts: LinkParts, isBroken: () => boolean) {
    this.#parts = parts;
    this.#isBroken = isBroken;
  }

  push(deliver: () => void): void {
    const { host } = this.#parts;
    this.#items.push(deliver);
    this.#schedule(host.random.within(1, 1 + host.world.settings.times.jitter));
  }

  clear(): void {
    this.#items = [];
  }

  #schedule(delay: number): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#parts.host.world.queue.schedule(delay, () => {
      this.#isScheduled = false;
      this.#transmit();
    });
  }

  #transmit(): void {
    const { node, host } = this.#parts;
    while (this.#items.length > 0 && !this.#isBroken()) {
      if (node.isFrozen || !host.isReachableFrom(node)) {
        this.#schedule(RETRANSMIT_MS);
        return;
      }
      this.#items.shift()?.();
    }
  }
}
