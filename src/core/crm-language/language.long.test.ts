import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { CONFORMANCE_FOLDER, skipWithoutConformance } from '../../../test/support/data/reference-data.ts';
import { sectionOf } from '../cib/sections.ts';
import { element, type XmlElement } from '../xml/element.ts';
import { formatXml } from '../xml/format.ts';
import { parseXml } from '../xml/parse.ts';
import { applyStatements, type LoadMethod } from './edit/apply-statements.ts';
import { canonicalizeElement } from './format/canonicalize.ts';
import { createFormatContext, formatConfiguration } from './format/format-configuration.ts';
import { listObjects } from './objects.ts';
import { parseConfiguration } from './parse/parse-configuration.ts';

const EMPTY =
  '<cib><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>';

const parse = (xml: string): XmlElement => {
  const result = parseXml(xml);
  assert.ok(result.ok);
  return result.root;
};

function load(cib: XmlElement, text: string, method: LoadMethod = 'update'): XmlElement {
  const { statements, problems } = parseConfiguration(text, createFormatContext(cib));
  assert.deepEqual(problems, []);
  const result = applyStatements(cib, statements, method);
  assert.deepEqual(result.problems, []);
  return result.cib;
}

/** Returns the problems of a text as `LINE WORD: MESSAGE`. */
const findProblems = (text: string): readonly string[] => {
  const { statements, problems } = parseConfiguration(text, { nodes: [] });
  const result = applyStatements(parse(EMPTY), statements, 'create');
  return [...problems, ...result.problems].map(
    ({ line, word, message }) => `${line} ${word ?? '-'}: ${message}`,
  );
};

test('loading the formatted configuration changes nothing', () => {
  const text = `node 1: n1 \\
	attributes standby=off
node 2: n2
primitive data ocf:linbit:drbd \\
	params drbd_resource=r0
# The address of the service
primitive ip IPaddr2 \\
	params ip=10.0.0.1 \\
	op monitor interval=10s
primitive web apache \\
	params configfile="/etc/apache2/apache2.conf"
group g ip web \\
	meta target-role=Started
ms m data \\
	meta notify=true
order after Mandatory: m:promote g:start
location near g \\
	rule $role=Started 50: #uname eq n1 and defined pingd
colocation together inf: g m:Master
property cib-bootstrap-options: \\
	stonith-enabled=false
rsc_defaults rsc-options: \\
	resource-stickiness=100
`;
  const cib = load(parse(EMPTY), text);
  assert.equal(formatConfiguration(cib), text);
  assert.equal(load(cib, text, 'replace'), cib);
});

test('loading any formatted configuration of the scheduler cases changes nothing', {
  skip: skipWithoutConformance,
}, () => {
  const folder = `${CONFORMANCE_FOLDER}/scheduler/xml`;
  for (const file of readdirSync(folder)) {
    const cib = parse(readFileSync(`${folder}/${file}`, 'utf8'));
    const text = formatConfiguration(cib);
    assert.equal(load(cib, text, 'replace'), cib, file);
    // An empty cluster gets all objects.
    const copy = load(parse(EMPTY), text, 'update');
    assert.equal(formatConfiguration(copy).length > 0, text.length > 0, file);
    assert.equal(listObjects(copy).length, listObjects(cib).length, file);
  }
});

test('a syntax error is reported with its line and word', () => {
  assert.deepEqual(findProblems('primitive p1 Dummy\nprimitive p2 \\\n  Dummy params a=1 op\n'), [
    '3 -: missing name of the operation',
  ]);
  assert.deepEqual(findProblems('\n\nlocation l1 p1 often: n1'), ['3 often:: invalid score']);
  assert.deepEqual(findProblems('location l1 p1 rule x eq 1 and y eq 2 or z eq 3'), [
    '1 or: a rule cannot combine "and" with "or"',
  ]);
  assert.deepEqual(findProblems('primitive p1 Dummy\nprimitive p1 Dummy'), [
    '2 p1: the object is defined twice',
  ]);
  assert.deepEqual(findProblems('order o1 Mandatory: ( a b c'), ['1 -: missing ) after the resource set']);
  assert.deepEqual(findProblems('primitve p1 Dummy'), ['1 primitve: unknown statement']);
  assert.deepEqual(findProblems('primitive p1 Dummy params a="b c'), ['1 "a=b c: missing closing quote']);
});

