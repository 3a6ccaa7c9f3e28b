/** A simulated TCP connection from the executor of a member to `pacemaker-remoted`. A cut delays its data. */

import type { Failure } from '../../../src/core/base/failure.ts';
import type { LinkEffect, LinkEvent } from '../../../src/core/daemons/remote-link.ts';
import type { RemoteMessage, RemoteRequest } from '../../../src/core/messages/remote.ts';
import { decodeRemoteMessage, encodeRemoteMessage } from '../../../src/core/messages/remote-message-codec.ts';
import { decodeRequest, encodeRequest } from '../../../src/core/messages/remote-request-codec.ts';
import type { Host } from './host.ts';
import type { Remoted } from './remoted.ts';

const RETRANSMIT_MS = 500;

function expectValid<T>(decoded: { ok: true; value: T } | Failure): T {
  if (!decoded.ok) throw new Error(decoded.message);
  return decoded.value;
}

export class Link {
  readonly #member: Host;
  readonly #remote: Host | undefined;
  readonly #id: number;
  readonly #report: (event: LinkEvent) => void;
  readonly #pending: (() => void)[] = [];
  #daemon: Remoted | undefined;
  #isClosed = false;
  #isTransmitting = false;

  constructor(
    member: Host,
    { link, host, port }: Extract<LinkEffect, { kind: 'open-link' }>,
    report: (event: LinkEvent) => void,
  ) {
    this.#member = member;
    this.#remote = member.world.hosts.get(host.replace('10.77.0.', 'node'));
    this.#id = link;
    this.#report = event => this.#isClosed || report(event);
    this.#transmit(() => {
      const daemon = this.#remote?.remoted;
      if (daemon?.port !== port) this.#reportEnd('connection refused');
      else if (!this.#isClosed) {
        this.#daemon = daemon;
        daemon.accept(this);
        this.#report({ kind: 'link-opened', link });
      }
    });
  }

  sendRequest(request: RemoteRequest): void {
    this.#transmit(() => {
      if (this.#remote?.remoted !== this.#daemon) this.#reportEnd('connection reset');
      else this.#daemon?.receive(this, expectValid(decodeRequest(encodeRequest(request))));
    });
  }

  sendMessage(sent: RemoteMessage): void {
    const message = expectValid(decodeRemoteMessage(encodeRemoteMessage(sent)));
    this.#transmit(() => this.#report({ kind: 'link-message', link: this.#id, message }));
  }

  closeAtMember(): void {
    this.#isClosed = true;
    if (this.#member.isOn) this.#transmit(() => this.#daemon?.remove(this));
  }

  closeAtRemote(): void {
    this.#transmit(() => this.#reportEnd('connection closed'));
  }

  #reportEnd(reason: string): void {
    this.#report({ kind: 'link-closed', link: this.#id, reason });
    this.#isClosed = true;
  }

  #transmit(deliver: () => void): void {
    const { queue } = this.#member.world.time;
    const attempt = () => {
      const remote = this.#remote;
      if (remote?.isOn && !remote.isIsolated && !this.#member.isIsolated) {
        this.#pending.shift()?.();
        if (this.#pending.length > 0) queue.schedule(0, attempt);
        else this.#isTransmitting = false;
      } else if (!this.#isClosed) queue.schedule(RETRANSMIT_MS, attempt);
    };
    this.#pending.push(deliver);
    if (!this.#isTransmitting) queue.schedule(1, attempt);
    this.#isTransmitting = true;
  }
}
