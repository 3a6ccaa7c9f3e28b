import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { CONFORMANCE_FOLDER, skipWithoutConformance } from '../../../test/support/data/reference-data.ts';
import type { Problem } from '../../core/cib/call.ts';
import { SCHEMAS } from '../../core/cib/schema/versions.ts';
import { updateElementAt } from '../../core/xml/edit.ts';
import { withAttribute, type XmlElement } from '../../core/xml/element.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { describeSchemaProblems } from './libxml2-validator.ts';
import { SchemaValidator } from './schema-validator.ts';

const validator = new SchemaValidator();

const parse = (source: string): XmlElement => {
  const result = parseXml(source);
  assert.ok(result.ok, source);
  return result.root;
};

const cib = ({ schema = 'pacemaker-3.9', nodes = '', resources = '', constraints = '', more = '' }): string =>
  `<cib validate-with="${schema}" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/>
<nodes>${nodes}</nodes>
<resources>${resources}</resources>
<constraints>${constraints}</constraints>
${more}</configuration><status/></cib>`;

const format = (problems: readonly Problem[]): string =>
  problems.map(({ line, element, message }) => `${line ?? 0} ${element ?? '-'}: ${message}`).join('; ');

const check = (source: string): string => format(validator.validate(parse(source)));

test('an empty configuration is valid in every schema', () => {
  for (const schema of SCHEMAS) assert.equal(check(cib({ schema })), '', schema);
});

test('validate-with=none accepts everything, an unknown schema is rejected', () => {
  assert.equal(check('<cib validate-with="none"><unknown/></cib>'), '');
  assert.match(check(cib({ schema: 'pacemaker-9.9' })), /pacemaker-9\.9/);
});

const DUMMY = 'class="ocf" provider="heartbeat" type="Dummy"';

const INVALID: readonly (readonly [description: string, parts: Parameters<typeof cib>[0], where: RegExp])[] =
  [
    ['an unknown attribute', { resources: `<primitive id="a" ${DUMMY} foo="1"/>` }, /^3 a: .*foo/],
    ['an unknown element', { resources: `<primitive id="a" ${DUMMY}><foo/></primitive>` }, /^3 a: /],
    ['an invalid id', { resources: `<primitive id="1a" ${DUMMY}/>` }, /^3 1a: /],
    ['ocf without provider', { resources: '<primitive id="a" class="ocf" type="Dummy"/>' }, /^3 a: /],
    ['an empty group', { resources: '<group id="g"/>' }, /^3 g: /],
    ['an invalid score', { constraints: '<rsc_location id="l" rsc="a" node="n" score="high"/>' }, /^4 l: /],
    [
      'a location constraint without node or rule',
      { constraints: '<rsc_location id="l" rsc="a"/>' },
      /^4 l: /,
    ],
    [
      'an operation without an interval',
      {
        resources: `<primitive id="a" ${DUMMY}><operations><op id="o" name="monitor"/></operations></primitive>`,
      },
      /^3 o: /,
    ],
    [
      'the role Promoted in 3.6',
      {
        schema: 'pacemaker-3.6',
        constraints: '<rsc_location id="l" rsc="a" node="n" score="1" role="Promoted"/>',
      },
      /^4 l: /,
    ],
    [
      'the old element master in 4.0',
      { schema: 'pacemaker-4.0', resources: `<master id="m"><primitive id="a" ${DUMMY}/></master>` },
      /^3 m: /,
    ],
    [
      'an nvpair without a value in 4.0',
      {
        schema: 'pacemaker-4.0',
        nodes:
          '<node id="1" uname="n"><instance_attributes id="i"><nvpair id="x" name="y"/></instance_attributes></node>',
      },
      /^2 x: /,
    ],
    ['alerts in the schema 2.4', { schema: 'pacemaker-2.4', more: '<alerts/>' }, /alerts/],
  ];

for (const [description, parts, where] of INVALID) {
  test(`rejected with its id, and by libxml2 with its line: ${description}`, async () => {
    const source = cib(parts);
    const ofAnyLine = new RegExp(where.source.replace(/^\^\d/, '^0'));
    assert.match(check(source), ofAnyLine);
    assert.match(format(await describeSchemaProblems(parse(source), source)), where);
    assert.match(format(await describeSchemaProblems(parse(source), undefined)), ofAnyLine);
  });
}

test('the configurations of all conformance cases are valid', { skip: skipWithoutConformance }, () => {
  const folder = join(CONFORMANCE_FOLDER, 'scheduler', 'xml');
  const names = readdirSync(folder).filter(name => name.endsWith('.xml'));
  assert.ok(names.length > 700);
  for (const name of names) assert.equal(check(readFileSync(join(folder, name), 'utf8')), '', name);
});

test('a tag may refer to a node id and to a deleted object', () => {
  const tags = '<tags><tag id="t"><obj_ref id="1"/><obj_ref id="gone"/></tag></tags>';
  const nodes = '<node id="1" uname="n"/>';
  const document = cib({ nodes, resources: `<primitive id="a" ${DUMMY}/>`, more: tags });
  assert.equal(check(document), '');
});

test('a problem in a changed object is found each time, after a valid CIB', () => {
  const valid = parse(cib({ resources: `<primitive id="a" ${DUMMY}/>` }));
  assert.deepEqual(validator.validate(valid), []);
  const broken = updateElementAt(valid, [0, 2, 0], element => withAttribute(element, 'foo', '1'));
  for (let times = 0; times < 2; times += 1) {
    assert.ok(validator.validate(broken).some(({ element }) => element === 'a'));
  }
  assert.deepEqual(validator.validate(valid), []);
});
