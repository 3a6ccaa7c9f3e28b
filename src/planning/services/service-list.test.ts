import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { fillNamedTemplate } from '../../core/crm-language/recipes/templates.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import { attribute, idOf, withAttributes, withChildren, type XmlElement } from '../../core/xml/element.ts';
import { findPlaces } from '../base/places.ts';
import { formatServiceLines, summarizeServices } from './service-list.ts';

const now = Date.UTC(2026, 0, 1);
const SHOP = { id: 'shop', unit: 'shop', ip: '192.0.2.9', 'check-url': 'http://localhost/' };

const start = (text: string): XmlElement =>
  startOnPaper(
    `node 1: n1 attributes master-server=5 server-state="synchronous standby"
node 2: n2 attributes master-server=1 server-state="standby: 3 s behind"
node 3: n3 attributes master-server=10
property cluster-infrastructure=corosync\nprimitive power stonith:fence_apc\n${text}`,
    now,
  ).cib;

function listLines(cib: XmlElement): readonly string[] {
  const { status, cluster } = schedule({ cib, now, hasOwnStatus: true });
  return formatServiceLines(summarizeServices(status, findPlaces(cluster)));
}

/** Gives the copies of `shop-unit` the result of a check, by their node. */
function withChecks(xml: XmlElement, results: Record<string, string>, node = ''): XmlElement {
  if (xml.name === 'lrm_resource' && idOf(xml) === 'shop-unit')
    return withAttributes(xml, { check: results[node] });
  const inner = xml.name === 'node_state' ? attribute(xml, 'uname') : node;
  return withChildren(
    xml,
    xml.children.map(child => withChecks(child, results, inner)),
  );
}

test('each service has one line, and a watch or a fence device has none', () => {
  const cib = start(`${fillNamedTemplate('application', SHOP).text}
location home shop 1: n2\nlocation never shop -inf: n3
primitive server ocf:pacemaker:PostgreSQL\nclone postgresql server meta promotable=true
primitive front ocf:heartbeat:IPaddr2 params ip=192.0.2.100\ncolocation near inf: front postgresql:Promoted
primitive old Dummy meta target-role=Stopped`);
  assert.deepEqual(listLines(withChecks(cib, { n2: 'serves' })).toSorted(), [
    'old          stopped',
    'postgresql   primary on n3   192.0.2.100   synchronous standby: n1; standby: n2',
    'shop         serves on n2    192.0.2.9     spare: n1',
  ]);
});

test('a stateless service is where its address is, and a copy that fails its check is no spare', () => {
  const cib = start(`${fillNamedTemplate('stateless', SHOP).text}\nlocation home shop-ip 5: n2`);
  assert.deepEqual(listLines(cib), ['shop   runs on n2   192.0.2.9   spare: n1, n3']);
  assert.deepEqual(listLines(withChecks(cib, { n1: 'not-serving', n2: 'serves', n3: 'serves' })), [
    'shop   serves on n2   192.0.2.9   spare: n3',
  ]);
  assert.deepEqual(listLines(withChecks(cib, { n1: 'serves', n2: 'not-serving', n3: 'serves' })), [
    'shop   does not serve on n2   192.0.2.9   spare: n1, n3',
  ]);
});

for (const setting of ['is-managed=false', 'maintenance=true'])
  test(`a service with ${setting} is marked, and has no spare`, () => {
    const cib = start(`primitive shop Dummy meta ${setting}`);
    assert.match(listLines(cib).join(), /^shop .* \(unmanaged\)$/);
  });

test('a copy that has not served yet is not among those that serve', () => {
  const { text } = fillNamedTemplate('application', {
    id: 'shop',
    unit: 'shop',
    copies: '3',
    'check-url': SHOP['check-url'],
  });
  const cib = withChecks(start(text), { n1: 'serves', n2: 'starting', n3: 'serves' });
  assert.deepEqual(listLines(cib), ['shop   serves on n1, n3']);
});
