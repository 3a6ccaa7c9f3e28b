import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseXml } from '../../xml/parse.ts';
import { checkReferences } from './references.ts';

const problemsIn = (inside: string, schema = 'pacemaker-3.9'): readonly string[] => {
  const parsed = parseXml(
    `<cib validate-with="${schema}"><configuration>\n${inside}</configuration><status><a id="x"/><b id="x"/></status></cib>`,
  );
  assert.ok(parsed.ok);
  return checkReferences(parsed.root).map(({ line, element, message }) => `${line} ${element}: ${message}`);
};

const TABLE: readonly (readonly [title: string, inside: string, problems: readonly string[]])[] = [
  ['unique ids are valid', '<a id="1"/><b id="2"/>', []],
  ['a duplicate id is an error', '<a id="x"/>\n<b id="x"/>', ['3 x: ID x already defined']],
  ['a node can have the same id as a resource', '<node id="x"/><primitive id="x"/>', []],
  ['a constraint can refer to an existing resource', '<primitive id="a"/><rsc_location id="l" rsc="a"/>', []],
  [
    'a constraint on a missing resource is an error',
    '<rsc_location id="l" rsc="zz"/>',
    ['2 l: IDREF attribute rsc references an unknown ID "zz"'],
  ],
  [
    'a missing resource in a resource set is an error',
    '<resource_set id="s"><resource_ref id="zz"/></resource_set>',
    ['2 s: IDREF attribute id references an unknown ID "zz"'],
  ],
  [
    'a resource can be a member of several resource sets',
    '<p id="a"/><s id="s"><resource_ref id="a"/></s><s id="t"><resource_ref id="a"/></s>',
    [],
  ],
  [
    'a missing template is an error',
    '<primitive id="a" template="t"/>',
    ['2 a: IDREF attribute template references an unknown ID "t"'],
  ],
  [
    'operations can refer to the operations of another resource',
    '<operations id="o"/><operations id-ref="o"/>',
    [],
  ],
  [
    'id-ref can refer to an element with another name, as in Pacemaker',
    '<nvpair id="o"/><primitive id="p"><operations id-ref="o"/></primitive>',
    [],
  ],
  ['a user can have the name of a resource', '<primitive id="web"/><acl_target id="web"/>', []],
];

for (const [title, inside, problems] of TABLE) {
  test(title, () => assert.deepEqual(problemsIn(inside), problems));
}

test('references are not checked if validate-with is none', () => {
  assert.deepEqual(problemsIn('<a id="x"/><b id="x"/>', 'none'), []);
});
