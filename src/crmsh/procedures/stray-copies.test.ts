import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withCheck } from '../../../test/support/clusters/checked-nodes.ts';
import { ProcedureSite } from '../../../test/support/hosts/procedure-site.ts';
import { child, childrenNamed, element } from '../../core/xml/element.ts';
import { planProcedure } from '../../planning/procedures/procedure.ts';
import { listNodesToCheck } from '../../planning/procedures/stray-copies.ts';

const DISK = 'ocf:heartbeat:Filesystem params device=/dev/shop directory=/srv/shop fstype=ext4';
const REFUSAL = /shop runs on a outside the cluster, and without the disk of files.*"systemctl stop shop"/;

/** The group `files` runs on b, and the check of a has found its unit. */
function createSite({ count = 2, firstMember = DISK } = {}): ProcedureSite {
  const site = new ProcedureSite(count);
  site.cluster.configure(`primitive first ${firstMember}; primitive shop systemd:shop
group files first shop; location files-home files 50: b`);

  const findings = [{ level: 'warning', text: 'the unit shop.service is active', isStray: true }];
  site.cluster.run(2000);
  const { cib } = withCheck(site.readStatus(), 'a', { services: [{ id: 'shop', findings }] });
  const input = element('status', {}, childrenNamed(child(cib, 'status'), 'node_check'));
  site.cluster.request(site.cluster.node('a'), {
    kind: 'cib',
    operation: 'modify',
    section: 'status',
    input,
  });
  return site;
}

test('a switchover refuses a target with a stray copy of its unit, unless it is forced', async () => {
  const site = createSite();
  const before = site.readConfiguration();
  for (const words of ['files', 'files a', 'files a --plan']) {
    const { status, errors } = await site.crm(`resource switchover ${words}`);
    assert.equal(status, 1);
    assert.match(errors, REFUSAL);
  }
  assert.equal(site.readConfiguration(), before);

  const { cib, now } = site.readStatus();
  const forced = planProcedure({ cib, now }, { kind: 'switchover', resource: 'files', isForced: true });
  assert.deepEqual(forced.steps, ['move files from b to a']);
});

test('a switchover without a target chooses another node', async () =>
  assert.match(
    (await createSite({ count: 3 }).crm('resource switchover files --watch 0')).output,
    /files is on c/,
  ));

test('a unit without a disk is neither checked nor refused', async () => {
  const site = createSite({ firstMember: 'ocf:pacemaker:Dummy' });
  assert.deepEqual(listNodesToCheck(site.readStatus(), { kind: 'switchover', resource: 'files' }), []);
  assert.equal((await site.crm('resource switchover files a --watch 0')).status, 0);
});

test('the possible targets are checked', () => {
  const status = createSite({ count: 3 }).readStatus();
  const list = (node?: string) => listNodesToCheck(status, { kind: 'switchover', resource: 'files', node });
  assert.deepEqual([list(), list('c'), list('b')], [['a', 'c'], ['c'], []]);
});
