/** The commands on a group whose last members do not run. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DeploySite } from '../../../test/support/hosts/deploy-site.ts';
import { nodeName } from '../../core/model/names.ts';

const define = (id: string, meta = ''): string =>
  `primitive ${id} ocf:pacemaker:Dummy op monitor interval=5s ${meta && `meta ${meta}`}`;

function createSite(statements: string): DeploySite {
  const site = new DeploySite('single');
  site.cluster.configure(statements);
  site.cluster.run(10_000);
  return site;
}

const GROUP = 'group shop shop-ip shop-unit cache';

function createSiteWithFailedCache(meta: string, nodes = ['a', 'b']): DeploySite {
  const site = createSite(`${define('cache', meta)}; ${GROUP}`);
  for (const node of nodes) {
    const attribute = { name: 'fail-count-cache#start_0', value: 'INFINITY', node: nodeName(node) };
    const request = { kind: 'attribute', operation: 'update', ...attribute } as const;
    assert.ok(site.cluster.request(site.cluster.node('a'), request).ok);
  }
  site.cluster.run(60_000);
  assert.deepEqual(site.cluster.locate('cache'), []);
  return site;
}

const STOPPED = define('cache', 'target-role=Stopped');
const SITUATIONS = {
  'a stopped last member': () => createSite(`${STOPPED}; ${GROUP}`),
  'a member behind a stopped one': () => createSite(`${STOPPED}; ${define('mail')}; ${GROUP} mail`),
  'a failed optional member': () => createSiteWithFailedCache('critical=false'),
};

for (const [situation, create] of Object.entries(SITUATIONS)) {
  test(`${situation} takes no spare node away, and prevents no switchover`, async () => {
    const site = create();
    assert.match((await site.crm('service list')).output, /^shop .* spare: a\b/m);

    const { status, output, errors } = await site.crm('resource switchover shop a');
    assert.equal(status, 0, output + errors);
    assert.deepEqual(site.cluster.locate('shop-unit'), ['a']);
  });

  test(`${situation} prevents no deployment`, async () => {
    const site = create();
    const { status, output, errors } = await site.crm('service deploy shop "install 2"');
    assert.equal(status, 0, output + errors);
    assert.deepEqual(site.served, ['1 on b', '2 on a']);
  });
}

test('the list has the node of a service that lacks only an optional member', async () => {
  const { output } = await createSiteWithFailedCache('critical=false').crm('service list');
  assert.match(output, /^shop +serves on b \(cache down\) +192\.0\.2\.80 +spare: a$/m);
});

test('a service that lacks another member is down, and has no spare where that member has failed', async () => {
  const { output } = await createSiteWithFailedCache('').crm('service list');
  assert.match(output, /^shop +down +192\.0\.2\.80$/m);
});

test('a switchover after which only an optional member fails does not call the service down', async () => {
  const site = createSiteWithFailedCache('critical=false', ['b']);
  site.cluster.misbehave('cache', 'start', 'a', { startFailureShare: 1 });
  const { errors } = await site.crm('resource switchover shop a');
  assert.match(errors, /the start of cache has failed on a\nERROR: shop runs without cache;/);
});
