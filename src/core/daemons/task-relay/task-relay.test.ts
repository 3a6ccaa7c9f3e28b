import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../base/random.ts';
import { instant } from '../../base/time.ts';
import { PROTOCOL } from '../../cluster/protocol.ts';
import type { ExecutorReply } from '../../messages/executor.ts';
import { decodeTaskAnswer, MAX_LOG_BYTES, type TaskAnswer } from '../../messages/node-tasks.ts';
import { formatPeerMessage, parsePeerMessage } from '../../messages/peer-codec.ts';
import { nodeId, nodeName, resourceId } from '../../model/names.ts';
import { parseXml } from '../../xml/parse.ts';
import * as relay from './task-relay.ts';

const parsed = parseXml(`<cib><configuration>
  <crm_config><cluster_property_set id="o"><nvpair id="o-a" name="enable-acl" value="true"/></cluster_property_set></crm_config>
  <nodes><node id="1" uname="a"/><node id="2" uname="b"/><node id="3" uname="off"/></nodes>
  <resources>
    <template id="base" class="systemd" type="worker@blue"/>
    <group id="site"><primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes id="i"><nvpair id="i-ip" name="ip" value="192.0.2.9"/></instance_attributes></primitive><primitive id="shop" class="service" type="shop"/></group>
    <clone id="workers"><primitive id="worker" template="base"/></clone>
    <bundle id="box"><podman image="box"/></bundle>
  </resources>
  <acls>
    <acl_role id="reader"><acl_permission id="p1" kind="read" xpath="/cib"/></acl_role>
    <acl_role id="of-shop"><acl_permission id="p2" kind="write" reference="shop"/><acl_permission id="p3" kind="write" xpath="/cib/status"/></acl_role>
    <acl_role id="of-all"><acl_permission id="p4" kind="write" xpath="/cib/configuration/resources"/></acl_role>
    <acl_role id="cleaner"><acl_permission id="p5" kind="write" xpath="/cib/status/node_state/lrm"/></acl_role>
    <acl_target id="joe"><role id="reader"/><role id="cleaner"/></acl_target>
    <acl_target id="sue"><role id="reader"/></acl_target>
    <acl_target id="tom"><role id="reader"/><role id="of-shop"/></acl_target>
    <acl_target id="ann"><role id="of-all"/></acl_target>
  </acls></configuration>
  <status><node_state id="2" uname="b"><lrm id="2"/></node_state><node_state id="far" uname="far" remote_node="true" holder="b"/><node_state id="gone" uname="gone" remote_node="true"/></status></cib>`);
assert.ok(parsed.ok);
const CIB = parsed.root;

const LISTED = {
  kind: 'listed',
  running: [],
  recurring: [],
  unacknowledged: [],
  known: [],
  begun: [],
} as const;
const LOG: TaskAnswer = {
  kind: 'log',
  unit: 'shop.service',
  lines: [{ time: 5, text: '\t<b>"ä"</b> ' }],
  isCut: false,
};

const CANDIDATE = {
  id: 'new',
  agent: { standard: 'systemd', type: 'new' },
  parameters: [],
  mayRunHere: true,
  runsEverywhere: false,
  guidesAddress: false,
  servesAddress: false,
  managedMountPoints: [],
  mayBeActive: false,
  newMountPoints: [],
  rivalDisks: [{ id: 'files', device: '/dev/drbd0' }],
};

/** The relays of the nodes a and b, with the real codec between them. */
class Relays {
  readonly states = { a: relay.initial, b: relay.initial };
  readonly replies: Extract<relay.Effect, { kind: 'reply' }>['reply'][] = [];
  readonly executorRequests: Extract<relay.Effect, { kind: 'send-to-executor' }>['request'][] = [];
  readonly payloads: string[] = [];
  readonly peers = new Set(['a', 'b']);
  losesMessages = false;
  now = 0;

  constructor() {
    this.reply(LISTED);
  }

