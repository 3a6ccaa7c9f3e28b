import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { TEST_HOST } from '../../../../test/support/machines/host-properties.ts';
import { Random } from '../../base/random.ts';
import { addDuration, type Instant, instant, seconds } from '../../base/time.ts';
import type { AttributeMessage } from '../../messages/attributes.ts';
import { decodeAttributeMessage, encodeAttributeMessage } from '../../messages/attributes-codec.ts';
import type { AttributeRequest } from '../../messages/client.ts';
import { type NodeName, nodeId, nodeName } from '../../model/names.ts';
import type { XmlElement } from '../../xml/element.ts';
import { formatXml } from '../../xml/format.ts';
import { parseXml } from '../../xml/parse.ts';
import * as attributes from './attributes.ts';

/** Attribute managers on a bus that delivers messages in the same order to all nodes of a partition. */
class Bus {
  readonly states = new Map<NodeName, attributes.State>();
  readonly queues = new Map<string, { from: NodeName; message: AttributeMessage }[]>();
  partitions: NodeName[][] = [];
  readonly log: string[] = [];
  now: Instant = instant(0);

  join(...partitions: string[][]): void {
    this.partitions = partitions.map(nodes => nodes.map(nodeName).toSorted());
    const pending = [...this.queues.values()].flat();
    this.queues.clear();
    for (const { from, message } of pending) this.send(from, message);
    for (const nodes of this.partitions) {
      const members = nodes.map(name => ({ id: nodeId(name.slice(1)), name }));
      for (const node of nodes) {
        this.feed(node, { kind: 'membership', members, peers: nodes, quorate: true, configuredNodes: [] });
      }
    }
  }

  /** Restarts the node's `pacemakerd`: its state and the messages that it has not delivered are lost. */
  restart(name: string): void {
    for (const [key, queue] of this.queues) {
      this.queues.set(
        key,
        queue.filter(({ from }) => from !== name),
      );
    }
    const nodes = this.partitions.find(partition => partition.includes(nodeName(name))) ?? [];
    this.states.delete(nodeName(name));
    for (const peers of [nodes.filter(node => node !== name), nodes]) {
      const members = nodes.map(node => ({ id: nodeId(node.slice(1)), name: node }));
      for (const node of peers) {
        this.feed(node, { kind: 'membership', members, peers, quorate: true, configuredNodes: [] });
      }
    }
  }

  feed(node: NodeName, event: attributes.Event): void {
    this.now = instant(this.now + 1);
    const env = {
      now: this.now,
      node: { id: nodeId(node.slice(1)), name: node },
      random: new Random(1),
      host: TEST_HOST,
    };
    const [state, effects] = attributes.step(this.states.get(node) ?? attributes.initial, event, env);
    this.states.set(node, state);
    for (const effect of effects) this.perform(node, effect);
  }

  perform(node: NodeName, effect: attributes.Effect): void {
    switch (effect.kind) {
      case 'multicast': {
        const { message } = effect;
        assert.ok(message.to === 'attributes');
        this.send(node, encodeAndDecode(message.body));
        return;
      }
      case 'reply':
        this.log.push(`${node} answers ${effect.request} ${effect.reply.ok ? 'ok' : effect.reply.refusal}`);
        return;
      case 'send-to-cib':
        assert.ok(effect.body.kind === 'cib-write');
        this.log.push(`${node} ${formatWrite(effect.body.body)}`);
        return;
    }
  }

  send(from: NodeName, message: AttributeMessage): void {
    const key = (this.partitions.find(nodes => nodes.includes(from)) ?? [from]).join();
    this.queues.set(key, [...(this.queues.get(key) ?? []), { from, message }]);
  }

  /** Delivers the next message of each partition to all its nodes. */
  deliver(): boolean {
    let hasDelivered = false;
    for (const nodes of this.partitions) {
      const queue = this.queues.get(nodes.join()) ?? [];
      const next = queue.shift();
      if (next === undefined) continue;
      hasDelivered = true;
      for (const node of nodes) this.feed(node, { kind: 'message', from: next.from, body: next.message });
    }
    return hasDelivered;
  }

  settle(): void {
    while (this.deliver());
  }

  request(node: string, body: Omit<AttributeRequest, 'kind'>): void {
    const identity = { user: 'root', groups: [] };
    const request = { kind: 'client-request', client: 1, request: 1, identity } as const;
    this.feed(nodeName(node), { ...request, body: { kind: 'attribute', ...body } });
  }

  values(node: string): Record<string, string> {
    const table = this.states.get(nodeName(node))?.table ?? new Map();
    const values: Record<string, string> = {};
    for (const [name, attribute] of table) {
      for (const [host, value] of attribute.values) values[`${name}@${host}`] = value;
    }
    return Object.fromEntries(Object.entries(values).sort(([left], [right]) => (left < right ? -1 : 1)));
  }
}

