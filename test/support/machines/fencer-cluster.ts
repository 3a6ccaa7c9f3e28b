import assert from 'node:assert/strict';
import { Random } from '../../../src/core/base/random.ts';
import { type Instant, instant, milliseconds } from '../../../src/core/base/time.ts';
import type { DevicePlacement } from '../../../src/core/daemons/contract.ts';
import type { FencingEnded } from '../../../src/core/daemons/daemon-messages.ts';
import * as fencer from '../../../src/core/daemons/fencer/fencer.ts';
import type { ClientReply, FencerRequest, FencingAction } from '../../../src/core/messages/client.ts';
import type { ExecutorAction } from '../../../src/core/messages/executor.ts';
import type { FencerMessage } from '../../../src/core/messages/fencer.ts';
import { decodeFencerMessage, encodeFencerMessage } from '../../../src/core/messages/fencer-codec.ts';
import { RETRY_PAUSE } from '../../../src/core/model/fence-parameters.ts';
import { type NodeName, nodeId, nodeName } from '../../../src/core/model/names.ts';
import { EXECUTION, type ExecutionStatus } from '../../../src/core/model/operation-status.ts';
import type { XmlElement } from '../../../src/core/xml/element.ts';
import { formatXml } from '../../../src/core/xml/format.ts';
import { parseXml } from '../../../src/core/xml/parse.ts';
import { TEST_HOST } from './host-properties.ts';

const METADATA =
  '<resource-agent name="fence_x"><parameters><parameter name="plug"/></parameters><actions><action name="on"/>' +
  '<action name="off"/><action name="reboot"/><action name="list"/></actions></resource-agent>';

/** Other agents have `METADATA`. */
const METADATA_BY_AGENT: Readonly<Record<string, string>> = {
  fence_disk: METADATA.replace('name="on"', 'name="on" automatic="1" on_target="1"'),
  fence_automatic: METADATA.replace('name="on"', 'name="on" automatic="1"'),
  fence_on_target: METADATA.replace('name="on"', 'name="on" on_target="1"'),
  fence_off_on_target: METADATA.replace('name="off"', 'name="off" on_target="1"'),
  fence_no_on: METADATA.replace('<action name="on"/>', ''),
  fence_no_reboot: METADATA.replace('<action name="reboot"/>', ''),
  fence_status: METADATA.replace('</actions>', '<action name="status"/></actions>'),
  fence_no_metadata: '',
};

/** Defines a device that can fence all nodes, unless the parameters say otherwise. */
export const defineDevice = (
  id: string,
  parameters: Readonly<Record<string, string>> = {},
  agent = 'fence_x',
): DevicePlacement[number] => ({
  id,
  agent,
  parameters: { pcmk_host_list: 'n1 n2 n3 spare', ...parameters },
});

/** A CIB with these levels for the target, each a list of devices such as `a,b`. */
export function formatTopology(target: string, ...levels: readonly string[]): string {
  const elements = levels.map(
    (devices, i) => `<fencing-level id="l${i}" target="${target}" index="${i + 1}" devices="${devices}"/>`,
  );
  return `<cib><configuration><nodes/><fencing-topology>${elements.join('')}</fencing-topology></configuration><status/></cib>`;
}

type ClientRequest = FencerRequest extends infer R
  ? R extends FencerRequest
    ? Omit<R, 'kind'>
    : never
  : never;

interface Settings {
  readonly devices?: DevicePlacement;
  readonly cib?: string;
  readonly nodes?: readonly string[];
}

const parse = (text: string): XmlElement => {
  const parsed = parseXml(text);
  assert.ok(parsed.ok);
  return parsed.root;
};

/** Fencers on a bus that delivers messages in the same order to all nodes. The test ends the runs of agents. */
export class FencerCluster {
  readonly states = new Map<NodeName, fencer.State>();
  readonly queue: { from: NodeName; to?: NodeName; message: FencerMessage }[] = [];
  readonly runningAgents: { node: NodeName; action: ExecutorAction }[] = [];
  readonly log: string[] = [];
  /** All effects so far. */
  readonly effects: (fencer.Effect & { readonly node: NodeName })[] = [];
  readonly boots = new Map<string, number>();
  /** The last result announced by each node. */
  readonly lastResults = new Map<NodeName, FencingEnded>();
  readonly replies: ClientReply[] = [];
  readonly metadata = { ...METADATA_BY_AGENT };
  /** Selects effects that wait for `release`. */
  holds: (effect: fencer.Effect) => boolean = () => false;
  readonly heldEffects: (readonly [NodeName, fencer.Effect])[] = [];
  nodes: NodeName[] = [];
  now: Instant = instant(1000);
  host = TEST_HOST;
  devices: DevicePlacement = [
    { id: 'switch', agent: 'fence_x', parameters: { pcmk_host_list: 'n1 n2 n3', secret: 's' } },
  ];
  cib = parse('<cib><configuration><nodes/></configuration><status/></cib>');

