/**
 * Measures a change of one attribute in the CIB: three CIB managers that apply the write, create the patchset and
 * notify clients, with all messages as text. CIBs of several sizes show how the cost grows.
 *
 *   node bench/cib.ts [--elements 1000,10000,100000] [--rounds 300]
 */
import { parseArgs } from 'node:util';
import { Random } from '../src/core/base/random.ts';
import { instant } from '../src/core/base/time.ts';
import { emptyCib } from '../src/core/cib/empty.ts';
import { createPatchset } from '../src/core/cib/patchset/create.ts';
import * as manager from '../src/core/daemons/cib-manager/cib-manager.ts';
import type { CibRequest } from '../src/core/messages/client.ts';
import { formatPeerMessage, parsePeerMessage } from '../src/core/messages/peer-codec.ts';
import { nodeId, nodeName } from '../src/core/model/names.ts';
import { element, walk, type XmlElement } from '../src/core/xml/element.ts';
import { formatXml } from '../src/core/xml/format.ts';
import { TEST_HOST } from '../test/support/machines/host-properties.ts';

/** Number of XML elements that `createPrimitive` creates. */
const PER_PRIMITIVE = 10;

const createPrimitive = (index: number): XmlElement =>
  element('primitive', { id: `p${index}`, class: 'ocf', provider: 'heartbeat', type: 'Dummy' }, [
    element('meta_attributes', { id: `p${index}-m` }, [
      element('nvpair', { id: `p${index}-m-r`, name: 'target-role', value: 'Started' }),
      element('nvpair', { id: `p${index}-m-p`, name: 'priority', value: 0 }),
    ]),
    element('instance_attributes', { id: `p${index}-i` }, [
      element('nvpair', { id: `p${index}-i-s`, name: 'state', value: `/run/p${index}` }),
      element('nvpair', { id: `p${index}-i-f`, name: 'fake', value: 'x' }),
    ]),
    element('operations', {}, [
      element('op', { id: `p${index}-o-m`, name: 'monitor', interval: '10s', timeout: '20s' }),
      element('op', { id: `p${index}-o-s`, name: 'start', interval: '0s', timeout: '40s' }),
    ]),
  ]);

function createDocument(elements: number): XmlElement {
  const primitives = Array.from({ length: Math.round(elements / PER_PRIMITIVE) }, (_, index) =>
    createPrimitive(index),
  );
  const cib = emptyCib({ epoch: 1 });
  return {
    ...cib,
    children: cib.children.map(child => ({
      ...child,
      children: child.children.map(section =>
        section.name === 'resources' ? { ...section, children: primitives } : section,
      ),
    })),
  };
}

interface Node {
  readonly name: ReturnType<typeof nodeName>;
  state: manager.State;
  readonly inbox: { readonly from: ReturnType<typeof nodeName>; readonly text: string }[];
}

/** Three CIB managers that exchange their messages as text. */
class Cluster {
  readonly nodes: readonly Node[] = ['a', 'b', 'c'].map(name => ({
    name: nodeName(name),
    state: manager.initial,
    inbox: [],
  }));
  readonly #random = new Random(1);
  successfulReplies = 0;
  notificationBytes = 0;
  messageBytes = 0;

  constructor(cib: XmlElement) {
    for (const node of this.nodes) this.step(node, { kind: 'started', cib, problems: [] });
    const members = this.nodes.map(({ name }) => ({ id: nodeId(name), name }));
    const peers = this.nodes.map(({ name }) => name);
    const configuredNodes = peers.map(name => ({ name, votes: 1 }));
    for (const node of this.nodes) {
      this.step(node, { kind: 'membership', members, peers, quorate: true, configuredNodes });
    }
    this.processMessages();
  }

  request(body: CibRequest, request: number): void {
    const identity = { user: 'root', groups: [] };
    this.step(this.nodes[1] as Node, { kind: 'client-request', client: 1, request, identity, body });
    this.processMessages();
  }

  step(node: Node, event: manager.Event): void {
    const env = {
      now: instant(0),
      node: { id: nodeId(node.name), name: node.name },
      random: this.#random,
      host: TEST_HOST,
      validate: () => [],
    };
    const [state, effects] = manager.step(node.state, event, env);
    node.state = state;
    for (const effect of effects) this.#perform(node, effect);
  }

  #perform(node: Node, effect: manager.Effect): void {
    if (effect.kind === 'multicast' || effect.kind === 'send') {
      const text = formatPeerMessage(effect.message);
      this.messageBytes += text.length;
      for (const to of this.nodes) {
        if (effect.kind === 'multicast' || effect.to === to.name) to.inbox.push({ from: node.name, text });
      }
    } else if (effect.kind === 'store-cib') {
      this.#stores.push(() => this.step(node, { kind: 'cib-stored', effect: effect.effect }));
    } else if (effect.kind === 'announce' && effect.body.kind === 'cib-changed') {
      // As the supervisor does for its subscribers.
      const patchset = effect.body.before && createPatchset(effect.body.before, effect.body.after);
      if (patchset !== undefined) this.notificationBytes += formatXml(patchset).length;
    } else if (effect.kind === 'reply') {
      this.successfulReplies += effect.reply.ok ? 1 : 0;
    }
  }

  readonly #stores: (() => void)[] = [];

  processMessages(): void {
    for (;;) {
      const node = this.nodes.find(({ inbox }) => inbox.length > 0);
      if (node === undefined) {
        const store = this.#stores.shift();
        if (store === undefined) return;
        store();
        continue;
      }
      const envelope = node.inbox.shift();
      const parsed = parsePeerMessage(envelope?.text ?? '');
      if (envelope !== undefined && parsed.ok && parsed.message.to === 'cib') {
        this.step(node, { kind: 'message', from: envelope.from, body: parsed.message.body });
      }
    }
  }
}

function measure(elements: number, rounds: number): void {
  const cib = createDocument(elements);
  const count = [...walk(cib)].length;
  const cluster = new Cluster(cib);
  const primitives = Math.round(elements / PER_PRIMITIVE);
  const times: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const id = `p${(round * 7919) % primitives}-m-p`;
    const body: CibRequest = {
      kind: 'cib',
      operation: 'modify',
      section: 'resources',
      input: element('nvpair', { id, value: round + 1 }),
    };
    const start = performance.now();
    cluster.request(body, round);
    times.push(performance.now() - start);
  }
  if (cluster.successfulReplies !== rounds)
    throw new Error(`${rounds - cluster.successfulReplies} writes were not answered`);
  times.sort((left, right) => left - right);
  const percentile = (share: number): string =>
    (times[Math.floor(share * (times.length - 1))] as number).toFixed(2);
  const perWrite = (total: number): string => (total / rounds).toFixed(0);
  console.log(
    `${String(count).padStart(7)} elements (${(formatXml(cib).length / 1e6).toFixed(2)} MB): ` +
      `median ${percentile(0.5)} ms, 95% ${percentile(0.95)} ms, worst ${percentile(1)} ms; ` +
      `per write ${perWrite(cluster.messageBytes)} bytes of messages, ${perWrite(cluster.notificationBytes)} bytes of notifications`,
  );
}

const { values } = parseArgs({
  options: {
    elements: { type: 'string', default: '1000,10000,100000' },
    rounds: { type: 'string', default: '300' },
  },
});
for (const elements of values.elements.split(',')) measure(Number(elements), Number(values.rounds));