function encodeAndDecode(message: AttributeMessage): AttributeMessage {
  const parsed = parseXml(formatXml(encodeAttributeMessage(message)));
  assert.ok(parsed.ok);
  const decoded = decodeAttributeMessage(parsed.root);
  assert.deepEqual(decoded, message);
  return decoded ?? message;
}

function formatWrite(body: { operation: string; xpath?: string; input?: XmlElement }): string {
  return `${body.operation} ${body.xpath ?? formatXml(body.input ?? { name: '', attributes: [], children: [] })}`;
}

const parseCib = (text: string): XmlElement => {
  const parsed = parseXml(text);
  assert.ok(parsed.ok);
  return parsed.root;
};
const EMPTY = parseCib('<cib><configuration><nodes/></configuration><status/></cib>');

function feedCib(bus: Bus, node: string, cib: XmlElement): void {
  bus.feed(nodeName(node), { kind: 'cib-changed', after: cib });
  bus.feed(nodeName(node), { kind: 'cib-agreed', agreed: true });
}

test('an update reaches all nodes before its client gets the reply', () => {
  const bus = new Bus();
  bus.join(['n1', 'n2']);
  bus.settle();
  bus.request('n1', { operation: 'update', name: 'ping', value: '100' });
  assert.deepEqual(bus.log, []);
  bus.settle();
  assert.deepEqual(bus.log, ['n1 answers 1 ok']);
  assert.deepEqual(bus.values('n2'), { 'ping@n1': '100' });
});

test('increments from two nodes add up', () => {
  const bus = new Bus();
  bus.join(['n1', 'n2']);
  bus.settle();
  const request = { operation: 'update', name: 'fail-count-web', node: nodeName('n1') } as const;
  bus.request('n1', { ...request, value: 'value++' });
  bus.request('n2', { ...request, value: 'value+=5' });
  bus.settle();
  assert.deepEqual(bus.values('n1'), { 'fail-count-web@n1': '6' });
  bus.request('n1', { ...request, value: 'INFINITY' });
  bus.request('n1', { ...request, value: 'value++' });
  bus.settle();
  assert.deepEqual(bus.values('n2'), { 'fail-count-web@n1': '1000000' });
});

const createFailure = (failureId: string, epochSeconds: number) =>
  ({
    kind: 'failure',
    node: nodeName('n1'),
    operation: 'web#monitor_10000',
    failureId,
    count: 'value++',
    epochSeconds,
  }) as const;
const failureValues = (bus: Bus, node: string) => {
  const values = bus.values(node);
  return ['fail-count', 'last-failure'].map(name => values[`${name}-web#monitor_10000@n1`]);
};

test('a failure counts once, even if several nodes report it or its fail count is cleared', () => {
  const bus = new Bus();
  bus.join(['n1', 'n2']);
  bus.settle();
  for (const node of ['n1', 'n2']) bus.feed(nodeName(node), createFailure('first', 100));
  bus.settle();
  assert.deepEqual(failureValues(bus, 'n1'), ['1', '100']);
  bus.feed(nodeName('n2'), createFailure('second', 101));
  bus.feed(nodeName('n2'), createFailure('first', 102));
  bus.settle();
  assert.deepEqual(failureValues(bus, 'n1'), ['2', '101']);
  bus.request('n1', { operation: 'delete', pattern: '^(fail-count|last-failure)-web#', node: 'all' });
  bus.feed(nodeName('n1'), createFailure('second', 103));
  bus.settle();
  assert.deepEqual(failureValues(bus, 'n2'), [undefined, undefined]);
  bus.feed(nodeName('n1'), createFailure('third', 104));
  bus.settle();
  assert.deepEqual(failureValues(bus, 'n2'), ['1', '104']);
});

test('an ignored failure sets last-failure and never counts', () => {
  const bus = new Bus();
  bus.join(['n1']);
  const { count: _, ...ignored } = createFailure('first', 100);
  bus.feed(nodeName('n1'), ignored);
  bus.feed(nodeName('n1'), createFailure('first', 101));
  bus.settle();
  assert.deepEqual(failureValues(bus, 'n1'), [undefined, '100']);
});

test('a failure that one partition has counted does not count again after the merge', () => {
  const bus = new Bus();
  bus.join(['n1', 'n2', 'n3']);
  bus.settle();
  bus.join(['n1'], ['n2', 'n3']);
  bus.feed(nodeName('n1'), createFailure('first', 100));
  bus.settle();
  bus.join(['n1', 'n2', 'n3']);
  bus.feed(nodeName('n2'), createFailure('first', 105));
  bus.settle();
  for (const node of ['n1', 'n2', 'n3']) assert.deepEqual(failureValues(bus, node), ['1', '100']);
  bus.restart('n1');
  bus.settle();
  bus.feed(nodeName('n1'), createFailure('first', 110));
  bus.settle();
  for (const node of ['n1', 'n2', 'n3']) assert.deepEqual(failureValues(bus, node), ['1', '100']);
});

