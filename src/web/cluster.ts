/** The state of the cluster, as `pacemakerd` of this host reports it. */

import { EventEmitter } from 'node:events';
import { setTimeout as wait } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { Connection } from '../client/connection.ts';
import { selectReadablePart } from '../core/cib/access/read-access.ts';
import { readNodeChecks } from '../core/cib/node-checks.ts';
import { applyPatchset } from '../core/cib/patchset/apply.ts';
import { createOverview, type Overview } from '../core/health/overview.ts';
import type { ClientReply, ClientRequest, Notification, User } from '../core/messages/client.ts';
import { readStalledNode } from '../core/messages/stalled-node.ts';
import {
  describeLosses,
  describeMissingRehearsal,
  listJudgedNodes,
} from '../core/rehearsal/loss-findings.ts';
import type { NodeLoss } from '../core/rehearsal/node-loss.ts';
import { type FencingEvent, readFencingHistory } from '../core/report/status/fencing-history.ts';
import { readLease } from '../core/status/booth.ts';
import type { ClusterStatus, ClusterStatusInput } from '../core/status/cluster-status.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { reuseEqualBranches } from '../core/xml/edit.ts';
import { attribute, type XmlElement } from '../core/xml/element.ts';

export interface ClusterState {
  readonly cib: XmlElement;
  readonly status: ClusterStatus;
  readonly overview: Overview;
}

/** The facts about the local node that `pacemakerd` reports at the moment of the request. */
export interface LocalNode {
  readonly name: string;
  readonly quorate: boolean;
  readonly hasDc: boolean;
}

export interface ClusterOptions {
  /** Without a user, the connection has the account of the server, which ACLs do not restrict. */
  readonly connect: (user?: User) => Promise<Connection | undefined>;
  readonly clock: () => Pick<ClusterStatusInput, 'now' | 'timeZone'>;
}

interface ClusterEvents {
  /** `state` has changed. Changes in quick succession are one event. */
  update: [];
  /** A client has read the problems. */
  read: [];
  cib: [cib: XmlElement];
  /** The record of events has changed from this order on. */
  events: [from: number];
}

const RECONNECT_DELAY_MS = 1000;
const UPDATE_INTERVAL_MS = 50;
/** The pause between two updates is at least this multiple of the time to compute one. */
const PAUSE_FACTOR = 6;
const MAX_PAUSE_MS = 250;
const MAX_LEASE_DELAY_MS = 600_000;
const NODE_TIMEOUT_MS = 2000;
/** Prometheus and Nagios wait for 10 s by default. */
const CONFIRMATION_TIMEOUT_MS = 5000;

export const NO_CONNECTION = {
  ok: false,
  refusal: 'not-connected',
  message: 'pacemakerd of this host does not answer',
} as const satisfies ClientReply;

export class Cluster extends EventEmitter<ClusterEvents> {
  readonly clock: ClusterOptions['clock'];
  readonly #connect: ClusterOptions['connect'];
  #connection: Connection | undefined;
  #cib: XmlElement | undefined;
  /** Patchsets that arrive while the CIB is read. */
  #backlog: XmlElement[] | undefined;
  #fencing: readonly FencingEvent[] = [];
  #losses: readonly NodeLoss[] = [];
  #sweepError: string | undefined;
  #stalledNode: string | undefined;
  #histories: ClusterStatusInput['previousHistories'];
  #state: ClusterState | undefined;
  #updateTimer: NodeJS.Timeout | undefined;
  #leaseTimer: NodeJS.Timeout | undefined;
  #nextUpdateAt = 0;
  #pauseMs = UPDATE_INTERVAL_MS;
  #isClosed = false;

  constructor({ connect, clock }: ClusterOptions) {
    super();
    this.setMaxListeners(0);
    this.#connect = connect;
    this.clock = clock;
  }

  /** `undefined` while `pacemakerd` does not answer. */
  get cib(): XmlElement | undefined {
    return this.#cib;
  }