  step(node: 'a' | 'b', event: relay.Event): void {
    const env = {
      now: instant(this.now),
      node: { id: nodeId(node), name: nodeName(node) },
      random: new Random(1),
      host: { incarnation: `${node}-`.padEnd(36, '0') },
      cib: CIB,
      peers: this.peers,
      protocolOf: () => PROTOCOL.oldest,
    };
    const [state, effects] = relay.step(this.states[node], event, env as relay.Env);
    this.states[node] = state;
    for (const effect of effects) {
      if (effect.kind === 'reply') this.replies.push(effect.reply);
      else if (effect.kind === 'send-to-executor') this.executorRequests.push(effect.request);
      else if (!this.losesMessages) {
        this.payloads.push(formatPeerMessage(effect.message));
        const received = parsePeerMessage(this.payloads.at(-1) ?? '');
        assert.ok(received.ok && received.message.to === 'tasks');
        this.step(effect.to as 'a', { kind: 'message', from: nodeName(node), body: received.message.body });
      }
    }
  }

  request(resource: string, node: string, { user = 'root', on = 'a' as 'a' | 'b', kind = 'log' } = {}): void {
    const body = { kind, resource: resourceId(resource), node: nodeName(node) } as const;
    this.step(on, { kind: 'client-request', client: 1, request: 1, identity: { user, groups: [] }, body });
  }

  inspect(user = 'root'): void {
    const body = { kind: 'inspect', node: nodeName('b'), candidates: [CANDIDATE] } as const;
    this.step('a', { kind: 'client-request', client: 1, request: 1, identity: { user, groups: [] }, body });
  }

  connect(resource: string, user = 'root'): void {
    const body = {
      kind: 'connect',
      node: nodeName('b'),
      resource: resourceId(resource),
      ports: [80, 443],
    } as const;
    this.step('a', { kind: 'client-request', client: 1, request: 1, identity: { user, groups: [] }, body });
  }

  /** A reply of the executor of b. */
  reply(reply: ExecutorReply): void {
    this.step('b', { kind: 'executor-reply', reply });
  }

  answer(answer: TaskAnswer): void {
    this.reply({ kind: 'task-ended', id: this.executorRequests.at(-1).id, answer });
  }

  /** Runs until the next deadline of a node. */
  expire(node: 'a' | 'b'): void {
    this.now = relay.deadline(this.states[node]) ?? assert.fail('no deadline');
    this.step(node, { kind: 'tick' });
  }

  get refusals(): readonly string[] {
    return this.replies.flatMap(reply => (reply.ok ? [] : `${reply.refusal}: ${reply.message}`));
  }

  get log(): TaskAnswer {
    const reply = this.replies.at(-1);
    assert.ok(reply?.ok && reply.output !== undefined);
    return decodeTaskAnswer(reply.output);
  }
}

test('the client gets the log from the executor of another node, and nothing stays pending', () => {
  const relays = new Relays();
  relays.request('shop', 'B');
  relays.answer(LOG);
  assert.deepEqual(relays.log, LOG);
  assert.deepEqual(Object.values(relays.states).map(relay.deadline), [undefined, undefined]);
});

for (const [id, node, expected] of [
  ['shop', 'b', { task: { kind: 'log', resource: 'shop', agent: { standard: 'service', type: 'shop' } } }],
  [
    'worker:1',
    'b',
    { task: { kind: 'log', resource: 'worker', agent: { standard: 'systemd', type: 'worker@blue' } } },
  ],
  ['box-podman-0', 'b', { task: { kind: 'log', resource: 'box-podman-0' } }],
  ['ip', 'far', { task: { kind: 'log', resource: 'ip' }, node: 'far' }],
] as const)
  test(`the request for ${id} on ${node} reaches the executor with the agent of the configuration`, () => {
    const relays = new Relays();
    relays.request(id, node);
    assert.deepEqual(
      relays.executorRequests.map(({ id: _, ...request }) => request),
      [{ kind: 'run-task', ...expected }],
    );
  });