test('a pattern deletes the matching attributes on all nodes; a pattern without a match is no error', () => {
  const bus = new Bus();
  bus.join(['n1']);
  bus.request('n1', { operation: 'update', name: 'fail-count-web#monitor_10000', value: '2' });
  bus.request('n1', { operation: 'update', name: 'fail-count-db#start_0', value: '1' });
  bus.request('n1', { operation: 'delete', pattern: '^(fail-count|last-failure)-web#', node: 'all' });
  bus.request('n1', { operation: 'delete', pattern: '^nothing$', node: 'all' });
  bus.settle();
  assert.deepEqual(bus.values('n1'), { 'fail-count-db#start_0@n1': '1' });
  assert.equal(bus.log.at(-1), 'n1 answers 1 ok');
});

test('the deletion of an absent attribute succeeds', () => {
  const bus = new Bus();
  bus.join(['n1']);
  bus.request('n1', { operation: 'delete', name: 'standby' });
  bus.settle();
  assert.equal(bus.log.at(-1), 'n1 answers 1 ok');
});

test('a joining node receives all values, including updates sent during the merge', () => {
  const bus = new Bus();
  bus.join(['n1', 'n2']);
  bus.settle();
  bus.request('n1', { operation: 'update', name: 'a', value: '1' });
  bus.settle();
  bus.join(['n1', 'n2', 'n3']);
  bus.request('n2', { operation: 'update', name: 'a', value: '2' });
  bus.settle();
  assert.deepEqual(bus.values('n3'), { 'a@n1': '1', 'a@n2': '2' });
});

test('a lost node has no values; after it rejoins, all nodes use its own ones', () => {
  const bus = new Bus();
  bus.join(['n1', 'n2', 'n3']);
  bus.settle();
  bus.request('n1', { operation: 'update', name: 'a', value: '1' });
  bus.request('n3', { operation: 'update', name: 'a', value: '3' });
  bus.settle();
  bus.join(['n1', 'n2'], ['n3']);
  assert.deepEqual(bus.values('n1'), { 'a@n1': '1' });
  bus.join(['n1', 'n2', 'n3']);
  bus.settle();
  assert.deepEqual(bus.values('n2'), { 'a@n1': '1', 'a@n3': '3' });
});

test('the values of a node survive a restart of its pacemakerd', () => {
  const bus = new Bus();
  bus.join(['n1', 'n2']);
  bus.settle();
  bus.request('n2', { operation: 'update', name: 'master-db', value: '10' });
  bus.settle();
  bus.restart('n2');
  bus.settle();
  assert.deepEqual(bus.values('n2'), { 'master-db@n2': '10' });
});

test('the first peer writes missing values to the CIB and deletes obsolete ones', () => {
  const bus = new Bus();
  bus.join(['n1', 'n2']);
  bus.settle();
  feedCib(bus, 'n1', EMPTY);
  feedCib(bus, 'n2', EMPTY);
  bus.request('n2', { operation: 'update', name: '#health-disk', value: 'red' });
  bus.request('n2', { operation: 'update', name: 'secret', value: 'x', private: true });
  bus.settle();
  const status =
    '<status><node_state id="2" uname="n2"><transient_attributes id="2"><instance_attributes id="status-2">' +
    '<nvpair id="status-2-.health-disk" name="#health-disk" value="red"/></instance_attributes>' +
    '</transient_attributes></node_state></status>';
  assert.deepEqual(bus.log.splice(0), [`n1 modify ${status}`, 'n2 answers 1 ok', 'n2 answers 1 ok']);
  const after = parseCib(`<cib><configuration><nodes/></configuration>${status}</cib>`);
  const [request = 0] = bus.states.get(nodeName('n1'))?.pendingWrites ?? [];
  bus.feed(nodeName('n1'), { kind: 'cib-changed', after });
  bus.feed(nodeName('n1'), { kind: 'cib-write-result', request, outcome: { ok: true } });
  assert.deepEqual(bus.log.splice(0), []);
  bus.request('n1', { operation: 'delete', name: '#health-disk', node: nodeName('n2') });
  bus.settle();
  assert.deepEqual(bus.log.splice(0), [
    'n1 answers 1 ok',
    "n1 delete /cib/status/node_state[@id='2']/transient_attributes",
  ]);
});

