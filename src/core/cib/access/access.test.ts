import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../../base/time.ts';
import type { XmlElement } from '../../xml/element.ts';
import { formatXml } from '../../xml/format.ts';
import { parseXml } from '../../xml/parse.ts';
import type { CibCall } from '../call.ts';
import { performCall } from '../perform-call.ts';
import { formatAccess, mapAccess } from './format-access.ts';

const parseRoot = (source: string): XmlElement => {
  const result = parseXml(source);
  assert.ok(result.ok, source);
  return result.root;
};

const NOW = instant(0);

/** The user `sue` has one role with the given permissions. */
const createCib = (permissions: string): XmlElement =>
  parseRoot(`<cib validate-with="pacemaker-3.9" epoch="1"><configuration>
    <crm_config><cluster_property_set id="s"><nvpair id="o" name="enable-acl" value="true"/></cluster_property_set></crm_config>
    <resources><primitive id="a" type="x"><meta_attributes id="a-m"><nvpair id="a1" name="n" value="1"/></meta_attributes></primitive><primitive id="b" type="x"/></resources>
    <acls><acl_target id="sue"><role id="r"/></acl_target><acl_role id="r">${permissions}</acl_role></acls>
  </configuration></cib>`);

const permission = (kind: string, reference: string): string =>
  `<acl_permission kind="${kind}" reference="${reference}"/>`;
const sectionPermission = (kind: string): string => `<acl_permission kind="${kind}" xpath="//resources"/>`;

/** The output of a call by a user, or the refusal. */
function callAs(name: string, permissions: string, call: CibCall): string {
  const caller = { user: { name }, now: NOW };
  const outcome = performCall(createCib(permissions), call, { validate: () => [] }, caller);
  if (!outcome.ok) return outcome.refusal;
  return outcome.output === undefined ? 'ok' : formatXml(outcome.output);
}

const QUERY: CibCall = { operation: 'query', section: 'resources' };
const modify = (input: string): CibCall => ({
  operation: 'modify',
  section: 'resources',
  allowCreate: true,
  input: parseRoot(input),
});
const remove = (input: string): CibCall => ({ operation: 'delete', input: parseRoot(input) });

const TABLE: readonly (readonly [title: string, permissions: string, call: CibCall, result: string])[] = [
  ['nothing is readable without permissions', '', QUERY, 'denied'],
  ['an unreadable section does not exist', permission('read', 's'), QUERY, 'no-such-object'],
  [
    'unreadable parents of readable elements have only an id',
    permission('read', 'a1'),
    QUERY,
    '<resources><primitive id="a"><meta_attributes id="a-m"><nvpair id="a1" name="n" value="1"/></meta_attributes></primitive></resources>',
  ],
  [
    'a denied element is hidden in a readable section',
    sectionPermission('read') + permission('deny', 'a'),
    QUERY,
    '<resources><primitive id="b" type="x"/></resources>',
  ],
  ['a reader cannot write', sectionPermission('read'), modify('<primitive id="a" type="y"/>'), 'denied'],
  ['a writer can write', sectionPermission('write'), modify('<primitive id="a" type="y"/>'), 'ok'],
  [
    'a permission to read does not limit that of the parent to write',
    sectionPermission('write') + permission('read', 'a'),
    modify('<primitive id="a" type="y"/>'),
    'ok',
  ],
  [
    'a denied element cannot be written in a writable section',
    sectionPermission('write') + permission('deny', 'a'),
    modify('<primitive id="a" type="y"/>'),
    'denied',
  ],
  ['a reader cannot delete', sectionPermission('read'), remove('<primitive id="a"/>'), 'denied'],
  [
    'a change without effect is permitted',
    permission('read', 'a'),
    modify('<primitive id="a" type="x"/>'),
    'ok',
  ],
  [
    'parents of permitted elements can be created',
    '<acl_permission kind="write" object-type="nvpair"/>',
    modify(
      '<primitive id="b"><meta_attributes id="m"><nvpair id="n" name="n"/></meta_attributes></primitive>',
    ),
    'ok',
  ],
  [
    'other elements cannot be created',
    '<acl_permission kind="write" object-type="nvpair"/>',
    modify('<primitive id="b"><meta_attributes id="m" score="5"/></primitive>'),
    'denied',
  ],
  [
    'permissions cannot be extended by their user',
    permission('read', 'a'),
    { operation: 'create', section: 'acls', input: parseRoot('<acl_role id="new"/>') },
    'denied',
  ],
];

for (const [title, permissions, call, result] of TABLE) {
  test(title, () => assert.equal(callAs('sue', permissions, call), result));
}

test('root is not restricted', () => {
  assert.equal(callAs('root', '', modify('<primitive id="a" type="y"/>')), 'ok');
});

test('marks show where the access changes', () => {
  const cib = createCib(`<acl_permission kind="read" xpath="/cib"/>${permission('deny', 'a')}`);
  const user = { name: 'sue' };
  const accessByElement = mapAccess(cib, user, NOW);
  assert.ok(accessByElement !== undefined);
  const text = formatAccess(cib, accessByElement, { style: 'text', user });
  assert.match(text, /-->\nvvv---\[ READABLE \]---vvv\n<cib /);
  assert.match(text, /vvv---\[ ~DENIED~ \]---vvv\n {6}<primitive id="a"/);
  assert.match(
    formatAccess(cib, accessByElement, { style: 'namespace', user }),
    /<pcmk-access-denied:primitive id="a"/,
  );
});

test('a denial whose XPath is beyond a limit denies everything', () => {
  const denial = '<acl_permission kind="deny" xpath="//primitive/following::primitive"/>';
  assert.equal(callAs('sue', sectionPermission('write') + denial, QUERY), 'denied');
});

test('a request whose XPath is beyond a limit is refused, and does not look like one without a match', () => {
  const input = parseRoot('<primitive id="a" type="y"/>');
  for (const operation of ['query', 'create', 'modify', 'replace', 'delete', 'delete-all'] as const) {
    for (const xpath of [`//primitive${' '.repeat(100_000)}`, '//primitive/preceding::*', "id('a')"])
      assert.equal(callAs('root', '', { operation, xpath, input }), 'invalid', operation);
  }
  assert.equal(callAs('root', '', { operation: 'query', xpath: '//primitive[' }), 'no-such-object');
});
