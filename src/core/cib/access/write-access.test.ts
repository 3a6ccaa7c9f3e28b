import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../../base/time.ts';
import { parseXml } from '../../xml/parse.ts';
import { areAclsEnabled, ROLE_USER_PREFIX } from './permissions.ts';
import { canWriteSection } from './write-access.ts';

test('the user of a role has only its permissions, also while ACLs are off', () => {
  const parsed = parseXml(`<cib><configuration><acls>
    <acl_role id="whole"><acl_permission kind="write" xpath="/cib/status"/></acl_role>
    <acl_role id="part"><acl_permission kind="write" xpath="/cib/status/*"/></acl_role>
    </acls></configuration><status><node_state/></status></cib>`);
  assert.ok(parsed.ok);
  assert.equal(areAclsEnabled(parsed.root, instant(0)), false);
  const names = ['alice', ...['whole', 'part', 'missing'].map(id => `${ROLE_USER_PREFIX}${id}`)];
  assert.deepEqual(
    names.filter(name => canWriteSection(parsed.root, 'status', { name }, instant(0))),
    ['alice', `${ROLE_USER_PREFIX}whole`],
  );
});