  constructor(settings: Settings = {}) {
    if (settings.devices !== undefined) this.devices = settings.devices;
    if (settings.cib !== undefined) this.cib = parse(settings.cib);
    this.join(settings.nodes ?? ['n1', 'n2', 'n3']);
    for (const node of this.nodes) {
      this.feed(node, { kind: 'executor-connected' });
      this.feed(node, { kind: 'cib-changed', after: this.cib });
    }
    this.settle();
  }

  /** Changes the configuration: all nodes get these devices. */
  configure(devices: DevicePlacement): void {
    this.devices = devices;
    this.cib = parse(formatXml(this.cib));
    for (const node of this.nodes) this.feed(node, { kind: 'cib-changed', after: this.cib });
  }

  join(names: readonly string[], { quorate = true } = {}): void {
    this.nodes = names.map(nodeName);
    const members = this.nodes.map(name => ({ id: nodeId(name.slice(1)), name }));
    for (const node of this.nodes) {
      this.feed(node, { kind: 'membership', members, peers: this.nodes, quorate, configuredNodes: [] });
    }
  }

  /** Shows all nodes a CIB in which this incarnation of the node has joined. */
  recordIncarnation(name: string, incarnation: string): void {
    const status = `<status><node_state uname="${name}" incarnation="${incarnation}"/></status>`;
    const after = parse(`<cib><configuration><nodes/></configuration>${status}</cib>`);
    for (const node of this.nodes) this.feed(node, { kind: 'cib-changed', after });
  }

  feed(node: NodeName, event: fencer.Event): void {
    const env = {
      now: this.now,
      node: { id: nodeId(node.slice(1)), name: node },
      random: new Random(1),
      host: { ...this.host, incarnation: `${node}-${this.boots.get(node) ?? 0}/1` },
    };
    const [state, effects] = fencer.step(this.states.get(node) ?? fencer.initial, event, env);
    this.states.set(node, state);
    for (const effect of effects) {
      this.effects.push({ ...effect, node });
      if (this.holds(effect)) this.heldEffects.push([node, effect]);
      else this.perform(node, effect);
    }
  }

  /** Performs the effects that were held, and holds no further ones. */
  release(): void {
    this.holds = () => false;
    for (const [node, effect] of this.heldEffects.splice(0)) this.perform(node, effect);
    this.settle();
  }

  perform(node: NodeName, effect: fencer.Effect): void {
    switch (effect.kind) {
      case 'multicast':
      case 'send': {
        assert.ok(effect.message.to === 'fencer');
        const message = encodeAndDecode(effect.message.body);
        this.queue.push({ from: node, message, ...(effect.kind === 'send' ? { to: effect.to } : {}) });
        return;
      }
      case 'compute-device-placement':
        this.feed(node, {
          kind: 'device-placement-computed',
          effect: effect.effect,
          placement: this.devices,
        });
        return;
      case 'send-to-executor':
        this.execute(node, effect.request);
        return;
      case 'panic':
        this.log.push(`${node} panic`);
        return;
      case 'send-to-controller': {
        const { body } = effect;
        if (body.kind === 'device-answers') this.log.push(`${node} device answers for ${body.target}`);
        else this.log.push(`${node} outcome ${body.request} ${body.ok ? 'ok' : body.refusal}`);
        return;
      }
      case 'reply':
        this.replies.push(effect.reply);
        this.log.push(`${node} reply ${effect.reply.ok ? 'ok' : effect.reply.refusal}`);
        return;
      case 'announce':
        if (effect.body.kind !== 'fencing-ended') return;
        this.lastResults.set(node, effect.body);
        this.log.push(`${node} ended ${effect.body.action} ${effect.body.target} ${effect.body.ok}`);
        return;
    }
  }

  execute(node: NodeName, request: Extract<fencer.Effect, { kind: 'send-to-executor' }>['request']): void {
    if (request.kind === 'metadata') {
      const xml = this.metadata[request.agent.type] ?? METADATA;
      const reply = { kind: 'metadata', asker: 'fencer', request: request.request, xml } as const;
      this.feed(node, { kind: 'executor-reply', reply });
    } else if (request.kind === 'execute') {
      this.runningAgents.push({ node, action: request.action });
    }
  }