test('a changed object keeps the ids of its elements', () => {
  const cib = parse(
    '<cib><configuration><resources><primitive id="p" class="ocf" provider="heartbeat" type="Dummy">' +
      '<operations><op id="other" name="monitor" interval="10s"/></operations>' +
      '<meta_attributes id="strange"><nvpair id="x" name="a" value="1"/></meta_attributes></primitive></resources></configuration></cib>',
  );
  const changedCib = load(cib, 'primitive p Dummy op monitor interval=10s timeout=5 meta a=2 b=3');
  assert.match(formatXml(changedCib), /<op name="monitor" interval="10s" timeout="5" id="other"\/>/);
  assert.match(
    formatXml(changedCib),
    /<nvpair name="a" value="2" id="x"\/><nvpair name="b" value="3" id="strange-b"\/>/,
  );
});

test('update merges cluster properties with the existing ones, replace does not', () => {
  const cib = load(parse(EMPTY), 'property a=1 b=2');
  assert.match(formatXml(load(cib, 'property b=3 c=4')), /"a" value="1".*"b" value="3".*"c" value="4"/);
  assert.doesNotMatch(formatXml(load(cib, 'property b=3', 'replace')), /"a"/);
});

test('a rule without the id of a set does not restrict the options of the existing set', () => {
  const cib = load(parse(EMPTY), 'property other: a=1');
  const changed = formatXml(load(cib, 'property rule date gt 2020-01-01 b=2'));
  assert.match(changed, /id="other"><nvpair [^>]*name="a"/);
  assert.match(changed, /id="cib-bootstrap-options"><rule /);
});

test('with schema 4.0, ms creates a promotable clone, and outdated role names are converted', () => {
  const modernCib = parse(EMPTY.replace('<cib>', '<cib validate-with="pacemaker-4.0">'));
  const text = `primitive d ocf:linbit:drbd op monitor interval=9 role=Master
ms m d meta master-max=1 notify=true
primitive p Dummy
colocation c inf: p m:Master`;
  assert.equal(
    formatConfiguration(load(modernCib, text)),
    `primitive d ocf:linbit:drbd \\
	op monitor interval=9 role=Promoted
primitive p Dummy
clone m d \\
	meta promotable=true promoted-max=1 notify=true
colocation c inf: p m:Promoted
`,
  );
});

test('random text is either loaded or reported as a problem', () => {
  const words = fc.constantFrom(
    ...[
      'primitive',
      'group',
      'location',
      'order',
      'colocation',
      'rule',
      'date',
      'in',
      'and',
      'op',
      'meta',
      'params',
    ],
    ...[
      '{',
      '}',
      '(',
      ')',
      '[',
      ']',
      'a',
      'b:Master',
      'x=1',
      '$id=y',
      '@z',
      'inf:',
      '10:',
      '\\\\',
      '#uname',
      'eq',
      '"q',
    ],
    ...[
      'role',
      'read',
      'xpath:/',
      'alert',
      'select',
      'to',
      'bundle',
      'docker',
      'fencing_topology',
      'tag',
      'node',
      'xml',
    ],
    ...[
      'property',
      '\n',
      '<a/>',
      'monitor',
      'rsc_ticket',
      'acl_target',
      'user',
      'start=',
      'spec',
      'hours=1',
      'not_defined',
    ],
  );
  fc.assert(
    fc.property(fc.array(words, { maxLength: 14 }), list => {
      const { statements } = parseConfiguration(list.join(' '), { nodes: ['n1'] });
      const result = applyStatements(parse(EMPTY), statements, 'update');
      // The resulting configuration can be formatted and loaded, too.
      load(result.cib, formatConfiguration(result.cib), 'replace');
    }),
    { numRuns: 3000 },
  );
});

const word = fc.stringMatching(/^[a-z][a-z0-9]{0,6}$/);

const value = fc.oneof(
  word,
  fc.string({ unit: 'grapheme', maxLength: 8 }).filter(text => !/[\n\r\t]/.test(text)),
);

