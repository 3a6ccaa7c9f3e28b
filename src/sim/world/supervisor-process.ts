import { assert } from '../../core/base/assert.ts';
import { durationBetween, milliseconds } from '../../core/base/time.ts';
import type { Problem } from '../../core/cib/call.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import type {
  HostProperties,
  SupervisorEffect,
  SupervisorEnv,
  SupervisorEvent,
} from '../../core/daemons/contract.ts';
import type { EventOf } from '../../core/daemons/daemon-messages.ts';
import { formatIncarnation } from '../../core/daemons/incarnations.ts';
import * as supervisor from '../../core/daemons/supervisor/supervisor.ts';
import type { ClientReply, ClientRequest } from '../../core/messages/client.ts';
import { attribute, type XmlElement } from '../../core/xml/element.ts';
import { ClusterLayer } from '../corosync/cluster-layer.ts';
import { describeSupervisorEffect, describeSupervisorEvent } from './describe.ts';
import type { DiskContents } from './disk.ts';
import type { ExecutorProcess } from './executor-process.ts';
import type { SimNode } from './node.ts';
import { Process } from './process.ts';
import { WATCHDOG_TIMEOUT } from './watchdog.ts';

type ReplyCallback = (reply: ClientReply | 'lost') => void;
type Of<Kind extends SupervisorEffect['kind']> = Extract<SupervisorEffect, { readonly kind: Kind }>;

const EVENT_WRITE_DELAY = 1000;
export const PROCESSORS = 2;
const LOAD_PERIOD = 7 * 60_000;

/** The load rises and falls, at other times on each node, so that limits of all levels occur. */
const createHost = ({ index, world, boots }: SimNode, pid: number): HostProperties => ({
  incarnation: formatIncarnation(String(boots), pid),
  clusterInfrastructure: 'corosync',
  watchdogTimeout: world.settings.watchdogs ? WATCHDOG_TIMEOUT : undefined,
  processors: PROCESSORS,
  zoneOffset: 0,
  measureLoad: () => {
    const phase = ((world.now + (index * LOAD_PERIOD) / 3) % LOAD_PERIOD) / LOAD_PERIOD;
    return { loadAverage: 2 * PROCESSORS * phase, daemonLoad: 0 };
  },
});

/** A process `pacemakerd` of a simulated node, with its clients. */
export class SupervisorProcess {
  readonly process: Process<supervisor.State, SupervisorEvent, SupervisorEffect, SupervisorEnv>;
  readonly layer: ClusterLayer;
  readonly #node: SimNode;
  readonly #pendingRequests = new Map<string, ReplyCallback>();
  #executor: ExecutorProcess | undefined;
  #lastClient = 0;
  #isStarted = false;
  #lastSendTime = 0;
  #membership: EventOf<'membership'> | undefined;

  constructor(node: SimNode) {
    this.#node = node;
    const random = node.random.fork();
    const clock = node.clockFromNow();
    const pid = node.createPid();
    const host = createHost(node, pid);
    this.process = new Process<supervisor.State, SupervisorEvent, SupervisorEffect, SupervisorEnv>(
      supervisor,
      {
        env: () => ({
          now: clock(),
          node: node.member,
          random,
          host: { ...host, clockOffset: durationBetween(clock(), node.clock()) },
          validate: findIncompleteObjects,
        }),
        tick: { kind: 'tick' },
        perform: effect => {
          for (const supervisorEffect of node.world.bug?.supervisorEffect?.(effect, node) ?? [effect])
            this.#perform(supervisorEffect);
        },
        schedule: (delay, run) => node.schedule(delay, run),
        note: line => node.note(line),
        describeEvent: describeSupervisorEvent,
        describeEffect: describeSupervisorEffect,
        fail: message => node.world.fail('assertion', `pacemakerd on ${node.member.name}: ${message}`),
      },
    );
    const { world } = node;
    this.layer = new ClusterLayer({
      ...{ network: world.network, index: node.index, node: node.member },
      ...{
        pid,
        boot: String(node.boots),
        protocol: node.protocol,
        random: random.fork(),
        clock,
      },
      schedule: (delay, run) => node.schedule(delay, run),
      membership: membership =>
        this.handle({
          kind: 'membership',
          ...membership,
          detectionTime: milliseconds(world.network.times.detectionTime),
        }),
      ringChange: isPending => this.handle({ kind: 'ring-change', isPending }),
      message: (from, message) =>
        this.handle({ kind: 'message', from, message: world.toReceivedMessage(message) }),
      note: line => node.note(line),
      fail: message => world.fail('assertion', `pacemakerd on ${node.member.name}: ${message}`),
    });
  }