for (const [id, node, refusal] of [
  ['sshd.service', 'b', 'no-such-object: sshd.service is no configured primitive resource'],
  ['/etc/shadow', 'b', 'no-such-object: /etc/shadow is no configured primitive resource'],
  ['base', 'b', 'no-such-object: base is no configured primitive resource'],
  ['shop', 'z', 'no-such-object: node z does not exist'],
  ['shop', 'off', 'not-connected: off is offline'],
  ['shop', 'gone', 'not-connected: gone is offline'],
  ['shop', 'a', 'not-connected: pacemaker-execd does not run on a'],
] as const)
  test(`the request for ${id} on ${node} is refused`, () => {
    const relays = new Relays();
    relays.request(id, node);
    assert.deepEqual(relays.refusals, [refusal]);
    assert.deepEqual(relays.executorRequests, []);
  });

test('under ACLs, only a user who may write all resources gets a log', () => {
  const relays = new Relays();
  for (const user of ['nobody', 'sue', 'tom']) relays.request('shop', 'b', { user });
  assert.deepEqual(
    relays.replies.map(reply => !reply.ok && reply.refusal),
    ['denied', 'denied', 'denied'],
  );
  assert.deepEqual(relays.payloads, []);

  relays.request('shop', 'b', { user: 'ann' });
  assert.equal(relays.executorRequests.length, 1);
});

test('one request is pending for a node, from whichever node it comes', () => {
  const relays = new Relays();
  relays.request('shop', 'b');
  relays.request('ip', 'b');
  relays.request('ip', 'b', { on: 'b' });
  assert.deepEqual(
    relays.refusals,
    Array(2).fill('failed: another request for a log on b is running; try again in a few seconds'),
  );
  assert.equal(relays.executorRequests.length, 1);

  relays.answer(LOG);
  relays.request('ip', 'b');
  assert.equal(relays.executorRequests.length, 2);
});

test('a silent executor ends the request within 5 s, and its late answer reaches no later client', () => {
  const relays = new Relays();
  relays.request('shop', 'b');
  const [{ id }] = relays.executorRequests;
  relays.expire('b');
  assert.deepEqual(relays.refusals, ['timeout: the executor of b has not answered in time']);
  assert.ok(relays.now <= 5000);

  relays.request('ip', 'b');
  relays.reply({ kind: 'task-ended', id, answer: LOG });
  assert.equal(relays.replies.length, 1);
});

test('a silent node ends the request within 5 s', () => {
  const relays = new Relays();
  relays.losesMessages = true;
  relays.request('shop', 'b');
  relays.expire('a');
  assert.deepEqual(relays.refusals, ['timeout: b has not answered in time']);
  assert.ok(relays.now <= 5000);
});

test('the end of the executor ends its request at once', () => {
  const relays = new Relays();
  relays.request('shop', 'b');
  relays.step('b', { kind: 'executor-disconnected' });
  assert.deepEqual(relays.refusals, ['not-connected: pacemaker-execd does not run on b']);
});

for (const text of ['', 'plain', '"<&\\'.repeat(20), '😀€'.repeat(100), '\x1b\0\ud800'.repeat(50)])
  test(`the message with a huge log of ${JSON.stringify(text.slice(0, 5))} has at most 32 KB, and its last lines`, () => {
    const relays = new Relays();
    const lines = Array.from({ length: 5000 }, (_, i) => ({ time: 1_800_000_000_000 + i, text }));
    relays.request('shop', 'far');
    relays.answer({ kind: 'log', unit: '"'.repeat(5000), lines, isCut: false });

    const bytes = Buffer.byteLength(relays.payloads.at(-1) ?? '');
    assert.ok(bytes <= MAX_LOG_BYTES && bytes > MAX_LOG_BYTES - 2000, `${bytes} bytes`);
    assert.equal(relays.log.isCut, true);
    assert.equal(relays.log.lines.at(-1).time, lines.at(-1)?.time);
  });