  get fencing(): readonly FencingEvent[] {
    return this.#fencing;
  }

  /** The result of the last sweep, which can be older than the CIB. */
  get losses(): readonly NodeLoss[] {
    return this.#losses;
  }

  setLosses(losses: readonly NodeLoss[]): void {
    const isVisible = !isDeepStrictEqual(describeLosses(losses), describeLosses(this.#losses));
    this.#losses = losses;
    if (isVisible) this.#changeState();
  }

  setSweepError(message: string | undefined): void {
    if (message === this.#sweepError) return;
    this.#sweepError = message;
    this.#changeState();
  }

  /** Computed on demand: without readers, changes of the CIB cost nothing more. */
  get state(): ClusterState | undefined {
    if (this.#cib !== undefined) this.#state ??= this.#createState(this.#cib);
    return this.#state;
  }

  /** The state for monitoring, if the daemon answers. A `pacemakerd` that hangs keeps its connection open, so `state` stays as it was. */
  async readConfirmedState(): Promise<ClusterState | undefined> {
    // The fencer notifies only of the end of a fencing, and one that a person has requested is not in the CIB.
    const fencing = Promise.race([
      this.#readFencing(),
      wait(CONFIRMATION_TIMEOUT_MS, undefined, { ref: false }),
    ]);
    const [node] = await Promise.all([this.readLocalNode(CONFIRMATION_TIMEOUT_MS), fencing]);
    return node && this.state;
  }

  /** The part that the ACLs permit a user to read, by the function that `pacemakerd` uses for its queries. */
  readState({ user: name, groups }: User): ClusterState | undefined {
    const cib = this.#cib && selectReadablePart(this.#cib, { name, groups }, this.clock().now);
    return cib === this.#cib ? this.state : cib && this.#createState(cib);
  }

  /** Connects, and connects again after each failure. Resolves after `close`. */
  async run(): Promise<void> {
    while (!this.#isClosed) {
      const connection = await this.#connect();
      if (connection !== undefined) await this.follow(connection);
      if (!this.#isClosed) await wait(RECONNECT_DELAY_MS, undefined, { ref: false });
    }
  }

  /** Resolves when the connection is closed. */
  async follow(connection: Connection): Promise<void> {
    const isClosed = new Promise<void>(resolve => connection.onClose(resolve));
    this.#connection = connection;
    connection.onNotification(notification => this.#handleNotification(notification));
    await connection.request({ kind: 'subscribe', topics: ['cib', 'fencing', 'events'] });
    this.emit('events', 0);
    await Promise.all([this.#readCib(), this.#readFencing(), this.readLocalNode()]);
    await isClosed;
    this.#connection = undefined;
    this.#setCib(undefined);
  }

  close(): void {
    this.#isClosed = true;
    this.#connection?.close();
  }

  /** Sends a request in the name of a user: `pacemakerd` enforces the user's ACLs. */
  async request(request: ClientRequest, user: User): Promise<ClientReply> {
    const connection = await this.#connect(user);
    const reply = await connection?.request(request);
    connection?.close();
    return reply ?? NO_CONNECTION;
  }

  /** Sends a request of the server itself. Returns nothing after a refusal. */
  async query(request: ClientRequest): Promise<XmlElement | undefined> {
    const reply = await this.#connection?.request(request);
    return reply?.ok ? reply.output : undefined;
  }

  /** `undefined` if `pacemakerd` does not answer in time. */
  async readLocalNode(timeoutMs = NODE_TIMEOUT_MS): Promise<LocalNode | undefined> {
    const reply = this.query({ kind: 'controller', operation: 'quorum' });
    const node = await Promise.race([reply, wait(timeoutMs, undefined, { ref: false })]);
    if (node === undefined) return undefined;
    this.#setStalledNode(readStalledNode(node));
    return {
      name: attribute(node, 'node') ?? '',
      quorate: attribute(node, 'quorate') === 'true',
      hasDc: attribute(node, 'dc') !== undefined,
    };
  }

  #setStalledNode(name: string | undefined): void {
    if (name === this.#stalledNode) return;
    this.#stalledNode = name;
    this.#changeState();
  }

  #handleNotification({ topic, body }: Notification): void {
    if (topic === 'cib') this.#applyPatchset(body);
    if (topic === 'fencing') void this.#readFencing();
    if (topic !== 'events') return;

    this.emit('events', Number(attribute(body, 'from')));
    // A stall of the messages cannot change the CIB, but its begin and its end are events.
    void this.readLocalNode();
  }

  #applyPatchset(patchset: XmlElement): void {
    if (this.#backlog !== undefined) this.#backlog.push(patchset);
    else if (this.#cib !== undefined) {
      const changed = applyPatchset(this.#cib, patchset);
      if ('name' in changed) this.#setCib(changed);
      else if (changed.refusal !== 'old-data') void this.#readCib();
    }
  }

  async #readCib(): Promise<void> {
    const backlog: XmlElement[] = [];
    this.#backlog = backlog;
    const cib = await this.query({ kind: 'cib', operation: 'query', local: true });
    this.#backlog = undefined;
    if (cib === undefined) return this.#connection?.close();
    this.#setCib(this.#cib === undefined ? cib : reuseEqualBranches(this.#cib, cib));
    for (const patchset of backlog) this.#applyPatchset(patchset);
  }

  async #readFencing(): Promise<void> {
    const fencing = readFencingHistory(await this.query({ kind: 'fencer', operation: 'history' }));
    if (isDeepStrictEqual(fencing, this.#fencing)) return;
    this.#fencing = fencing;
    this.#changeState();
  }

  #setCib(cib: XmlElement | undefined): void {
    this.#cib = cib;
    this.#changeState();
    if (cib !== undefined) this.emit('cib', cib);
  }

  #changeState(): void {
    this.#state = undefined;
    this.scheduleUpdate();
  }

  scheduleUpdate(): void {
    const update = (): void => {
      this.#updateTimer = undefined;
      this.#nextUpdateAt = performance.now() + this.#pauseMs;
      this.emit('update');
    };
    this.#updateTimer ??= setTimeout(update, Math.max(this.#nextUpdateAt - performance.now(), 0)).unref();
  }

  /** The end of a lease, and the age of a node's check, change the health, but not the CIB. */
  #watchLeases({ cib, tickets, now }: ClusterStatus): void {
    const delays = tickets
      .flatMap(ticket => readLease(ticket).end ?? [])
      .flatMap(end => (end < now ? [] : end - now + 1));
    if (readNodeChecks(cib).size > 0) delays.push(60_000);
    clearTimeout(this.#leaseTimer);
    if (delays.length > 0)
      this.#leaseTimer = setTimeout(
        () => this.#changeState(),
        Math.min(...delays, MAX_LEASE_DELAY_MS),
      ).unref();
  }

  #createState(cib: XmlElement): ClusterState {
    const startedAt = performance.now();
    const status = readClusterStatus({ cib, ...this.clock(), previousHistories: this.#histories });
    this.#histories = status.nodeHistories;
    if (cib === this.#cib) this.#watchLeases(status);
    // The sweep names resources that ACLs can hide.
    const judged = cib === this.#cib ? listJudgedNodes(status) : [];
    const failovers = describeLosses(this.#losses.filter(({ nodes }) => judged.includes(nodes.join())));
    const errors =
      this.#sweepError === undefined
        ? []
        : [describeMissingRehearsal('attention', `Their rehearsal has failed: ${this.#sweepError}.`)];
    const overview = createOverview(status, this.#fencing, {
      failovers: [...failovers, ...errors],
      stalledNode: this.#stalledNode,
    });
    this.#pauseMs = Math.min(
      Math.max(PAUSE_FACTOR * (performance.now() - startedAt), UPDATE_INTERVAL_MS),
      MAX_PAUSE_MS,
    );
    return { cib, status, overview };
  }
}