  get isStarted(): boolean {
    return this.#isStarted;
  }
  get membership(): EventOf<'membership'> | undefined {
    return this.#membership;
  }
  get executor(): ExecutorProcess | undefined {
    return this.#executor;
  }

  start(contents: DiskContents): void {
    this.#isStarted = true;
    this.handle({
      kind: 'started',
      ...contents,
      attributes: this.#node.attributes,
      events: this.#node.events,
      status: [...this.#node.status.values()],
    });
    this.layer.connect();
  }

  handle(event: SupervisorEvent): void {
    for (const supervisorEvent of this.#node.world.bug?.supervisorEvent?.(event, this.#node) ?? [event]) {
      if (supervisorEvent.kind === 'membership') {
        this.#membership = supervisorEvent;
        this.#node.world.notifyCheckers(checker =>
          checker.membershipReported(supervisorEvent, this.#node.member.name),
        );
        if (this.#node.lastingFault === 'crash-loop') this.schedule(1, () => this.#node.endSupervisor(false));
      }
      this.process.handle(supervisorEvent);
    }
  }

  executorConnected(executor: ExecutorProcess): void {
    this.#executor = executor;
    this.handle({ kind: 'executor-connected' });
  }

  executorLost(): void {
    if (this.#executor === undefined) return;
    this.#executor = undefined;
    this.handle({ kind: 'executor-disconnected' });
  }

  /** The process hangs: it is alive but does nothing. */
  suspend(): void {
    this.#node.reportInterruption();
    this.process.suspend();
    this.layer.suspend();
  }

  resume(): void {
    this.layer.resume();
    this.process.resume();
  }

  end(): void {
    this.process.end();
    this.layer.end();
    for (const answer of this.#pendingRequests.values()) answer('lost');
    this.#pendingRequests.clear();
  }

  /** Connects a client, which sends one request and disconnects after the reply. */
  request(body: ClientRequest, name: string, answer: ReplyCallback, user = 'root'): void {
    this.#lastClient += 1;
    const client = this.#lastClient;
    const settled: ReplyCallback = reply => {
      if (!this.#pendingRequests.delete(`${client}.1`)) return;
      answer(reply);
      if (reply === 'lost') return;
      this.#node.world.notifyCheckers(watcher => watcher.clientReplied(this.#node.index, body, reply));
      this.#node.schedule(1, () => this.handle({ kind: 'client-disconnected', client }));
    };
    this.#pendingRequests.set(`${client}.1`, settled);
    this.handle({
      kind: 'client-connected',
      client,
      identity: { user, groups: ['haclient'], name },
    });
    this.#node.world.notifyCheckers(checker => checker.clientRequested(body));
    this.handle({ kind: 'client-request', client, request: 1, body });
  }

  #perform(effect: SupervisorEffect): void {
    const perform = PERFORMERS[effect.kind] as (
      process: this,
      node: SimNode,
      effect: SupervisorEffect,
    ) => void;
    perform(this, this.#node, effect);
  }

  sendToExecutor(effect: Of<'send-to-executor'>): void {
    const executor = this.#executor;
    if (executor === undefined) return;
    const node = this.#node;
    node.world.notifyCheckers(watcher => watcher.executorRequested(node.index, effect.request));
    // Requests arrive in order, because they use one connection.
    this.#lastSendTime = Math.max(node.world.now + node.random.within(0, 3), this.#lastSendTime);
    node.schedule(this.#lastSendTime - node.world.now, () => {
      if (this.#executor === executor && node.executor === executor) {
        executor.handle({ kind: 'request', request: effect.request });
      }
    });
  }

  answer({ client, request, reply }: Of<'reply'>): void {
    this.#pendingRequests.get(`${client}.${request}`)?.(reply);
  }

  /** Schedules a function, which is dropped if this process has ended. */
  schedule(delay: number, run: () => void): void {
    this.#node.schedule(delay, () => {
      if (this.process.isAlive) run();
    });
  }
}

/** The only possible schema violation here: modifying a deleted resource or node creates it again without its content. */
function findIncompleteObjects(cib: XmlElement): readonly Problem[] {
  return (['resources', 'nodes'] as const)
    .flatMap(section => sectionOf(cib, section)?.children ?? [])
    .filter(object => !isComplete(object))
    .map(object => ({ message: `${attribute(object, 'id')} is incomplete` }));
}

function isComplete(resource: XmlElement): boolean {
  if (resource.name === 'node') return attribute(resource, 'uname') !== undefined;
  if (resource.name === 'primitive') return attribute(resource, 'type') !== undefined;
  if (resource.name === 'bundle') return resource.children.some(({ name }) => name === 'podman');
  const members = resource.children.filter(({ name }) => name === 'primitive' || name === 'group');
  return members.length > 0 && members.every(isComplete);
}

type Performers = {
  readonly [Kind in SupervisorEffect['kind']]: (
    process: SupervisorProcess,
    node: SimNode,
    effect: Of<Kind>,
  ) => void;
};

const PERFORMERS: Performers = {
  multicast: ({ layer }, { world, member }, { message }) => {
    world.notifyCheckers(checker => checker.messageSent(member.name, message));
    layer.multicast(message);
  },
  send: ({ layer }, { world, member }, { to, message }) => {
    world.notifyCheckers(checker => checker.messageSentTo(member.name, message));
    layer.send(to, message);
  },
  'send-to-executor': (process, _node, effect) => process.sendToExecutor(effect),
  'kill-executor': (_process, node) => node.endExecutor(),
  reply: (process, _node, effect) => process.answer(effect),
  notify: () => {},
  'store-cib': (process, node, { effect, cib, lineage }) => {
    node.disk.startWrite(effect, { cib, lineage });
    const { now, settings } = node.world;
    const end = node.disk.endOfWrite(now + node.random.within(1, settings.diskDelay));
    process.schedule(end - now, () => {
      const outcome = node.disk.finishWrite(effect);
      if (outcome === 'durable') process.handle({ kind: 'cib-stored', effect });
      else if (outcome !== 'interrupted') process.handle({ kind: 'cib-not-stored', effect, reason: outcome });
    });
  },
  'save-attributes': (_process, node, { attributes }) => {
    node.attributes = attributes;
  },
  'save-status': (_process, node, { name, content }) => {
    if (content === undefined) node.status.delete(name);
    else node.status.set(name, content);
  },
  'save-events': (process, node, { all }) =>
    process.schedule(EVENT_WRITE_DELAY, () => {
      node.events = all;
    }),
  'compute-transition': (process, node, { effect, cib, now, transition }) => {
    node.world.notifyCheckers(watcher => watcher.transitionRequested(node.member.name, node.index));
    const { membership } = process;
    process.schedule(node.random.within(5, 80), () => {
      const result = node.world.schedule({ cib, now, transition });
      const plan = membership && { dc: node.member.name, cib, membership, graph: result.graph };
      if (plan !== undefined) node.world.notifyCheckers(checker => checker.transitionComputed(plan));
      process.handle({ kind: 'transition-computed', effect, result });
    });
  },
  'compute-device-placement': (process, node, { effect, cib, now }) => {
    process.schedule(node.random.within(2, 40), () => {
      const placement = node.world.placeDevices({ cib, now, node: node.member.name });
      process.handle({ kind: 'device-placement-computed', effect, placement });
    });
  },
  log: (_process, node, effect) =>
    node.world.notifyCheckers(checker => checker.logged(node.member.name, effect)),
  exit: (process, node, { outcome }) => {
    assert(node.supervisor === process, 'an ended process cannot exit');
    node.events = process.process.state.recorder.record.events;
    if (outcome === 'stopped') process.layer.leave();
    if (outcome === 'fatal') node.endSupervisorForGood();
    else node.endSupervisor(outcome === 'stopped');
  },
  panic: (_process, node) => node.reset(),
};
