import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withCheck } from '../../../test/support/clusters/checked-nodes.ts';
import { ProcedureSite } from '../../../test/support/hosts/procedure-site.ts';
import { child, childrenNamed, element } from '../../core/xml/element.ts';

const DISK = 'ocf:heartbeat:Filesystem params device=/dev/shop directory=/srv/shop fstype=ext4';
const WARNING =
  /WARNING: shop runs on a outside the cluster, and without its disk; this stops it, and mounts first/;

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

for (const command of [
  'resource switchover files a --watch 0',
  'configure location there files inf: a',
  'node standby b',
])
  test(`"${command}" names the stray copy on its target`, async () => {
    const { status, errors } = await createSite().crm(command);
    assert.match(errors, WARNING);
    assert.equal(status, 0);
  });

test('a switchover without a target chooses another node', async () =>
  assert.match(
    (await createSite({ count: 3 }).crm('resource switchover files --watch 0')).output,
    /files is on c/,
  ));

test('a unit without a disk is not named', async () => {
  const site = createSite({ firstMember: 'ocf:pacemaker:Dummy' });
  assert.doesNotMatch(
    (await site.crm('resource switchover files a --watch 0')).errors,
    /outside the cluster/,
  );
});
