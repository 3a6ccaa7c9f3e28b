import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Bench, createRunningBench } from '../../../test/support/clusters/controller-fixture.ts';
import type { ClientRequest } from '../messages/client.ts';
import { nodeName, resourceId } from '../model/names.ts';
import { element, type XmlElement } from '../xml/element.ts';
import { parseXml } from '../xml/parse.ts';

const parse = (source: string): XmlElement => {
  const parsed = parseXml(source);
  assert.ok(parsed.ok);
  return parsed.root;
};

/** `sue` can read everything, members of the group `operators` can change `status`. */
const ACLS = parse(`<cib><configuration>
  <crm_config><cluster_property_set id="o"><nvpair id="o-a" name="enable-acl" value="true"/></cluster_property_set></crm_config>
  <acls>
    <acl_role id="reader"><acl_permission id="p1" kind="read" xpath="/cib"/></acl_role>
    <acl_role id="operator"><acl_permission id="p2" kind="write" xpath="/cib/status"/></acl_role>
    <acl_target id="sue"><role id="reader"/></acl_target>
    <acl_group id="operators"><role id="operator"/></acl_group>
  </acls></configuration></cib>`);

/** A cluster that runs the resource `r` on node `b`, and has ACLs. */
function createBench(): Bench {
  const { bench } = createRunningBench();
  bench.request('a', { kind: 'cib', operation: 'modify', input: ACLS, allowCreate: true });
  bench.run(1000);
  bench.request('a', { kind: 'attribute', operation: 'update', name: 'x', value: '1', node: nodeName('b') });
  bench.run(1000);
  assert.ok(bench.replies.every(({ ok }) => ok));
  return bench;
}

function getResult(bench: Bench, body: ClientRequest): string {
  bench.replies.length = 0;
  bench.request('a', body);
  bench.run(1000);
  const [reply] = bench.replies;
  return reply === undefined ? 'no reply' : reply.ok ? 'ok' : reply.refusal;
}

const b = nodeName('b');
const r = resourceId('r');
const device = element('primitive', { id: 'f' });

const REQUESTS: readonly (readonly [request: ClientRequest, reader: string, operator: string])[] = [
  [{ kind: 'cib', operation: 'query', section: 'resources' }, 'ok', 'no-such-object'],
  [
    { kind: 'cib', operation: 'create', section: 'nodes', input: element('node', { id: '9', uname: 'z' }) },
    'denied',
    'denied',
  ],
  [{ kind: 'attribute', operation: 'update', name: 'x', value: '2', node: b }, 'denied', 'ok'],
  [{ kind: 'attribute', operation: 'update', name: 'y', value: '2' }, 'denied', 'ok'],
  [{ kind: 'attribute', operation: 'update', name: 'p', value: '2', private: true }, 'ok', 'ok'],
  [{ kind: 'attribute', operation: 'delete', pattern: '^x$', node: 'all' }, 'denied', 'ok'],
  [{ kind: 'controller', operation: 'fail', resource: r, node: b }, 'denied', 'ok'],
  [{ kind: 'controller', operation: 'refresh', resource: r }, 'denied', 'ok'],
  [{ kind: 'controller', operation: 'ping' }, 'ok', 'ok'],
  [{ kind: 'fencer', operation: 'register-device', device }, 'denied', 'denied'],
  [{ kind: 'fencer', operation: 'history' }, 'ok', 'ok'],
];

test('ACLs apply to all requests of clients that change the CIB', () => {
  const bench = createBench();
  bench.setClientUser('a', 'sue');
  for (const [request, result] of REQUESTS)
    assert.equal(getResult(bench, request), result, JSON.stringify(request));
  assert.ok(bench.attributes('b').includes('x=1'));
  bench.setClientUser('a', 'tom', ['haclient', 'operators']);
  for (const [request, , result] of REQUESTS)
    assert.equal(getResult(bench, request), result, JSON.stringify(request));
  bench.setClientUser('a', 'eve');
  assert.equal(getResult(bench, { kind: 'cib', operation: 'query' }), 'denied');
  bench.setClientUser('a', 'hacluster');
  assert.notEqual(getResult(bench, { kind: 'fencer', operation: 'register-device', device }), 'denied');
});

test('a request cannot select elements by an XPath expression within an id', () => {
  const { bench } = createRunningBench();
  const resource = resourceId("r'] | /cib/configuration/*[name()!='x");
  const before = bench.cib().children[0];
  getResult(bench, { kind: 'controller', operation: 'refresh', resource });
  assert.equal(bench.cib().children[0], before);
});
