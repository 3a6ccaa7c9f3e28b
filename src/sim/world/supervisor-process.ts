import { assert } from '../../core/base/assert.ts';
import { durationBetween } from '../../core/base/time.ts';
import type { Problem } from '../../core/cib/call.ts';
import { formatIncarnation } from '../../core/cib/incarnations.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import type {
  ComputedTransition,
  DevicePlacement,
  HostProperties,
  SupervisorEffect,
  SupervisorEvent,
} from '../../core/daemons/contract.ts';
import type { EventOf } from '../../core/daemons/daemon-messages.ts';
import type { ClientReply, ClientRequest } from '../../core/messages/client.ts';
import { attribute, type XmlElement } from '../../core/xml/element.ts';
import type { ClusterLayer } from '../corosync/cluster-layer.ts';
import { describeSupervisorEffect, describeSupervisorEvent } from './describe.ts';
import type { DiskContents } from './disk.ts';
import type { SimNode } from './node.ts';
import { type Of, Pacemakerd, type Work } from './pacemakerd.ts';
import { WATCHDOG_TIMEOUT } from './watchdog.ts';

type ReplyCallback = (reply: ClientReply | 'lost') => void;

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

/** `pacemakerd` on a node of the `World`, with random delays, clients and checkers. */
export class SupervisorProcess extends Pacemakerd {
  readonly layer: ClusterLayer;
  readonly #node: SimNode;
  readonly #pendingRequests = new Map<string, ReplyCallback>();
  #lastClient = 0;
  #isStarted = false;
  #lastSendTime = 0;
  #membership: EventOf<'membership'> | undefined;

  constructor(node: SimNode) {
    const random = node.random.fork();
    const clock = node.clockFromNow();
    const pid = node.createPid();
    const host = createHost(node, pid);
    const { world, index, protocol } = node;
    const note = (line: string) => node.note(line);
    const fail = (message: string) =>
      world.fail('assertion', `pacemakerd on ${node.member.name}: ${message}`);
    const env = () => ({
      now: clock(),
      node: node.member,
      random,
      host: { ...host, clockOffset: durationBetween(clock(), node.clock()) },
      validate: findIncompleteObjects,
    });
    super(node, env, {
      note,
      fail,
      describeEvent: describeSupervisorEvent,
      describeEffect: describeSupervisorEffect,
    });
    this.#node = node;
    const boot = String(node.boots);
    this.layer = this.createLayer(
      { network: world.network, index, pid, boot, protocol, random: random.fork(), clock, note, fail },
      (message, from) => world.toReceivedMessage(message, from),
    );
  }

  get isStarted(): boolean {
    return this.#isStarted;
  }
  get membership(): EventOf<'membership'> | undefined {
    return this.#membership;
  }

  override start(contents: DiskContents): void {
    this.#isStarted = true;
    super.start(contents);
  }

  override handle(event: SupervisorEvent): void {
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

  override end(): void {
    super.end();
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

  protected override perform(original: SupervisorEffect): void {
    const { world } = this.#node;
    for (const effect of world.bug?.supervisorEffect?.(original, this.#node) ?? [original]) {
      this.#notifyCheckers(effect);
      super.perform(effect);
    }
  }

  #notifyCheckers(effect: SupervisorEffect): void {
    const { world, member, index } = this.#node;
    if (effect.kind === 'multicast')
      world.notifyCheckers(checker => checker.messageSent(member.name, effect.message));
    else if (effect.kind === 'send')
      world.notifyCheckers(checker => checker.messageSentTo(member.name, effect.message));
    else if (effect.kind === 'log') world.notifyCheckers(checker => checker.logged(member.name, effect));
    else if (effect.kind === 'send-to-executor' && this.executor !== undefined)
      world.notifyCheckers(checker => checker.executorRequested(index, effect.request));
  }

  protected override findDelay(work: Work): number {
    const { world, random, disk } = this.#node;
    switch (work) {
      case 'send-to-executor':
        this.#lastSendTime = Math.max(world.now + random.within(0, 3), this.#lastSendTime);
        return this.#lastSendTime - world.now;
      case 'store-cib':
        return disk.endOfWrite(world.now + random.within(1, world.settings.diskDelay)) - world.now;
      case 'save-events':
        return EVENT_WRITE_DELAY;
      case 'compute-transition':
        return random.within(5, 80);
      case 'compute-device-placement':
        return random.within(2, 40);
    }
  }

  answer(effect: Of<'reply' | 'notify'>): void {
    if (effect.kind === 'reply')
      this.#pendingRequests.get(`${effect.client}.${effect.request}`)?.(effect.reply);
  }

  protected startScheduler({ cib, now, transition }: Of<'compute-transition'>): () => ComputedTransition {
    const { world, member, index } = this.#node;
    world.notifyCheckers(checker => checker.transitionRequested(member.name, index));
    const { membership } = this;
    return () => {
      const result = world.schedule({ cib, now, transition });
      const plan = membership && { dc: member.name, cib, now, membership, graph: result.graph };
      if (plan !== undefined) world.notifyCheckers(checker => checker.transitionComputed(plan));
      return result;
    };
  }

  protected override placeDevices({ cib, now }: Of<'compute-device-placement'>): DevicePlacement {
    return this.#node.world.placeDevices({ cib, now, node: this.#node.member.name });
  }

  protected killExecutor(): void {
    this.#node.endExecutor();
  }

  protected exit(effect: Of<'exit' | 'panic'>): void {
    const node = this.#node;
    assert(node.supervisor === this, 'an ended process cannot exit');
    if (effect.kind === 'panic') node.reset();
    else if (effect.outcome === 'fatal') node.endSupervisorForGood();
    else node.endSupervisor(effect.outcome === 'stopped');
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