const pairs = fc.uniqueArray(fc.tuple(word, value), { maxLength: 4, selector: ([name]) => name });

const setOf = (name: string, id: string, list: readonly (readonly [string, string])[]): XmlElement[] =>
  list.length === 0
    ? []
    : [
        element(
          name,
          { id: `${id}-${name}` },
          list.map(([key, text]) =>
            element('nvpair', { name: key, value: text, id: `${id}-${name}-${key}` }),
          ),
        ),
      ];

const primitive = (id: string) =>
  fc
    .record({ params: pairs, meta: pairs, intervals: fc.uniqueArray(fc.nat(99), { maxLength: 3 }) })
    .map(({ params, meta, intervals }) =>
      element('primitive', { id, class: 'ocf', provider: 'heartbeat', type: 'Dummy' }, [
        ...setOf('instance_attributes', id, params),
        ...setOf('meta_attributes', id, meta),
        ...(intervals.length === 0
          ? []
          : [
              element(
                'operations',
                {},
                intervals.map(interval =>
                  element('op', { name: 'monitor', interval, id: `${id}-monitor-${interval}` }),
                ),
              ),
            ]),
      ]),
    );

const setMembers = fc.shuffledSubarray(['r0', 'r1', 'r2', 'r3'], { minLength: 1 });

const resourceSet = fc.record({
  members: setMembers,
  sequential: fc.boolean(),
  all: fc.boolean(),
  role: fc.option(fc.constantFrom('Promoted', 'Started'), { nil: undefined }),
});

const configuration = fc
  .record({
    resources: fc.tuple(primitive('r0'), primitive('r1'), primitive('r2'), primitive('r3')),
    grouped: fc.boolean(),
    sets: fc.array(resourceSet, { minLength: 1, maxLength: 4 }),
    score: fc.constantFrom('INFINITY', '-INFINITY', '0', '17'),
    properties: pairs,
  })
  .map(({ resources, grouped, sets, score, properties }) => {
    const [first, second, ...others] = resources;
    const wrapped = grouped
      ? [element('group', { id: 'g' }, [first, second]), ...others]
      : [element('clone', { id: 'c' }, [first]), second, ...others];
    const setElements = sets.map(({ members, sequential, all, role }, index) =>
      element(
        'resource_set',
        {
          id: `k-${index}`,
          'require-all': all ? undefined : false,
          sequential: sequential ? undefined : false,
          role,
        },
        members.map(id => element('resource_ref', { id })),
      ),
    );
    const configured = [
      element('crm_config', {}, setOf('cluster_property_set', 'x', properties)),
      element('nodes', {}, [element('node', { id: '1', uname: 'n1' })]),
      element('resources', {}, wrapped),
      element('constraints', {}, [element('rsc_colocation', { id: 'k', score }, setElements)]),
    ];
    return element('cib', {}, [element('configuration', {}, configured)]);
  });

test('a node with an empty name does not become the target of references', () => {
  const sets = (id: string) =>
    `<instance_attributes id="${id}"><nvpair id="${id}-x" name="x" value="1"/></instance_attributes>`;
  const nodes = `<nodes><node id="1" uname="n1">${sets('a')}</node><node id="2" uname="">${sets('b')}</node></nodes>`;
  const cib = parse(EMPTY.replace('<nodes/>', nodes));
  assert.equal(load(cib, formatConfiguration(cib), 'replace'), cib);
});

test('formatting and loading a random configuration does not change it', () => {
  fc.assert(
    fc.property(configuration, cib => {
      const text = formatConfiguration(cib);
      const copy = load(parse(EMPTY), text);
      const getSection = (configuredCib: XmlElement, name: string) => {
        const section = sectionOf(configuredCib, name) ?? element(name);
        return section.children.map(canonicalizeElement).sort();
      };
      for (const name of ['crm_config', 'nodes', 'resources', 'constraints']) {
        assert.deepEqual(getSection(copy, name), getSection(cib, name), text);
      }
      assert.equal(load(cib, text, 'replace'), cib);
    }),
    { numRuns: 300 },
  );
});
