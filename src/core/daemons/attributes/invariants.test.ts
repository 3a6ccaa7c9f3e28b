/** The numbered invariants of `attributes.ts`, on one node whose messages the test delivers. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TEST_HOST } from '../../../testing/host-properties.ts';
import { formatSet } from '../../../testing/stated-cluster.ts';
import { Random } from '../../base/random.ts';
import { instant } from '../../base/time.ts';
import { nodeId, nodeName } from '../../model/names.ts';
import { attribute, element } from '../../xml/element.ts';
import { parseXml } from '../../xml/parse.ts';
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
    const bench = new Bench().join('a');
    bench.feed({ kind: 'client-status-write', origin: 'a', request, before: BEFORE, after });
    const sent = bench
      .take('multicast')
      .map(({ message: { body } }) => (body.names ? `${body.operation} ${body.names.name}` : body.kind));
    assert.deepEqual(sent, expected.length === 0 ? [] : [...expected, 'refresh']);
  });

/** Delivers the messages of the request. Returns the refusal, or the values of a query. */
function request(bench, body, user = 'root') {
  bench.feed({ kind: 'client-request', client: 1, request: 1, identity: { user, groups: [] }, body });
  for (const { message } of bench.take('multicast')) bench.receive(message.body);
  const [{ reply }] = bench.take('reply');
  return reply.refusal ?? reply.output?.children.map(formatValue).join(' ') ?? 'ok';
}

const formatValue = entry =>
  `${attribute(entry, 'name')}[${attribute(entry, 'host')}]=${attribute(entry, 'value') ?? ''}`;

test('a query selects by name, pattern and node, and sorts its values', () => {
  const bench = new Bench().join('a b', 'a');
  for (const message of [update('y', 'b'), update('x', 'b'), update('x')]) bench.receive(message);
  for (const [query, expected] of [
    [{ name: 'x' }, 'x[a]=1'],
    [{ name: 'x', node: 'B' }, 'x[b]=1'],
    [{ name: 'y' }, 'y[a]='],
    [{ name: 'z' }, 'no-such-object'],
    [{ pattern: '.', node: 'all' }, 'x[a]=1 x[b]=1 y[b]=1'],
    [{ pattern: 'y' }, 'no-such-object'],
    [{}, 'invalid'],
  ])
    assert.equal(request(bench, { operation: 'query', ...query }), expected);
});

const readCib = (configuration, status = '') =>
  parseXml(`<cib><configuration>${configuration}</configuration><status>${status}</status></cib>`).root;
const formatState = (node, pairs, more = '') =>
  `<node_state id="${node}" uname="${node}" ${more}><transient_attributes id="${node}">${formatSet('instance_attributes', node, pairs)}</transient_attributes></node_state>`;

test('a client changes only the attributes that its ACL lets it write, and private ones', () => {
  const bench = new Bench().join('a b', 'a');
  for (const node of ['a', 'b']) bench.receive(update('x', node));
  const configuration = `<crm_config>${formatSet('cluster_property_set', 'o', { 'enable-acl': 'true' })}</crm_config>
    <acls><acl_target id="ann"><role id="r"/></acl_target><acl_role id="r"><acl_permission id="p" kind="read" xpath="/cib"/>
    <acl_permission id="q" kind="write" xpath="//node_state[@id='a']"/></acl_role></acls>`;
  bench.feed({
    kind: 'cib-changed',
    after: readCib(configuration, formatState('a', { x: 1 }) + formatState('b', { x: 1 })),
  });
  for (const [body, expected] of [
    [{ node: 'a' }, 'ok'],
    [{}, 'denied'],
    [{ name: 'new' }, 'denied'],
    [{ node: 'all' }, 'denied'],
    [{ operation: 'delete', name: undefined, pattern: '^x' }, 'denied'],
    [{ private: true }, 'denied'],
    [{ name: 'note', private: true }, 'ok'],
    [{ operation: 'query' }, 'x[b]=1'],
  ])
    assert.equal(
      request(bench, { operation: 'update', name: 'x', node: 'b', value: '2', ...body }, 'ann'),
      expected,
      JSON.stringify(body),
    );
});

test('the first peer sends an alert for each changed attribute of a peer, without a password', () => {
  const create = pairs =>
    readCib(
      '<alerts><alert id="m" path="/mail"><select><select_attributes/></select></alert></alerts>',
      formatState('a', pairs) + formatState('b', pairs),
    );
  const listAlerts = peers => {
    const bench = new Bench().join('0 a b', peers);
    bench.feed({
      kind: 'cib-changed',
      before: create({ same: 1, old: 1 }),
      after: create({ same: 1, passwd: 'x' }),
    });
    return bench.take('send-to-executor').map(effect => JSON.stringify(effect));
  };
  const [deletion, addition, ...others] = listAlerts('a');
  assert.match(deletion, /attribute_name":"old"/);
  assert.match(addition, /attribute_value":"\*{6}"/);
  assert.deepEqual(others, []);
  assert.deepEqual(listAlerts('0 a'), []);
});

test('a change is published and logged, a password without its value, and a private one is not logged', () => {
  const bench = new Bench().join('a');
  for (const body of [
    { name: 'x', dampening: 5000 },
    { name: 'master-db' },
    { name: 'cpu', utilization: true },
    { name: 'note', private: true },
  ])
    request(bench, { operation: 'update', value: '1', ...body });
  assert.deepEqual(
    bench.take('log').map(({ level, text }) => `${level}: ${text}`),
    [
      'notice: Setting x[a] in instance_attributes: (unset) -> 1 with 5s write delay',
      'info: Setting master-db[a] in instance_attributes: (unset) -> 1',
      'notice: Setting cpu[a] in utilization: (unset) -> 1',
    ],
  );
  assert.equal(formatValue(bench.take('publish')[0].body), 'x[a]=1');
  bench.receive(update('passwd'));
  assert.match(bench.take('log')[0].text, /-> \*{6}$/);
});