  settle(): void {
    for (let next = this.queue.shift(); next !== undefined; next = this.queue.shift()) {
      const { from, to, message } = next;
      for (const node of to === undefined ? this.nodes : this.nodes.filter(receiver => receiver === to)) {
        this.feed(node, { kind: 'message', from, body: message });
      }
    }
  }

  advanceTo(end: number): void {
    for (;;) {
      const due = this.nodes
        .map(node => ({ node, at: fencer.deadline(this.states.get(node) ?? fencer.initial) }))
        .filter(({ at }) => at !== undefined && at <= end)
        .sort((left, right) => Number(left.at) - Number(right.at))[0];
      if (due?.at === undefined) break;
      this.now = instant(Math.max(this.now, due.at));
      this.feed(due.node, { kind: 'tick' });
      this.settle();
    }
    this.now = instant(end);
  }

  requestFencing(
    node: string,
    target: string,
    { action = 'reboot', request = 1 }: { action?: FencingAction; request?: number } = {},
  ): void {
    const timeout = milliseconds(60_000);
    this.feed(nodeName(node), { kind: 'fence', request, target: nodeName(target), action, timeout });
    this.settle();
  }

  /** Sends a request of root. */
  sendRequest(node: string, request: ClientRequest): void {
    const body = { kind: 'fencer', ...request } as FencerRequest;
    const identity = { user: 'root', groups: [] };
    this.feed(nodeName(node), { kind: 'client-request', client: 1, request: 1, identity, body });
    this.settle();
  }

  /** Ends the agent that started first. If it gets another attempt, the time advances to that. */
  finishAgent(exitStatus: number, output = '', status: ExecutionStatus = EXECUTION.done): void {
    const run = this.runningAgents.shift();
    assert.ok(run !== undefined, 'an agent runs');
    const times = { queuedAt: this.now, startedAt: this.now, endedAt: this.now };
    const result = { result: 1, action: run.action, status, exitStatus, output, ...times } as const;
    if (this.nodes.includes(run.node))
      this.feed(run.node, { kind: 'executor-reply', reply: { kind: 'result', result } });
    this.settle();
    const calls = this.states.get(run.node)?.agentCalls ?? [];
    if (calls.some(({ phase, tries }) => phase.kind === 'delayed' && tries > 0))
      this.advanceTo(this.now + RETRY_PAUSE);
  }

  /**
   * Ends all agents until none runs, and returns their calls. An agent fails if its parameter `fails` has the action, and
   * prints its parameter `prints`.
   */
  finishAllAgents(): string[] {
    const calls: string[] = [];
    for (let [run] = this.runningAgents; run !== undefined; [run] = this.runningAgents) {
      const { operation, parameters } = run.action;
      calls.push(this.listRunningAgents()[0] ?? '');
      this.finishAgent(Number(parameters.fails?.split(' ').includes(operation) ?? false), parameters.prints);
    }
    return calls;
  }

  /** Removes the log, and returns its answers to the controllers and clients, such as `ok` and `no-device`. */
  takeAnswers(): string[] {
    return this.takeLog().flatMap(line => /^\S+ (?:outcome \d+|reply) (.*)/.exec(line)?.[1] ?? []);
  }

  /** The lines that a node has logged, each with its level. */
  listLogLines(name: string): string[] {
    return this.effects.flatMap(effect =>
      effect.kind === 'log' && effect.node === name ? `${effect.level}: ${effect.text}` : [],
    );
  }

  /** The messages of this kind that all nodes have sent, each with its sender. */
  listSent(kind: FencerMessage['kind']) {
    return this.effects.flatMap(effect =>
      'message' in effect && effect.message.body.kind === kind
        ? { ...effect.message.body, from: effect.node }
        : [],
    );
  }

  listRunningAgents(): string[] {
    return this.runningAgents.map(({ node, action }) =>
      `${node} ${action.resource} ${action.operation} ${action.parameters.plug ?? ''}`.trim(),
    );
  }

  takeLog(): string[] {
    return this.log.splice(0);
  }
}

function encodeAndDecode(message: FencerMessage): FencerMessage {
  const parsed = parseXml(formatXml(encodeFencerMessage(message)));
  assert.ok(parsed.ok);
  const decoded = decodeFencerMessage(parsed.root);
  assert.deepEqual(decoded, message);
  return decoded ?? message;
}
