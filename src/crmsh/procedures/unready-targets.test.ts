import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withObstacle } from '../../../test/support/clusters/checked-nodes.ts';
import { ProcedureSite } from '../../../test/support/hosts/procedure-site.ts';
import { child, childrenNamed, element } from '../../core/xml/element.ts';

const WARNING =
  /^WARNING: web would move to a, which is not ready: \/usr\/bin\/web is missing on a \(checked \d+ min ago\)$/m;

function createSite(answer?: string): ProcedureSite {
  const site = new ProcedureSite();
  const { cib } = withObstacle(site.readStatus(), 'web', 'a', '/usr/bin/web is missing');
  const input = element('status', {}, childrenNamed(child(cib, 'status'), 'node_check'));
  site.cluster.request(site.cluster.node('a'), {
    kind: 'cib',
    operation: 'modify',
    section: 'status',
    input,
  });
  site.answer = answer;
  return site;
}

for (const line of ['resource switchover web', 'node drain b', 'cluster roll patch'])
  test(`"${line}" warns of a node that is not ready, and asks only on a terminal`, async () => {
    const site = createSite('n');
    const before = site.readConfiguration();
    assert.match((await site.crm(`${line} --plan`)).errors, WARNING);
    assert.equal((await site.crm(line)).status, 1);
    assert.equal(site.readConfiguration(), before);
    site.answer = undefined;
    const { status, errors } = await site.crm(`${line} --watch 0`);
    assert.equal(status, 0);
    assert.match(errors, WARNING);
  });

test('a roll warns of a lost carrier on the host that it drains first', async () => {
  const site = new ProcedureSite();
  site.cluster.configure('primitive watch ocf:pacemaker:carrier params ip=192.0.2.9; clone watches watch');
  site.cluster.request(site.cluster.node('a'), {
    kind: 'attribute',
    operation: 'update',
    name: 'carrier',
    value: '0',
  });
  site.cluster.run(2000);
  assert.match((await site.crm('cluster roll patch --plan')).errors, /web would move to a.*no carrier/);
});

test('the move of another service to that node gets no warning', async () => {
  assert.equal((await createSite('n').crm('resource switchover db a --plan')).errors, '');
});
