/**
 * A cluster in one process for tests: a supervisor and an executor on each node, totally ordered messages, simulated
 * agents, a scheduler given by the test, and a clock that only `run` advances.
 */
import { Random } from '../core/base/random.ts';
import { addDuration, type Instant, instant, milliseconds } from '../core/base/time.ts';
import type {
  ExecutorEffect,
  ExecutorEvent,
  HostProperties,
  Member,
  SupervisorEnv,
  SupervisorEvent,
} from '../core/daemons/contract.ts';
import * as executor from '../core/daemons/executor/executor.ts';
import * as supervisor from '../core/daemons/supervisor/supervisor.ts';
import type { AttributeState } from '../core/messages/attributes.ts';
import type { ClientReply, ClientRequest } from '../core/messages/client.ts';
import type { ExecutorAction } from '../core/messages/executor.ts';
import type { PeerMessage } from '../core/messages/peer.ts';
import { type NodeName, nodeId, nodeName } from '../core/model/names.ts';
import { placeDevices } from '../core/scheduler/device-placement.ts';
import type { TransitionGraph } from '../core/transition/graph.ts';
import type { XmlElement } from '../core/xml/element.ts';
import { TEST_HOST } from './host-properties.ts';

type Scheduler = (cib: XmlElement, transition: number, now: Instant) => TransitionGraph;

interface Node {
  readonly name: NodeName;
  readonly id: ReturnType<typeof nodeId>;
  supervisor: supervisor.State | undefined;
  executor: executor.State | undefined;
  /** Resources that may be active: saved by the executor, read by the next one, lost when the node is killed. */
  readonly activeResources: Map<string, ExecutorAction>;
  /** Saved by `pacemakerd`, read by the next one, lost when the node is killed. */
  attributes: readonly AttributeState[];
  readonly status: Map<string, XmlElement>;
  boots: number;
  processes: number;
  readonly random: Random;
  /** `RESOURCE ACTION` of each agent run. */
  readonly agentRuns: string[];
  /** Environment of each run of an alert agent. */
  readonly alerts: Readonly<Record<string, string>>[];
}

interface Envelope {
  readonly from: NodeName;
  readonly to: NodeName | undefined;
  readonly message: PeerMessage;
}

const CLIENT = 1;
/** Simulated time between two steps while events are pending. */
const STEP = milliseconds(1);

export class SmallCluster {
  readonly nodes: Node[];
  readonly log: string[] = [];
  readonly replies: ClientReply[] = [];
  /** The number of the request of each reply. */
  readonly answeredRequests: number[] = [];
  now: Instant = instant(1_700_000_000_000);
  /** Exit status of an agent run; `undefined` if the run never ends. */
  agent: (node: string, resource: string, action: string) => number | undefined = () => 0;
  /** Output of the action `meta-data`. */
  metadata = '';
  loadAverage = 0;
  validate: SupervisorEnv['validate'] = () => [];
  /** Returns a message as its receivers get it. */
  transmit = (message: PeerMessage): PeerMessage => message;
  /** Called instead of each step of a supervisor. */
  observe = (_event: SupervisorEvent, step: () => void): void => step();
  /** Nodes that cannot store the CIB. */
  readonly fullDisks = new Set<string>();
  /** Nodes whose executor does nothing. */
  readonly hangingExecutors = new Set<string>();
  /** Further nodes of the node list, which never start. */
  readonly unseenNodes: Member[] = [];
  /** Settings of all hosts. */
  host: Partial<HostProperties> = {};
  readonly #scheduler: Scheduler;
  readonly #messages: Envelope[] = [];
  readonly #callbacks: (() => void)[] = [];

  constructor(names: readonly string[], cib: XmlElement | undefined, scheduler: Scheduler) {
    this.#scheduler = scheduler;
    this.nodes = names.map((name, index) => ({
      name: nodeName(name),
      id: nodeId(String(index + 1)),
      supervisor: undefined,
      executor: executor.initial,
      activeResources: new Map(),
      attributes: [],
      status: new Map(),
      boots: 0,
      processes: 0,
      random: new Random(index),
      agentRuns: [],
      alerts: [],
    }));
    for (const { name } of this.nodes) this.startSupervisor(name, cib);
  }

  node(name: string): Node {
    const result = this.nodes.find(node => node.name === name);
    if (result === undefined) throw new Error(`no node named ${name}`);
    return result;
  }

