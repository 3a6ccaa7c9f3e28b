import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withCheck, withObstacle } from '../../../test/support/clusters/checked-nodes.ts';
import { load, REMOTE_EXAMPLE, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { fillNamedTemplate } from '../../core/crm-language/recipes/templates.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { Planner } from '../planner.ts';
import { findRouting, listDowntimeParts } from './service-facts.ts';

const now = Date.UTC(2026, 0, 1);
const IP = '192.0.2.9';
const URL = 'http://127.0.0.1:8080/health';

const start = (text: string, ofThirdNode = ''): ClusterStatus =>
  startOnPaper(
    `node 1: n1 attributes master-db=10\nnode 2: n2 attributes master-db=5\nnode 3: n3 attributes master-db=1 ${ofThirdNode}
property stonith-enabled=false cluster-infrastructure=corosync\n${text}`,
    now,
  );

const describe = ({ cib }: ClusterStatus, id: string) => new Planner({ cib, now }).service(id);
const listAddresses = (status: ClusterStatus, id: string) =>
  describe(status, id).addresses.map(({ address }) => address);
const listVerdicts = (status: ClusterStatus, id: string) =>
  describe(status, id).nodes.map(({ verdict }) => verdict);

const formatRecipe = (name: string): string =>
  fillNamedTemplate(name, { id: 'shop', unit: 'shop', ip: IP, 'check-url': URL }).text;
const formatAddress = (id: string, ip = IP): string =>
  `primitive ${id} ocf:heartbeat:IPaddr2 params ip=${ip}`;

const DATABASE = `primitive db ocf:pacemaker:Stateful\nclone copies db meta promotable=true
${formatAddress('front')}\ncolocation near inf: front copies:Promoted`;
const GROUP = `${formatAddress('a')}\nprimitive b Dummy\ngroup site a b\nlocation home site 1: n1`;

const SERVICES = [
  {
    title: 'the recipe application',
    text: formatRecipe('application'),
    id: 'shop',
    parts: ['shop-ip', 'shop-unit'],
  },
  {
    title: 'the recipe stateless',
    text: formatRecipe('stateless'),
    id: 'shop',
    parts: ['shop-unit', 'shop-ip'],
  },
  { title: 'a database with its address', text: DATABASE, id: 'copies', parts: ['db', 'front'] },
  { title: 'a plain group', text: GROUP, id: 'site', parts: ['a', 'b'] },
];

for (const { title, text, id, parts } of SERVICES)
  test(`each part of ${title} has the facts of the whole service`, () => {
    const status = start(text);
    const facts = describe(status, id);
    assert.equal(facts.state, 'running');
    assert.deepEqual(listAddresses(status, id), [IP]);
    assert.deepEqual(
      facts.checks.map(({ url }) => url),
      text.includes(URL) ? [URL] : [],
    );
    for (const part of parts) {
      assert.deepEqual(describe(status, part), facts, part);
      assert.deepEqual(listDowntimeParts(status, part), parts, part);
    }
  });

test('a similar name, a preference and a storage below a service give no address', () => {
  const status = start(`${GROUP}
primitive web Dummy\n${formatAddress('web-ip', '192.0.2.10')}\ncolocation rather 100: web-ip web
primitive disk Dummy\ncolocation on-disk inf: site disk`);
  assert.deepEqual(listAddresses(status, 'web'), []);
  assert.deepEqual(listAddresses(status, 'disk'), []);
});

test('an address that follows the first one belongs to the service', () => {
  const status = start(`${DATABASE}\n${formatAddress('six', 'fd00::9')}\ncolocation both inf: six front`);
  assert.deepEqual(listAddresses(status, 'db'), [IP, 'fd00::9']);
  assert.equal(describe(status, 'six').id, 'copies');
});

test('two services with one address do not share their downtime', () => {
  const status = start(`${formatAddress('vip')}\nprimitive web Dummy\nprimitive mail Dummy
colocation one inf: web vip\ncolocation two inf: mail vip`);
  assert.deepEqual(listDowntimeParts(status, 'web'), ['web', 'vip']);
  assert.deepEqual(listDowntimeParts(status, 'vip'), ['vip']);
});

test('the clients of a clone reach it at the node of its address', () =>
  assert.deepEqual(findRouting(start(DATABASE), 'db'), {
    cloned: ['db'],
    addresses: [{ resource: 'front', node: 'n1' }],
  }));

test('a member that is switched off is no downtime, unless the whole service is', () => {
  const withMeta = (id: string) => start(GROUP.replace(id, `${id} meta target-role=Stopped`));
  assert.deepEqual(listDowntimeParts(withMeta('b Dummy'), 'site'), ['a']);
  assert.deepEqual(listDowntimeParts(withMeta('site a b'), 'site'), ['a', 'b']);
  assert.equal(describe(withMeta('site a b'), 'site').state, 'off');
});

test('a fence device has no downtime, and a bundle has that of its primitive', () => {
  const status = startOnPaper(REMOTE_EXAMPLE, now);
  assert.deepEqual(listDowntimeParts(status, 'power'), []);
  assert.deepEqual(listDowntimeParts(status, 'pods'), ['db']);
  assert.deepEqual(
    describe(status, 'db').nodes.flatMap(({ node, verdict }) =>
      verdict === 'barred' ? [] : `${node} ${verdict}`,
    ),
    ['node2 primary', 'node3 replica'],
  );
});

test('a database without its address is down', () => {
  const { state, missing } = describe(
    start(`${DATABASE}\nlocation never front rule -inf: defined #uname`),
    'db',
  );
  assert.equal(state, 'down');
  assert.deepEqual(missing, ['front']);
});

test('the URL of a check has no secret', () => {
  const status = start('primitive web Dummy meta check-url="http://localhost/alive?token=swordfish"');
  assert.equal(describe(status, 'web').checks[0].url, 'http://localhost/alive?token=******');
});

test('a spare node is ready only after a check without an obstacle', () => {
  const unchecked = start(GROUP);
  assert.deepEqual(listVerdicts(unchecked, 'site'), ['runs', 'unchecked', 'unchecked']);

  const checked = withObstacle(withCheck(unchecked, 'n2'), 'b', 'n3', '/bin/b is missing');
  assert.deepEqual(listVerdicts(checked, 'site'), ['runs', 'ready', 'unready']);
  assert.deepEqual(describe(checked, 'a').nodes[2].findings, ['/bin/b is missing on n3']);
});

test('a check from before the service, or before a change of it, makes no node ready', () => {
  const early = withCheck(start(GROUP), 'n2', { time: now - 60_000 });
  assert.equal(listVerdicts(early, 'site')[1], 'unchecked');

  const facts = [{ kind: 'test', name: 'route', value: 'passed' }];
  const checked = withCheck(start(GROUP), 'n2', { services: [{ id: 'a', facts }] });
  assert.equal(listVerdicts(checked, 'site')[1], 'ready');
  const changed = readClusterStatus({ cib: load(checked.cib, formatAddress('a', '198.51.100.9')), now });
  assert.equal(listVerdicts(changed, 'site')[1], 'unchecked');
});

test('a ban, a standby and the roles of a database have verdicts of their own', () => {
  const status = start(`${GROUP}\nlocation ban site -inf: n2`, 'standby=on');
  assert.deepEqual(listVerdicts(status, 'site'), ['runs', 'barred', 'unavailable']);
  assert.deepEqual(listVerdicts(start(DATABASE), 'front'), ['primary', 'replica', 'replica']);
});
