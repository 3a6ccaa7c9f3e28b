/** Connects `pacemakerd` to a Corosync cluster: runs the machine `core/cluster/process-group.ts` on Corosync's events. */

import { randomInt } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { describeError } from '../../core/base/failure.ts';
import { Random } from '../../core/base/random.ts';
import { milliseconds } from '../../core/base/time.ts';
import { computeRestartTime } from '../../core/cluster/absent-nodes.ts';
import { createPlaceholder, fillNames, isNamed } from '../../core/cluster/node-identity.ts';
import type { Node, ProcessFrame, ProcessKey } from '../../core/cluster/process-frames.ts';
import * as processGroup from '../../core/cluster/process-group.ts';
import {
  createInitial,
  type Effect,
  type Env,
  type Event,
  type State,
} from '../../core/cluster/process-group-state.ts';
import { PROTOCOL } from '../../core/cluster/protocol.ts';
import { type NodeName, nodeId } from '../../core/model/names.ts';
import { formatQuorumRules } from '../../core/model/quorum-rules.ts';
import { now } from '../../system/clock.ts';
import type { ClusterLayer, NodeHandlers } from '../cluster-layer.ts';
import type { Log } from '../log.ts';
import { Loop } from '../loop.ts';
import { CorosyncConnection } from './connection.ts';
import { DeliveryWatch } from './delivery-watch.ts';
import { DeviceVoteWatch } from './device-vote.ts';
import { encodeFrame, FrameAssembler } from './frame-codec.ts';
import type { ProcessAddress } from './libraries.ts';
import { LinkWatch } from './link-watch.ts';
import { type CorosyncConfiguration, readCorosyncConfiguration } from './node-list.ts';

const RECONNECT_INTERVAL_MS = 200;
/** Corosync refuses messages for some 20 to 70 ms while it forms a ring. */
const RESEND_INTERVAL_MS = 3;

export interface CorosyncLayerOptions {
  readonly configuration: CorosyncConfiguration;
  /** Differs between any two runs of the node's operating system. */
  readonly boot: string;
  readonly handlers: NodeHandlers;
  readonly log: Log;
  /** Starts Corosync again if it has crashed. */
  readonly requestCorosync: () => void;
}

function formatKey({ nodeid, pid }: Omit<ProcessAddress, 'reason'>): ProcessKey {
  return `${nodeid}:${pid}`;
}

export class CorosyncLayer implements ClusterLayer {
  readonly #options: CorosyncLayerOptions;
  readonly #loop: Loop<State<string>, Event<string>, Effect<string>, Env>;
  readonly #deviceVote = new DeviceVoteWatch(isMissing => this.#options.handlers.deviceVote(isMissing));
  readonly #links = new LinkWatch(links => this.#options.handlers.downLinks(links));
  readonly #deliveries = new DeliveryWatch(isStalled => this.#options.handlers.delivery(isStalled));
  #configuration: CorosyncConfiguration;
  #connection: CorosyncConnection | undefined;
  #assembler = new FrameAssembler();
  #outgoing: Buffer[] = [];
  #resendTimer: NodeJS.Timeout | undefined;
  #reconnectTimer: NodeJS.Timeout | undefined;
  #isClosed = false;
  #isReadingDue = false;
  /** While there is no connection: when Corosync is started next, in the milliseconds of `performance.now`. */
  #restartAt: number | undefined;

  constructor(options: CorosyncLayerOptions) {
    this.#options = options;
    this.#configuration = options.configuration;
    const { handlers, log, boot } = options;
    const random = new Random(randomInt(2 ** 32));
    this.#loop = new Loop<State<string>, Event<string>, Effect<string>, Env>({
      machine: { initial: createInitial(), step: processGroup.step, deadline: processGroup.deadline },
      performers: {
        transmit: ({ frame }) => this.#transmit(frame),
        membership: ({ membership }) =>
          handlers.membership({
            ...membership,
            detectionTime: milliseconds(this.#configuration.detectionTime),
          }),
        'ring-change': ({ isPending }) => handlers.ringChange(isPending),
        message: ({ from, payload }) => handlers.message(from, payload),
        log: ({ level, text }) => log.write(level, `cluster layer: ${text}`),
      },
      env: () => ({
        now: now(),
        random,
        node: options.configuration.self,
        boot,
        protocol: PROTOCOL,
        configuredNodes: this.#listNodes(),
        // Until then the other nodes have not noticed that this node is missing.
        reconnectTime: milliseconds(this.#configuration.detectionTime),
      }),
    });
    this.#connect();
  }

