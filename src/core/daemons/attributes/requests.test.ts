import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatSet } from '../../../../test/support/clusters/stated-cluster.ts';
import { LoneAttributes, update } from '../../../../test/support/machines/lone-attributes.ts';
import { attribute } from '../../xml/element.ts';
import { parseXml } from '../../xml/parse.ts';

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
  const bench = new LoneAttributes().join('a b', 'a');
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
  const bench = new LoneAttributes().join('a b', 'a');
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
    const bench = new LoneAttributes().join('0 a b', peers);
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
  const bench = new LoneAttributes().join('a');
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

test('a request whose message does not return is refused after 30 s, and each request has one reply', () => {
  const bench = new LoneAttributes().join('a');
  const body = { operation: 'update', name: 'x', value: '1' };
  request(bench, body);
  bench.feed({ kind: 'client-request', client: 1, request: 2, identity: { user: 'root' }, body });
  bench.feed({ kind: 'tick' });
  assert.deepEqual(bench.take('reply'), []);
  bench.advanceTo(30_000);
  bench.receive(bench.take('multicast')[0].message.body);
  assert.deepEqual(
    bench.take('reply').map(({ reply }) => reply.refusal),
    ['timeout'],
  );
});

for (const [cause, end] of [
  ['its delay', bench => bench.advanceTo(5000)],
  ['a refresh', bench => assert.equal(request(bench, { operation: 'refresh' }), 'ok')],
])
  test(`a damped value is written after ${cause}, and not after the same dampening`, () => {
    const bench = new LoneAttributes().join('a').agree();
    for (const value of ['1', '2'])
      request(bench, { operation: 'update-both', name: 'x', value, dampening: 5000 });
    bench.advanceTo(4999);
    assert.deepEqual(bench.take('send-to-cib'), []);
    end(bench);
    assert.equal(bench.take('send-to-cib').length, 1);
  });

test('a wrong pattern is refused, and the deletion of an absent attribute creates none', () => {
  const bench = new LoneAttributes().join('a');
  request(bench, { operation: 'delete', name: 'x' });
  assert.equal(request(bench, { operation: 'query', name: 'x' }), 'no-such-object');
  assert.equal(request(bench, { operation: 'delete', pattern: '(' }), 'invalid');
});

test('the write of another daemon is sent to the cluster', () => {
  const bench = new LoneAttributes().join('a');
  bench.feed({ kind: 'attribute-write', body: { operation: 'update', name: 'x', value: '1' } });
  assert.deepEqual(bench.take('multicast')[0].message.body, update('x'));
});

const REMOTE = '<resources><primitive id="far" class="ocf" provider="pacemaker" type="remote"/></resources>';

test('the values of a remote node outlast a restart of pacemakerd', () => {
  const bench = new LoneAttributes([{ name: 'x', values: [['far', '1']], failures: [] }]);
  bench.feed({ kind: 'cib-changed', after: readCib(REMOTE) });
  assert.equal(bench.join('a').read('x', 'far'), '1');
});

test('values are written for each node of the CIB, but not under the former name of a member', () => {
  const bench = new LoneAttributes().join('a');
  for (const node of ['a', 'former', 'offline', 'far', 'unlisted', 'unknown'])
    bench.receive(update('x', node));
  const nodes = '<nodes><node id="a" uname="former"/><node id="2" uname="offline"/></nodes>';
  bench.feed({
    kind: 'cib-changed',
    after: readCib(nodes + REMOTE, '<node_state id="3" uname="unlisted"/>'),
  });
  bench.feed({ kind: 'cib-agreed', agreed: true });
  const states = bench.take('send-to-cib')[0].body.body.input.children;
  assert.deepEqual(
    states.map(state => attribute(state, 'id')),
    ['a', '2', 'far', '3'],
  );
  assert.deepEqual(
    states.filter(state => attribute(state, 'remote_node')),
    [states[2]],
  );
});

test('a negative amount is added to the present value', () => {
  const bench = new LoneAttributes().join('a');
  for (const value of ['5', 'value+=-2']) request(bench, { operation: 'update', name: 'x', value });
  assert.equal(bench.read('x', 'a'), '3');
});

test('two decrements that are sent before either arrives both count', () => {
  const bench = new LoneAttributes().join('a');
  request(bench, { operation: 'update', name: 'x', value: '5' });

  const body = { operation: 'update', name: 'x', value: 'value+=-2' };
  for (const client of [1, 2])
    bench.feed({ kind: 'client-request', client, request: 2, identity: { user: 'root', groups: [] }, body });
  const updates = bench.take('multicast').map(({ message }) => message.body);
  for (const update of updates) bench.receive(update);
  assert.equal(bench.read('x', 'a'), '1');
});
