/** The numbered invariants of `attributes.ts`, on one node whose messages the test delivers. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TEST_HOST } from '../../../testing/host-properties.ts';
import { Random } from '../../base/random.ts';
import { instant } from '../../base/time.ts';
import { nodeId, nodeName } from '../../model/names.ts';
import { element } from '../../xml/element.ts';
import * as attributes from './attributes.ts';

const member = (name: string) => ({ id: nodeId(name), name: nodeName(name) });

const createCib = (...pairs) =>
  element('cib', {}, [
    element('status', {}, [
      element('node_state', { id: 'a', uname: 'a' }, [
        element('transient_attributes', { id: 'a' }, [element('instance_attributes', { id: 'set' }, pairs)]),
      ]),
    ]),
  ]);

const update = (name: string, node = 'a') => ({
  kind: 'update',
  operation: 'update',
  names: { name },
  node,
  value: '1',
});

/** The attribute manager of the node a, which starts alone. */
class Bench {
  state = attributes.initial;
  now = 0;
  effects = [];

  constructor(saved = []) {
    this.feed({ kind: 'started', attributes: saved, problems: [] });
  }

  feed(event): void {
    const env = { now: instant(this.now), node: member('a'), random: new Random(1), host: TEST_HOST };
    const [state, effects] = attributes.step(this.state, event, env);
    this.state = state;
    this.effects.push(...effects);
  }

  join(members: string, peers = members): this {
    const membership = { members: members.split(' ').map(member), peers: peers.split(' ') };
    this.feed({ kind: 'membership', ...membership, quorate: true, configuredNodes: [] });
    return this;
  }

  agree(): this {
    this.feed({ kind: 'cib-changed', after: createCib() });
    this.feed({ kind: 'cib-agreed', agreed: true });
    return this;
  }

  receive(body, from = 'a'): void {
    this.feed({ kind: 'message', from, body });
  }

  /** Removes and returns the effects of a kind. */
  take(kind: string) {
    const taken = this.effects.filter(effect => effect.kind === kind);
    this.effects = this.effects.filter(effect => effect.kind !== kind);
    return taken;
  }

  advanceTo(time: number): void {
    for (let next = attributes.deadline(this.state); next <= time; next = attributes.deadline(this.state)) {
      this.now = next;
      this.feed({ kind: 'tick' });
    }
    this.now = time;
  }

  read(name: string, node = 'a') {
    return this.state.table.get(name)?.values.get(node);
  }
}

test('1 and 6: the value changes, and the client gets its reply, when the own message arrives', () => {
  const bench = new Bench().join('a b', 'a');
  const body = { kind: 'attribute', operation: 'update', name: 'x', value: '1' };
  bench.feed({ kind: 'client-request', client: 1, request: 1, identity: { user: 'root', groups: [] }, body });
  const own = bench.take('multicast')[0].message.body;
  bench.receive({ ...own, node: 'b' }, 'b');
  assert.deepEqual([bench.read('x'), bench.take('reply')], [undefined, []]);
  bench.receive(own);
  assert.deepEqual([bench.read('x'), bench.take('reply').length], ['1', 1]);
});

test('2: nothing is written before the tables of all peers are merged', () => {
  const bench = new Bench().join('a b').agree();
  const request = bench.take('multicast')[0].message.body;
  bench.receive(request);
  bench.receive(update('x'));
  bench.receive(bench.take('multicast')[0].message.body);
  const response = { kind: 'sync-response', syncId: request.syncId, syncedPeers: ['b'], attributes: [] };
  bench.receive({ ...response, syncId: 'earlier' }, 'b');
  assert.deepEqual(bench.take('send-to-cib'), []);
  bench.receive(response, 'b');
  assert.equal(bench.take('send-to-cib').length, 1);
});

test('3: the next pacemakerd has the saved values of the members, with or without pacemakerd', () => {
  const bench = new Bench().join('a b c', 'a');
  for (const node of ['b', 'c']) bench.receive(update('x', node));
  bench.advanceTo(1000);
  const next = new Bench(bench.take('save-attributes').at(-1).attributes).join('a b', 'a');
  assert.deepEqual([next.read('x', 'b'), next.read('x', 'c')], ['1', undefined]);
});

test('4: nothing is written without an agreed CIB, or before the last write has a result', () => {
  const bench = new Bench().join('a').agree();
  bench.feed({ kind: 'cib-agreed', agreed: false });
  bench.receive(update('x'));
  assert.deepEqual(bench.take('send-to-cib'), []);
  bench.agree();
  const [{ body }] = bench.take('send-to-cib');
  bench.receive(update('y'));
  bench.feed({ kind: 'cib-write-result', request: body.request + 7, outcome: { ok: true } });
  assert.deepEqual(bench.take('send-to-cib'), []);
  bench.feed({ kind: 'cib-write-result', request: body.request, outcome: { ok: true } });
  assert.equal(bench.take('send-to-cib').length, 1);
});

test('4: a write without a result is repeated after a minute', () => {
  const bench = new Bench().join('a').agree();
  bench.receive(update('x'));
  bench.advanceTo(59_999);
  assert.equal(bench.take('send-to-cib').length, 1);
  bench.advanceTo(60_000);
  assert.equal(bench.take('send-to-cib').length, 1);
});

test('7: the node of the client sends its write as an update, and no node undoes the write meanwhile', () => {
  for (const origin of ['a', 'b']) {
    const bench = new Bench().join('a b', 'a').agree();
    const after = createCib(element('nvpair', { id: 'x', name: 'x', value: '1' }));
    const request = { kind: 'cib', operation: 'modify' };
    bench.feed({ kind: 'client-status-write', origin, request, before: createCib(), after });
    bench.feed({ kind: 'cib-changed', after });
    const updates = bench.take('multicast').filter(({ message }) => message.body.kind === 'update');
    assert.deepEqual(
      updates.map(({ message }) => message.body),
      origin === 'a' ? [update('x')] : [],
    );
    assert.deepEqual(bench.take('send-to-cib'), []);
  }
});