  multicast(payload: string): void {
    this.#loop.post({ kind: 'send', payload });
  }

  send(to: NodeName, payload: string): void {
    this.#loop.post({ kind: 'send', to, payload });
  }

  protocolOf(name: NodeName): number | undefined {
    return [...this.#loop.state.view.processes.values()].find(({ node }) => node.name === name)?.protocol
      .version;
  }

  /** Bypasses the loop, which may be delivering the message that ends this process. */
  leave(): void {
    this.#transmit({ kind: 'farewell' });
  }

  close(): void {
    this.#isClosed = true;
    this.#flush();
    clearTimeout(this.#reconnectTimer);
    clearTimeout(this.#resendTimer);
    this.#deviceVote.close();
    this.#links.pause();
    this.#loop.stop();
    this.#connection?.close();
    this.#connection = undefined;
  }

  #connect(): void {
    this.#assembler = new FrameAssembler();
    this.#outgoing = [];
    this.#deliveries.restart();
    try {
      this.#readConfiguration();
      if (this.#isClosed) return;
      const self = formatKey({ nodeid: Number(this.#configuration.self.id), pid: process.pid });
      this.#loop.post({ kind: 'connected', self });
      this.#connection = new CorosyncConnection({
        message: (sender, bytes) => {
          const from = formatKey(sender);
          if (from === self) this.#deliveries.noteDelivery();
          const frame = this.#assembler.add(from, bytes);
          if (frame !== undefined) this.#loop.post({ kind: 'frame', from, frame });
        },
        processes: ({ present, joined, ringChanged }) => {
          const keys = present.map(formatKey);
          this.#assembler.keepOnly(keys);
          this.#loop.post({ kind: 'processes', present: keys, joined: joined.map(formatKey), ringChanged });
        },
        ring: (ring, nodeIds) =>
          this.#loop.post({ kind: 'ring', ring, members: nodeIds.map(id => this.#findNode(id)) }),
        quorum: report => this.#loop.post({ kind: 'quorum', ...report }),
        link: state => this.#links.update(state),
        reconfigured: () => this.#handleReconfiguration(),
        shutdown: ({ isForced }) => this.#logShutdown(isForced),
        notTracked: reason =>
          this.#options.log.write(
            'info',
            `cluster layer: Corosync can be stopped without a warning: ${reason}`,
          ),
        lost: reason => this.#handleLoss(reason),
      });
      this.#options.log.write('notice', 'cluster layer: connected to Corosync');
      this.#restartAt = undefined;
      // A reload may have happened since the reading above.
      this.#handleReconfiguration();
      this.#flush();
    } catch (error) {
      this.#handleLoss(describeError(error));
    }
  }

  #logShutdown(isForced: boolean): void {
    const { log } = this.#options;
    if (isForced) {
      const seconds = Math.floor(computeRestartTime(milliseconds(this.#configuration.detectionTime)) / 1000);
      log.write(
        'warning',
        `cluster layer: Corosync is stopped while Pacemaker runs: without Corosync for ${seconds} s, this node is fenced`,
      );
      return;
    }
    log.write(
      'err',
      'cluster layer: refused to stop Corosync: Pacemaker runs on this node. Stop it first: systemctl stop pacemaker',
    );
  }

  #handleLoss(reason: string): void {
    if (this.#isClosed) return;
    if (this.#restartAt === undefined)
      this.#options.log.write('err', `cluster layer: no connection to Corosync: ${reason}`);
    this.#restartCorosyncIfDue();
    this.#links.pause();
    this.#connection?.close();
    this.#connection = undefined;
    clearTimeout(this.#resendTimer);
    this.#resendTimer = undefined;
    this.#loop.post({ kind: 'disconnected' });
    this.#reconnectTimer = setTimeout(() => this.#connect(), RECONNECT_INTERVAL_MS);
  }

  /** The other nodes get the time to fence this one first. If none can, as for the survivor of two, only a restart helps. */
  #restartCorosyncIfDue(): void {
    const time = performance.now();
    if (this.#restartAt !== undefined && time < this.#restartAt) return;
    if (this.#restartAt !== undefined) this.#options.requestCorosync();
    this.#restartAt = time + 2 * computeRestartTime(milliseconds(this.#configuration.detectionTime));
  }

  /** The daemons keep the id and the name with which they have started. */
  #readConfiguration(): void {
    const { configuration: initial, handlers, log } = this.#options;
    const previous = this.#configuration.self;
    this.#configuration = readCorosyncConfiguration();
    this.#deviceVote.update(this.#configuration);
    handlers.quorumRules(formatQuorumRules(this.#configuration.quorumRules));
    const { id, name } = this.#configuration.self;
    if (id !== initial.self.id)
      handlers.replaced(`the id of this node has changed from ${initial.self.id} to ${id}`);
    else if (name !== previous.name && name !== initial.self.name) {
      log.write(
        'warning',
        `cluster layer: this node keeps the name ${initial.self.name} until Pacemaker restarts; then it is ${name}`,
      );
    }
  }

  /** Reads the configuration once for all keys of a reload. */
  #handleReconfiguration(): void {
    if (this.#isReadingDue) return;
    this.#isReadingDue = true;
    setImmediate(() => {
      this.#isReadingDue = false;
      if (this.#connection === undefined) return;
      const { log } = this.#options;
      const previousNodes = this.#configuration.nodes;
      try {
        this.#readConfiguration();
      } catch (error) {
        const reason = describeError(error);
        log.write('warning', `cluster layer: keeping the previous node list: ${reason}`);
      }
      this.#trackLinks();
      const { nodes } = this.#configuration;
      if (isDeepStrictEqual(nodes, previousNodes)) return;
      log.write(
        'notice',
        `cluster layer: the node list has changed: ${nodes.map(({ name }) => name).join(' ')}`,
      );
      this.#loop.post({ kind: 'reconfigured' });
    });
  }

  /** The membership does not depend on it, so a failure keeps the connection. */
  #trackLinks(): void {
    try {
      const nodeIds = this.#configuration.nodes.map(({ id }) => id);
      this.#links.replace(this.#connection?.trackLinks(nodeIds) ?? []);
    } catch (error) {
      this.#options.log.write('warning', `cluster layer: the links are not watched: ${describeError(error)}`);
      this.#links.replace([]);
    }
  }

  #listNodes(): CorosyncConfiguration['nodes'] {
    const { nodes } = this.#configuration;
    return nodes.every(isNamed) ? nodes : fillNames(nodes, this.#options.handlers.listKnownNames());
  }

  #findNode(number: number): Node {
    const id = nodeId(String(number));
    const { self } = this.#options.configuration;
    if (id === self.id) return self;
    return { id, name: this.#listNodes().find(node => node.id === id)?.name ?? createPlaceholder(id) };
  }

  /** Sends all frames of one turn of the event loop together: Corosync has real-time priority, and would interrupt for each. */
  #transmit(frame: ProcessFrame<string>): void {
    if (this.#outgoing.length === 0) setImmediate(() => this.#flush());
    this.#outgoing.push(...encodeFrame(frame));
    this.#deliveries.noteSending(performance.now(), this.#configuration);
  }

  /** Sends the frames that Corosync accepts now, and tries the rest again soon. */
  #flush(): void {
    if (this.#resendTimer !== undefined || this.#connection === undefined) return;
    let sent = 0;
    try {
      for (const bytes of this.#outgoing) {
        if (!this.#connection.multicast(bytes)) break;
        sent += 1;
      }
    } catch (error) {
      this.#handleLoss(describeError(error));
      return;
    }
    this.#outgoing.splice(0, sent);
    if (this.#outgoing.length === 0) return;
    this.#resendTimer = setTimeout(() => {
      this.#resendTimer = undefined;
      this.#flush();
    }, RESEND_INTERVAL_MS);
  }
}