  startSupervisor(name: string, cib?: XmlElement): void {
    const node = this.node(name);
    node.supervisor = supervisor.initial;
    node.processes += 1;
    const { attributes } = node;
    const status = [...node.status.values()];
    this.stepSupervisor(node, { kind: 'started', ...(cib && { cib }), problems: [], attributes, status });
    this.setClientUser(name, 'root');
    this.updateMembership();
    if (node.executor === undefined) return;
    this.stepSupervisor(node, { kind: 'executor-connected' });
    this.stepExecutor(node, { kind: 'connected' });
  }

  /** The user that sends the next requests to the node. */
  setClientUser(name: string, user: string, groups: readonly string[] = []): void {
    const identity = { user, groups, name: 'test' };
    this.stepSupervisor(this.node(name), { kind: 'client-connected', client: CLIENT, identity });
  }

  /** Kills `pacemakerd`; the executor keeps running. */
  killSupervisor(name: string): void {
    const node = this.node(name);
    node.supervisor = undefined;
    if (node.executor !== undefined) this.stepExecutor(node, { kind: 'disconnected' });
    this.updateMembership();
  }

  killExecutor(name: string): void {
    const node = this.node(name);
    node.executor = undefined;
    if (node.supervisor !== undefined) this.stepSupervisor(node, { kind: 'executor-disconnected' });
  }

  startExecutor(name: string): void {
    const node = this.node(name);
    node.executor = executor.initial;
    this.stepExecutor(node, { kind: 'started', activeResources: [...node.activeResources.values()] });
    if (node.supervisor === undefined) return;
    this.stepSupervisor(node, { kind: 'executor-connected' });
    this.stepExecutor(node, { kind: 'connected' });
  }

  killNode(name: string): void {
    const node = this.node(name);
    node.supervisor = undefined;
    node.executor = undefined;
    node.activeResources.clear();
    node.attributes = [];
    node.status.clear();
    node.boots += 1;
    this.updateMembership();
  }

  startNode(name: string): void {
    this.node(name).executor = executor.initial;
    this.startSupervisor(name);
  }

  request(name: string, body: ClientRequest, request = 1): void {
    this.stepSupervisor(this.node(name), { kind: 'client-request', client: CLIENT, request, body });
  }

  updateMembership(): void {
    const up = this.nodes.filter(node => node.supervisor !== undefined || node.executor !== undefined);
    const event: SupervisorEvent = {
      kind: 'membership',
      members: up.map(({ name, id }) => ({ name, id })),
      peers: this.nodes.filter(node => node.supervisor !== undefined).map(({ name }) => name),
      quorate: up.length * 2 > this.nodes.length,
      configuredNodes: [...this.nodes, ...this.unseenNodes].map(({ id, name }) => ({ id, name, votes: 1 })),
    };
    for (const node of this.nodes) if (node.supervisor !== undefined) this.stepSupervisor(node, event);
  }

  stepSupervisor(node: Node, event: SupervisorEvent): void {
    if (node.supervisor === undefined) return;
    const measureLoad = () => ({ loadAverage: this.loadAverage, daemonLoad: 0 });
    const host = { ...TEST_HOST, ...this.host, measureLoad, incarnation: `${node.boots}/${node.processes}` };
    const env = { now: this.now, node, random: node.random, host, validate: this.validate };
    const before = node.supervisor;
    this.observe(event, () => {
      const [state, effects] = supervisor.step(before, event, env);
      node.supervisor = state;
      for (const effect of effects) this.#perform(node, effect);
    });
  }

