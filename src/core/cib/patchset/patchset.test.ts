import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isEqualTree, reuseEqualBranches } from '../../xml/edit.ts';
import { attribute, COMMENT, element, type XmlElement } from '../../xml/element.ts';
import { formatXml } from '../../xml/format.ts';
import { parseXml } from '../../xml/parse.ts';
import { applyPatchset } from './apply.ts';
import { createPatchset } from './create.ts';

const parseRoot = (source: string): XmlElement => {
  const result = parseXml(source);
  assert.ok(result.ok, source);
  return result.root;
};

const document = (inside: string, version = 'admin_epoch="0" epoch="5" num_updates="3"'): XmlElement =>
  parseRoot(`<cib ${version}>${inside}</cib>`);

const describeChanges = (patchset: XmlElement | undefined): readonly string[] =>
  (patchset?.children ?? [])
    .filter(({ name }) => name === 'change')
    .map(change =>
      ['operation', 'path', 'position']
        .map(name => attribute(change, name))
        .filter(value => value !== undefined)
        .join(' '),
    );

const TABLE: readonly (readonly [
  title: string,
  source: string,
  target: string,
  changes: readonly string[],
])[] = [
  ['equal documents', '<a/>', '<a/>', []],
  ['a changed attribute', '<a id="1" x="1"/>', '<a id="1" x="2"/>', ["modify /cib/a[@id='1']"]],
  ['a removed attribute', '<a id="1" x="1"/>', '<a id="1"/>', ["modify /cib/a[@id='1']"]],
  ['a new child', '<a/>', '<a><b id="1"/></a>', ['create /cib/a 0']],
  ['a removed child', '<a><b id="1"/></a>', '<a/>', ["delete /cib/a/b[@id='1']"]],
  [
    'a moved child',
    '<b id="1"/><b id="2"/><b id="3"/>',
    '<b id="3"/><b id="1"/><b id="2"/>',
    ["move /cib/b[@id='3'] 0", "move /cib/b[@id='1'] 1"],
  ],
  [
    'removed comments',
    '<a><!--x--><b id="1"/><!--y--></a>',
    '<a><b id="1"/></a>',
    ['delete /cib/a/comment 0', 'delete /cib/a/comment 1'],
  ],
  [
    'a moved comment',
    '<a><!--x--><b id="1"/></a>',
    '<a><b id="1"/><!--x--></a>',
    ['delete /cib/a/comment 0', 'create /cib/a 1'],
  ],
  [
    'elements without ids',
    '<a><b x="1"/><b x="2"/></a>',
    '<a><b x="2"/></a>',
    ['delete /cib/a/b', 'delete /cib/a/b', 'create /cib/a 0'],
  ],
  [
    'changed text',
    '<a><b id="1">x</b></a>',
    '<a><b id="1">y</b></a>',
    ["delete /cib/a/b[@id='1']", 'create /cib/a 0'],
  ],
];

for (const [title, source, target, changes] of TABLE) {
  test(`a patchset for ${title}`, () => {
    const patchset = createPatchset(document(source), document(target));
    assert.deepEqual(describeChanges(patchset), changes);
    const result = patchset === undefined ? document(source) : applyPatchset(document(source), patchset);
    assert.ok(!('refusal' in result) && isEqualTree(result, document(target)));
  });
}

test('a patchset applies only to its source version', () => {
  const documentWithEpoch = (epoch: number, inside: string) =>
    document(inside, `admin_epoch="0" epoch="${epoch}" num_updates="0"`);
  const patchset = createPatchset(documentWithEpoch(5, '<a x="1"/>'), documentWithEpoch(6, '<a x="2"/>'));
  assert.ok(patchset);
  const refusal = (cib: XmlElement) => {
    const result = applyPatchset(cib, patchset);
    return 'refusal' in result ? result.refusal : 'applied';
  };
  assert.equal(refusal(documentWithEpoch(4, '<a x="1"/>')), 'diff-resync');
  assert.equal(refusal(documentWithEpoch(5, '<a x="1"/>')), 'applied');
  assert.equal(refusal(documentWithEpoch(6, '<a x="1"/>')), 'old-data');
  assert.equal(refusal(documentWithEpoch(5, '<b x="1"/>')), 'diff-failed');
});

test('a patchset with a wrong digest of the result is refused', () => {
  const patchset = createPatchset(document('<a x="1"/>'), document('<a x="2"/>'), { withDigest: true });
  assert.ok(patchset);
  assert.ok(!('refusal' in applyPatchset(document('<a x="1"/>'), patchset)));
  const result = applyPatchset(document('<a x="1"/><b/>'), patchset);
  assert.ok('refusal' in result && result.refusal === 'diff-failed');
});

test('a patchset without versions does not change the version of the document', () => {
  const target = document('<a x="2"/>', 'admin_epoch="0" epoch="9" num_updates="0"');
  const patchset = createPatchset(document('<a x="1"/>'), target, { withoutVersions: true });
  assert.ok(patchset);
  const result = applyPatchset(document('<a x="1"/>', 'admin_epoch="1" epoch="1" num_updates="1"'), patchset);
  assert.ok(!('refusal' in result));
  assert.equal(attribute(result, 'epoch'), '1');
  assert.equal(attribute(result.children[0] as XmlElement, 'x'), '2');
});

const tree = (depth: number): fc.Arbitrary<XmlElement> =>
  fc
    .record({
      name: fc.constantFrom('a', 'b', COMMENT),
      id: fc.option(fc.integer({ min: 1, max: 6 }), { nil: undefined }),
      x: fc.option(fc.constantFrom('1', '2'), { nil: undefined }),
      children: depth === 0 ? fc.constant([]) : fc.array(tree(depth - 1), { maxLength: 4 }),
    })
    .map(({ name, id, x, children }) =>
      name === COMMENT ? element(COMMENT, {}, [], x ?? 'c') : element(name, { id, x }, children),
    );

const documents = fc
  .array(tree(2), { maxLength: 6 })
  .map(children =>
    element('cib', { admin_epoch: 0, epoch: 1, num_updates: 0 }, [element('configuration', {}, children)]),
  );

function assertPatchsetFits(source: XmlElement, target: XmlElement) {
  const patchset = createPatchset(source, reuseEqualBranches(source, target));
  if (patchset === undefined) return assert.ok(isEqualTree(source, target));
  const result = applyPatchset(source, parseRoot(formatXml(patchset)));
  assert.ok(!('refusal' in result), JSON.stringify(result));
  assert.equal(formatXml(result), formatXml(target));
}

test('the patchset of two random documents turns the first into the second', () => {
  fc.assert(fc.property(documents, documents, assertPatchsetFits), { numRuns: 2000 });
});

test('a patchset changes the right one of several siblings with the same name or id', () => {
  const children = ['', '<a/>', '<a id="1"/>', '<a id="1"><b/></a>'];
  const lists = children.flatMap(first =>
    children.flatMap(second => children.map(third => first + second + third)),
  );
  const all = [...new Set(lists)].map(list => document(list));
  for (const source of all) for (const target of all) assertPatchsetFits(source, target);
});