test('a write that the CIB manager refuses is repeated after a moment', () => {
  const bus = new Bus();
  bus.join(['n1']);
  feedCib(bus, 'n1', EMPTY);
  bus.request('n1', { operation: 'update', name: 'a', value: '1' });
  bus.settle();
  const countWrites = () => bus.log.filter(line => line.includes('modify')).length;
  const [request = 0] = bus.states.get(nodeName('n1'))?.pendingWrites ?? [];
  const outcome = { ok: false, refusal: 'timeout', message: 'the membership changed' } as const;
  bus.feed(nodeName('n1'), { kind: 'cib-write-result', request, outcome });
  assert.equal(countWrites(), 1);
  bus.now = addDuration(bus.now, seconds(2));
  bus.feed(nodeName('n1'), { kind: 'tick' });
  assert.equal(countWrites(), 2);
});

test('dampening delays the write to the CIB, and a new dampening triggers it', () => {
  const bus = new Bus();
  bus.join(['n1']);
  feedCib(bus, 'n1', EMPTY);
  bus.request('n1', { operation: 'update', name: 'ping', value: '1', dampening: seconds(5) });
  bus.settle();
  assert.deepEqual(bus.log.splice(0), ['n1 answers 1 ok']);
  bus.now = instant(4000);
  bus.request('n1', { operation: 'update', name: 'ping', value: '2' });
  bus.settle();
  bus.now = instant(5000);
  bus.feed(nodeName('n1'), { kind: 'tick' });
  assert.deepEqual(bus.log.splice(0), ['n1 answers 1 ok']);
  bus.request('n1', { operation: 'update-delay', name: 'ping', dampening: seconds(1) });
  bus.settle();
  assert.match(bus.log[1] ?? '', /modify .*name="ping" value="2"/);
});

type Incident =
  | { readonly kind: 'update'; readonly node: string; readonly target: string; readonly value: string }
  | { readonly kind: 'deliver' }
  | { readonly kind: 'split'; readonly partition: readonly string[] }
  | { readonly kind: 'restart'; readonly node: string };

const ALL = ['n1', 'n2', 'n3', 'n4'];

function simulateIncident(bus: Bus, incident: Incident): void {
  switch (incident.kind) {
    case 'update':
      bus.request(incident.node, {
        operation: 'update',
        name: 'a',
        node: nodeName(incident.target),
        value: incident.value,
      });
      return;
    case 'deliver':
      bus.deliver();
      return;
    case 'split':
      bus.join(
        ...[incident.partition, ALL.filter(node => !incident.partition.includes(node))].map(nodes => [
          ...nodes,
        ]),
      );
      return;
    case 'restart':
      bus.restart(incident.node);
      return;
  }
}

test('after random updates, partitions and restarts all nodes have the same table', () => {
  const node = fc.constantFrom(...ALL);
  const incident: fc.Arbitrary<Incident> = fc.oneof(
    fc.record({
      kind: fc.constant('update' as const),
      node,
      target: node,
      value: fc.constantFrom('value++', 'x', 'y'),
    }),
    fc.record({ kind: fc.constant('deliver' as const) }),
    fc.record({ kind: fc.constant('split' as const), partition: fc.subarray(ALL) }),
    fc.record({ kind: fc.constant('restart' as const), node }),
  );
  fc.assert(
    fc.property(fc.array(incident, { maxLength: 60 }), incidents => {
      const bus = new Bus();
      bus.join(ALL);
      for (const incident of incidents) simulateIncident(bus, incident);
      bus.join(ALL);
      bus.settle();
      for (const name of ALL) {
        assert.equal(bus.states.get(nodeName(name))?.merge, undefined);
        assert.deepEqual(bus.values(name), bus.values('n1'));
      }
    }),
    { numRuns: 500 },
  );
});

test('an attribute is refused if all of them would be too long, or if its pattern is invalid', () => {
  const bus = new Bus();
  bus.join(['n1']);
  bus.settle();
  for (let i = 0; i < 17; i += 1) {
    bus.request('n1', { operation: 'update', name: `a${i}`, value: 'x'.repeat(1_000_000) });
    bus.settle();
  }
  assert.equal(bus.log.at(-2), 'n1 answers 1 ok');
  assert.equal(bus.log.at(-1), 'n1 answers 1 invalid');
  bus.request('n1', { operation: 'delete', pattern: '(a', node: 'all' });
  assert.equal(bus.log.at(-1), 'n1 answers 1 invalid');
});

test('a value of the local node is saved at once, one of another node later', () => {
  const [local, other] = [nodeName('a'), nodeName('b')];
  const env = {
    now: instant(0),
    node: { id: nodeId('1'), name: local },
    random: new Random(1),
    host: TEST_HOST,
  };
  const isSavedAtOnce = (node: NodeName) => {
    const body = { kind: 'update', operation: 'update', names: { name: 'x' }, node, value: '1' } as const;
    const [, effects] = attributes.step(attributes.initial, { kind: 'message', from: other, body }, env);
    return effects.some(({ kind }) => kind === 'save-attributes');
  };
  assert.equal(isSavedAtOnce(local), true);
  assert.equal(isSavedAtOnce(other), false);
});
