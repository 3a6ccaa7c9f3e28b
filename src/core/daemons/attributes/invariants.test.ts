/** The numbered invariants of `attributes.ts`, on one node whose messages the test delivers. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createCib, LoneAttributes, update } from '../../../../test/support/machines/lone-attributes.ts';
import { element } from '../../xml/element.ts';

test('1 and 6: the value changes, and the client gets its reply, when the own message arrives', () => {
  const bench = new LoneAttributes().join('a b', 'a');
  const body = { kind: 'attribute', operation: 'update', name: 'x', value: '1' };
  bench.feed({ kind: 'client-request', client: 1, request: 1, identity: { user: 'root', groups: [] }, body });
  const own = bench.take('multicast')[0].message.body;
  bench.receive({ ...own, node: 'b' }, 'b');
  assert.deepEqual([bench.read('x'), bench.take('reply')], [undefined, []]);
  bench.receive(own);
  assert.deepEqual([bench.read('x'), bench.take('reply').length], ['1', 1]);
});

test('2: nothing is written before the tables of all peers are merged', () => {
  const bench = new LoneAttributes().join('a b').agree();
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
  const bench = new LoneAttributes().join('a b c', 'a');
  for (const node of ['b', 'c']) bench.receive(update('x', node));
  bench.advanceTo(1000);
  const next = new LoneAttributes(bench.take('save-attributes').at(-1).attributes).join('a b', 'a');
  assert.deepEqual([next.read('x', 'b'), next.read('x', 'c')], ['1', undefined]);
});

test('4: nothing is written without an agreed CIB, or before the last write has a result', () => {
  const bench = new LoneAttributes().join('a').agree();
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
  const bench = new LoneAttributes().join('a').agree();
  bench.receive(update('x'));
  bench.advanceTo(59_999);
  assert.equal(bench.take('send-to-cib').length, 1);
  bench.advanceTo(60_000);
  assert.equal(bench.take('send-to-cib').length, 1);
});

test('7: the node of the client sends its write as an update, and no node undoes the write meanwhile', () => {
  for (const origin of ['a', 'b']) {
    const bench = new LoneAttributes().join('a b', 'a').agree();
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

const pair = (name, value = '1') => element('nvpair', { id: name, name, value });
const STATUS = createCib().children[0];
const BEFORE = createCib(pair('x'), pair('shutdown'), pair('#feature-set'));

for (const [title, request, expected, after = createCib()] of [
  ['the deletion of all attributes spares those of the daemons', { operation: 'delete' }, ['delete x']],
  [
    'the deletion of one attribute counts for any name',
    { operation: 'delete' },
    ['delete shutdown'],
    createCib(pair('x'), pair('#feature-set')),
  ],
  [
    'the deletion of a node_state changes no attribute',
    { operation: 'delete' },
    [],
    element('cib', {}, [element('status')]),
  ],
  ['an erasure changes no attribute', { operation: 'erase' }, []],
  ['a replaced status changes no attribute', { operation: 'replace', input: STATUS }, []],
  [
    'a CIB of another version changes no attribute',
    { operation: 'replace', input: element('cib', { epoch: 9 }, [STATUS]) },
    [],
  ],
  ['a CIB without a status changes no attribute', { operation: 'replace', input: element('cib') }, []],
  [
    'a copy with an operation history changes no attribute',
    { operation: 'modify', input: element('node_state', {}, [element('lrm')]) },
    [],
  ],
  ['an edit of the present CIB counts', { operation: 'replace', input: createCib() }, ['delete x']],
  ['a replaced node_state counts', { operation: 'replace', input: STATUS.children[0] }, ['delete x']],
  [
    'a modified status counts',
    { operation: 'modify', input: STATUS },
    ['update y', 'delete x'],
    createCib(pair('y'), pair('shutdown'), pair('#feature-set')),
  ],
])
  test(`7: ${title}`, () => {
    const bench = new LoneAttributes().join('a');
    bench.feed({ kind: 'client-status-write', origin: 'a', request, before: BEFORE, after });
    const sent = bench
      .take('multicast')
      .map(({ message: { body } }) => (body.names ? `${body.operation} ${body.names.name}` : body.kind));
    assert.deepEqual(sent, expected.length === 0 ? [] : [...expected, 'refresh']);
  });

test('2: a table is outdated until its node has quorum, and all members are its peers', () => {
  assert.ok(new LoneAttributes().join('a', 'a', false).state.isOutdated);
  assert.ok(new LoneAttributes().join('a b', 'a').state.isOutdated);
  assert.ok(!new LoneAttributes().join('a').state.isOutdated);
});

const respond = (bench, from, more = {}) =>
  bench.receive({ kind: 'sync-response', syncId: 's', syncedPeers: [from], attributes: [], ...more }, from);

function beginMerge(members, peers) {
  const bench = new LoneAttributes().join(members, peers);
  bench.receive({ kind: 'sync-request', syncId: 's' });
  return bench;
}

test('2: a merge of outdated tables stays outdated while a member is missing', () => {
  for (const isOutdated of [true, false]) {
    const bench = beginMerge('a b c', 'a b');
    respond(bench, 'a', { isOutdated: true });
    respond(bench, 'b', { isOutdated });
    assert.equal(bench.state.isOutdated, isOutdated);
  }
});

test('2: the response of a peer does not count for its next incarnation, and each merge has its own id', () => {
  const bench = beginMerge('a b c');
  respond(bench, 'b');
  bench.join('a b c', 'a c').join('a b c');
  for (const peer of ['a', 'c']) respond(bench, peer);
  assert.deepEqual(bench.state.syncedPeers, ['a']);
  const requests = bench.take('multicast').filter(({ message }) => message.body.kind === 'sync-request');
  assert.equal(new Set(requests.map(({ message }) => message.body.syncId)).size, 3);
});

test('2: of equal groups, the first by name gives the value and its settings, and the change is published', () => {
  const bench = beginMerge('a b c', 'a b').join('a b c', 'a b');
  for (const peer of ['b', 'a'])
    respond(bench, peer, {
      attributes: [{ name: 'x', private: true, values: [['c', `of ${peer}`]], failures: [] }],
    });
  assert.deepEqual(
    bench.take('publish').map(({ body }) => body),
    [element('attribute', { name: 'x', host: 'c', value: 'of a' })],
  );
  assert.ok(bench.state.table.get('x').private);
});

test('3: a cleared node loses its values and its recorded failures', () => {
  const bench = new LoneAttributes().join('a');
  const failure = {
    kind: 'failure',
    node: 'a',
    operation: 'web#start_0',
    failureId: 'f',
    count: '1',
    epochSeconds: 1,
  };
  bench.receive(failure);
  bench.receive({ kind: 'update', operation: 'delete', names: { pattern: 'web' }, node: 'a' });
  bench.receive(update('x'));
  bench.take('publish');
  bench.feed({ kind: 'clear-node', node: 'a' });
  bench.receive(bench.take('multicast')[0].message.body);
  assert.deepEqual(
    bench.take('publish').map(({ body }) => body),
    [element('attribute', { name: 'x', host: 'a' })],
  );
  bench.receive(failure);
  assert.equal(bench.read('fail-count-web#start_0', 'a'), '1');
});

test('4: a value that disappears from the CIB is written again, and only the failure of that write is logged', () => {
  const bench = new LoneAttributes().join('a');
  bench.receive(update('x'));
  bench.feed({ kind: 'cib-changed', after: createCib(pair('x')) });
  bench.feed({ kind: 'cib-agreed', agreed: true });
  bench.feed({ kind: 'cib-changed', after: createCib() });
  const [{ body }] = bench.take('send-to-cib');
  bench.effects = [];
  bench.feed({ kind: 'tick' });
  const outcome = { ok: false, message: 'full' };
  bench.feed({ kind: 'cib-write-result', request: body.request + 1, outcome });
  assert.deepEqual(bench.effects, []);
  bench.feed({ kind: 'cib-write-result', request: body.request, outcome });
  assert.match(bench.take('log')[0].text, /cannot write attributes to the CIB: full/);
});

test('4: two writes are repeated if one has no result', () => {
  const bench = new LoneAttributes().join('a');
  bench.receive(update('x'));
  bench.feed({ kind: 'cib-changed', after: createCib(pair('old')) });
  bench.feed({ kind: 'cib-agreed', agreed: true });
  bench.feed({
    kind: 'cib-write-result',
    request: bench.take('send-to-cib')[0].body.request,
    outcome: { ok: true },
  });
  bench.advanceTo(60_000);
  assert.equal(bench.take('send-to-cib').length, 2);
});
