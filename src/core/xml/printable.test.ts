import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { SaxesParser } from 'saxes';
import { COMMENT, element, type XmlElement } from './element.ts';
import { formatXml } from './format.ts';
import { parseXml } from './parse.ts';
import { createComment, findDepthProblem, findUnprintable, unescapeComment } from './printable.ts';

const MARKUP = [
  '-',
  '--',
  '-->',
  '<!--',
  '<a>',
  '</a>',
  ']]>',
  '<![CDATA[',
  '<?',
  '?>',
  '&',
  '&amp;',
  '"',
  "'",
  '=',
];
const ALLOWED = [...MARKUP, ' ', '\t', '\n', '\r', '\r\n', 'a', '1', ':', 'ü', '\u0085', '\u2028', '😀'];
const FORBIDDEN = ['\0', '\u001b', '\ud800', '\udc00', '\ufffe', '\uffff'];

const textsOf = (parts: readonly string[]) => fc.string({ unit: fc.constantFrom(...parts), maxLength: 6 });

function treesOf(
  names: fc.Arbitrary<string>,
  texts: fc.Arbitrary<string>,
  comments: fc.Arbitrary<XmlElement>,
) {
  return fc.letrec<{ tree: XmlElement }>(tie => ({
    tree: fc
      .tuple(
        names,
        fc.dictionary(names, texts, { maxKeys: 3 }),
        fc.oneof(
          { maxDepth: 3 },
          fc.constant([]),
          fc.array(fc.oneof(comments, tie('tree')), { maxLength: 3 }),
        ),
        fc.option(
          texts.filter(text => text.trim() !== ''),
          { nil: undefined, freq: 2 },
        ),
      )
      .map(([name, attributes, children, text]) => element(name, attributes, children, text)),
  })).tree;
}

const contentOf = ({ name, attributes, text, children }: XmlElement): unknown => [
  name,
  [...attributes],
  text,
  children.map(contentOf),
];
const structureOf = ({ name, attributes, children }: XmlElement): unknown => [
  name === COMMENT,
  attributes.length,
  children.map(structureOf),
];

function printAndRead(tree: XmlElement, pretty: boolean): XmlElement {
  const text = formatXml(tree, { pretty });
  new SaxesParser().write(text).close();
  const parsed = parseXml(text);
  assert.ok(parsed.ok, text);
  return parsed.root;
}

test('a tree of characters that XML allows is read back unchanged', () => {
  const texts = textsOf(ALLOWED);
  const trees = treesOf(fc.constantFrom('a', 'b-c', 'x:y', 'ü.1'), texts, texts.map(createComment));
  fc.assert(
    fc.property(trees, fc.boolean(), (tree, pretty) => {
      assert.equal(findUnprintable(tree), undefined);
      assert.deepEqual(contentOf(printAndRead(tree, pretty)), contentOf(tree));
    }),
    { numRuns: 1000 },
  );
});

test('no name, value, text or comment changes the structure, and each tree that changes otherwise is reported', () => {
  const texts = textsOf([...ALLOWED, ...FORBIDDEN]);
  const comments = texts.map(text => ({ ...element(COMMENT), text }));
  fc.assert(
    fc.property(treesOf(fc.oneof(fc.constant('a'), texts), texts, comments), fc.boolean(), (tree, pretty) => {
      const readTree = printAndRead(tree, pretty);
      assert.deepEqual(structureOf(readTree), structureOf(tree));
      if (findUnprintable(tree) === undefined) assert.deepEqual(contentOf(readTree), contentOf(tree));
    }),
    { numRuns: 1000 },
  );
});

test('the dashes of a comment can be restored', () => {
  fc.assert(fc.property(textsOf(ALLOWED), text => unescapeComment(createComment(text).text ?? '') === text));
  assert.equal(unescapeComment('a &#45; b'), 'a &#45; b');
});

test('a change is refused before the CIB becomes too deep for the parser', () => {
  const nest = (levels: number): XmlElement => element('a', {}, levels === 1 ? [] : [nest(levels - 1)]);
  assert.equal(findDepthProblem(nest(2), nest(240)), undefined);
  assert.match(findDepthProblem(nest(2), nest(241)) ?? '', /more than 240 levels/);
  assert.equal(findDepthProblem(nest(250), nest(250)), undefined);
});