test('control characters from a remote node reach no client', () => {
  const relays = new Relays();
  relays.request('shop', 'far');
  relays.answer({ ...LOG, lines: [{ time: 1, text: 'a\x1b]0;b\x07c\rd\ne\x9bf\u202eg' }] });
  assert.equal(relays.log.lines[0].text, 'a�]0;b�c�d�e�f�g');
});

test('a reload, a check and a log of one node do not wait for each other', () => {
  const relays = new Relays();
  for (const kind of ['reload', 'check', 'log']) relays.request('shop', 'b', { kind });
  const subject = { resource: 'shop', agent: { standard: 'service', type: 'shop' } };
  assert.deepEqual(
    relays.executorRequests.map(({ task }) => task),
    [{ kind: 'reload', ...subject }, { kind: 'check' }, { kind: 'log', ...subject }],
  );

  relays.reply({ kind: 'task-ended', id: relays.executorRequests[0].id, answer: { kind: 'done' } });
  assert.deepEqual(relays.log, { kind: 'done' });
});

test('only the unit of a configured resource is reloaded', () => {
  const relays = new Relays();
  for (const id of ['ip', 'sshd.service']) relays.request(id, 'b', { kind: 'reload' });
  assert.deepEqual(relays.refusals, [
    'no-such-object: ip is no service of systemd',
    'no-such-object: sshd.service is no configured primitive resource',
  ]);
});

for (const kind of ['reload', 'check', 'list-ports'])
  test(`under ACLs, a ${kind} needs the permission for a cleanup, also on a node without a history`, () => {
    const relays = new Relays();
    for (const node of ['b', 'far'])
      for (const user of ['nobody', 'sue']) relays.request('shop', node, { kind, user });
    assert.deepEqual(relays.refusals, Array(4).fill('denied: Permission denied'));

    relays.request('shop', 'b', { kind, user: 'joe' });
    assert.equal(relays.executorRequests.length, 1);
  });

test('the loss of the node ends a long request at once', () => {
  const relays = new Relays();
  relays.request('shop', 'b', { kind: 'reload' });
  relays.peers.delete('b');
  relays.step('a', { kind: 'membership' });
  assert.deepEqual(relays.refusals, ['not-connected: b has left before its answer']);
});

test('an inspection reaches the executor of another node, and a second one has to wait', () => {
  const relays = new Relays();
  relays.inspect();
  relays.inspect();
  assert.deepEqual(
    relays.executorRequests.map(({ task }) => task),
    [{ kind: 'inspect', candidates: [CANDIDATE] }],
  );
  assert.deepEqual(relays.refusals, ['exists: another inspection of b is running']);

  const answer = { kind: 'inspected', harms: [{ resource: 'new', text: 'it is enabled' }] } as const;
  relays.answer(answer);
  assert.deepEqual(relays.log, answer);
});

test('no inspection is sent for a user who may not configure resources', () => {
  const relays = new Relays();
  relays.inspect('tom');

  assert.deepEqual(
    relays.replies.map(({ refusal }) => refusal),
    ['denied'],
  );
  assert.deepEqual(relays.payloads, []);
});

test('a node connects to the address that the configuration gives a resource, and to no other', () => {
  const relays = new Relays();
  relays.connect('shop');
  assert.deepEqual(relays.refusals, ['no-such-object: shop is no configured address']);

  relays.connect('ip');
  assert.deepEqual(
    relays.executorRequests.map(({ task }) => task),
    [{ kind: 'connect', address: '192.0.2.9', ports: [80, 443] }],
  );
  relays.answer({ kind: 'ports', ports: [443] });
  assert.deepEqual(decodeTaskAnswer(relays.replies.at(-1).output), { kind: 'ports', ports: [443] });
});

test('no task about ports is sent for a user who may only read', () => {
  const relays = new Relays();
  relays.connect('ip', 'sue');

  assert.deepEqual(
    relays.replies.map(({ refusal }) => refusal),
    ['denied'],
  );
  assert.deepEqual(relays.payloads, []);
});