  #perform(node: Node, effect: supervisor.Effect): void {
    switch (effect.kind) {
      case 'multicast':
        this.#messages.push({ from: node.name, to: undefined, message: this.transmit(effect.message) });
        return;
      case 'send':
        this.#messages.push({ from: node.name, to: effect.to, message: this.transmit(effect.message) });
        return;
      case 'send-to-executor':
        this.#callbacks.push(() => this.stepExecutor(node, { kind: 'request', request: effect.request }));
        return;
      case 'reply':
        this.replies.push(effect.reply);
        this.answeredRequests.push(effect.request);
        return;
      case 'store-cib':
        this.#callbacks.push(() => {
          const event = this.fullDisks.has(node.name)
            ? ({ kind: 'cib-not-stored', effect: effect.effect, reason: 'disk full' } as const)
            : ({ kind: 'cib-stored', effect: effect.effect } as const);
          this.stepSupervisor(node, event);
        });
        return;
      case 'save-attributes':
        node.attributes = effect.attributes;
        return;
      case 'save-status':
        if (effect.content === undefined) node.status.delete(effect.name);
        else node.status.set(effect.name, effect.content);
        return;
      case 'compute-transition': {
        const graph = this.#scheduler(effect.cib, effect.transition, effect.now);
        const result = { graph, problems: [] };
        this.#callbacks.push(() =>
          this.stepSupervisor(node, { kind: 'transition-computed', effect: effect.effect, result }),
        );
        return;
      }
      case 'kill-executor':
        this.#callbacks.push(() => this.killExecutor(node.name));
        return;
      case 'log':
        this.log.push(`${node.name} ${effect.level}: ${effect.text}`);
        return;
      case 'exit':
      case 'panic':
        this.log.push(`${node.name} ${effect.kind}: ${effect.reason}`);
        this.#callbacks.push(() => this.killNode(node.name));
        return;
      case 'compute-device-placement': {
        const placement = placeDevices({ cib: effect.cib, now: effect.now, node: node.name });
        this.#callbacks.push(() =>
          this.stepSupervisor(node, {
            kind: 'device-placement-computed',
            effect: effect.effect,
            placement,
          }),
        );
        return;
      }
      case 'notify':
        return;
    }
  }

  stepExecutor(node: Node, event: ExecutorEvent): void {
    if (node.executor === undefined || this.hangingExecutors.has(node.name)) return;
    const [state, effects] = executor.step(node.executor, event, { now: this.now });
    node.executor = state;
    for (const effect of effects) this.#performExecutor(node, effect);
  }

  #performExecutor(node: Node, effect: ExecutorEffect): void {
    if (effect.kind === 'reply') {
      this.#callbacks.push(() => this.stepSupervisor(node, { kind: 'executor-reply', reply: effect.reply }));
    } else if (effect.kind === 'spawn') {
      node.agentRuns.push(`${effect.resource} ${effect.action}`);
      const status = this.agent(node.name, effect.resource, effect.action);
      if (status === undefined) return;
      const stdout = effect.action === 'meta-data' ? this.metadata : '';
      const exited = { kind: 'exited', effect: effect.effect, status, stdout, stderr: '' } as const;
      this.#callbacks.push(() => this.stepExecutor(node, exited));
    } else if (effect.kind === 'spawn-alert') {
      node.alerts.push(effect.environment);
      const exited = { kind: 'exited', effect: effect.effect, status: 0, stdout: '', stderr: '' } as const;
      this.#callbacks.push(() => this.stepExecutor(node, exited));
    } else if (effect.kind === 'save-active-resource') {
      if (effect.action === undefined) node.activeResources.delete(effect.resource);
      else node.activeResources.set(effect.resource, effect.action);
    }
  }

  /** Advances the clock by `duration` and handles all events and deadlines of that time. */
  run(duration: number): void {
    const end = addDuration(this.now, milliseconds(duration));
    for (let count = 0; this.now < end; count += 1) {
      if (count > 200_000) throw new Error('the cluster did not become idle within 200,000 steps');
      this.now = addDuration(this.now, this.#isIdle() ? this.#timeToDeadline(end) : STEP);
      for (const callback of this.#callbacks.splice(0)) callback();
      const envelope = this.#messages.shift();
      if (envelope !== undefined) this.#deliver(envelope);
      for (const node of this.nodes) {
        if (node.supervisor !== undefined && isDue(supervisor.deadline(node.supervisor), this.now)) {
          this.stepSupervisor(node, { kind: 'tick' });
        }
        if (
          node.executor !== undefined &&
          !this.hangingExecutors.has(node.name) &&
          isDue(executor.deadline(node.executor), this.now)
        ) {
          this.stepExecutor(node, { kind: 'tick' });
        }
      }
    }
  }

  #isIdle(): boolean {
    return this.#callbacks.length === 0 && this.#messages.length === 0;
  }

  /** Time until the next deadline of any daemon. */
  #timeToDeadline(end: Instant): ReturnType<typeof milliseconds> {
    let next: number = end;
    for (const node of this.nodes) {
      next = Math.min(
        next,
        (node.supervisor && supervisor.deadline(node.supervisor)) ?? end,
        (node.executor && executor.deadline(node.executor)) ?? end,
      );
    }
    return milliseconds(Math.max(1, next - this.now));
  }

  #deliver({ from, to, message }: Envelope): void {
    for (const node of this.nodes) {
      if (to === undefined || to === node.name) this.stepSupervisor(node, { kind: 'message', from, message });
    }
  }
}

const isDue = (deadline: Instant | undefined, now: Instant): boolean =>
  deadline !== undefined && deadline <= now;
