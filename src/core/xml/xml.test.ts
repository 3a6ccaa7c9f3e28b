import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { SaxesParser } from 'saxes';
import { attribute, COMMENT, child, element, withAttribute, type XmlElement } from './element.ts';
import { formatXml } from './format.ts';
import { parseXml } from './parse.ts';

const parseRoot = (source: string): XmlElement => {
  const result = parseXml(source);
  assert.ok(result.ok, 'is well-formed');
  return result.root;
};

test('a parsed document is formatted as its source', () => {
  const source = '<cib epoch="1"><a id="x&amp;y"/><!-- why --><b>text</b></cib>';
  assert.equal(formatXml(parseRoot(source)), source);
});

test('the error for a malformed document includes the line number', () => {
  const result = parseXml('<cib>\n<a>\n</cib>');
  assert.ok(!result.ok);
  assert.equal(result.line, 3);
});

test('every attribute value survives formatting and parsing', () => {
  fc.assert(
    fc.property(fc.string({ unit: 'grapheme' }), value => {
      assert.equal(attribute(parseRoot(formatXml(element('a', { value }))), 'value'), value);
    }),
  );
});

test('an edited element shares its unchanged children with the original', () => {
  const before = parseRoot('<a x="1" y="2"><b/></a>');
  const after = withAttribute(before, 'x', '3');
  assert.equal(formatXml(after), '<a x="3" y="2"><b/></a>');
  assert.equal(child(after, 'b'), child(before, 'b'));
  assert.equal(withAttribute(before, 'x', '1'), before);
});

/** Parses with saxes and formats the root; `undefined` if saxes rejects the source. */
function parseWithSaxes(source: string): string | undefined {
  const parser = new SaxesParser();
  let isRejected = false;
  parser.on('error', () => {
    isRejected = true;
  });
  const openElements: { name: string; attributes: string[]; children: XmlElement[]; text: string }[] = [
    { name: '', attributes: [], children: [], text: '' },
  ];
  parser.on('opentag', ({ name, attributes }) =>
    openElements.push({
      name,
      attributes: Object.entries(attributes).flat() as string[],
      children: [],
      text: '',
    }),
  );
  parser.on('closetag', () => {
    const { text, ...closed } = openElements.pop() as (typeof openElements)[0];
    openElements.at(-1)?.children.push(text.trim() === '' ? closed : { ...closed, text });
  });
  const add = (text: string) => {
    const parent = openElements.at(-1);
    if (parent !== undefined) parent.text += text;
  };
  parser.on('text', text => add(text.trim() === '' ? '' : text));
  parser.on('cdata', add);
  parser.on('comment', text => {
    if (openElements.length > 1)
      openElements.at(-1)?.children.push({ name: COMMENT, attributes: [], children: [], text });
  });
  parser.write(source).close();
  const root = openElements[0]?.children[0];
  return isRejected || root === undefined ? undefined : formatXml(root);
}

const assertSameAsSaxes = (source: string) => {
  const result = parseXml(source);
  assert.equal(
    result.ok ? formatXml(result.root) : undefined,
    parseWithSaxes(source),
    JSON.stringify(source),
  );
};

const EDGE_CASES = [
  '<a/>',
  ' <?xml version="1.0"?><a/>',
  '<?xml version="1.0"?>\n<!-- c --><a/><!-- d --> ',
  '<!DOCTYPE a><a/>',
  '<a b=\'"\' c = "\'"/>',
  '<a b="1" b="2"/>',
  '<r><a b="1" c="2"/><a c="1" b="2"/><a b="1" b="2"/></r>',
  '<r><a b="1" c="2"/><a c="1" c="2"/></r>',
  '<a b=1/>',
  '<a b/>',
  '<a b="1"c="2"/>',
  '<a b="x\ty\nz\r\nw"/>',
  '<a>x\r\ny\rz</a>',
  '<a b="&#10;&#x41;&amp;&lt;&gt;&quot;&apos;"/>',
  '<a b="&nbsp;"/>',
  '<a b="&"/>',
  '<a b="&amp"/>',
  '<a b="&#0;"/>',
  '<a b="&#xD800;"/>',
  '<a b="<"/>',
  '<a b=">"/>',
  '<a>]]></a>',
  '<a><![CDATA[<&]]>x</a>',
  '<a><![CDATA[x</a>',
  '<a><!-- -- --></a>',
  '<a><!-- x ---></a>',
  '<a><?p q?></a>',
  '<a>x<b/>y</a>',
  '<a></b>',
  '<a></a >',
  '<a',
  '<a>',
  '<a/',
  '<a / >',
  '<a/><b/>',
  '<a/>x',
  'x<a/>',
  '',
  '<1a/>',
  '<é ü="ä"/>',
  '<a b="😀">😀</a>',
  '<a:b c:d="e" xmlns:a="u" xmlns:c="v"/>',
  '< a/>',
  '<a>&#x1F600;</a>',
  '<a b="\u0001"/>',
  '<a>\u0001</a>',
  '<a b="\uFFFE"/>',
];

for (const source of EDGE_CASES) {
  test(`the result is the same as with saxes for ${JSON.stringify(source)}`, () => assertSameAsSaxes(source));
}

test('the result is the same as with saxes for random sequences of XML fragments', () => {
  const pieces = fc.constantFrom(
    '<a>',
    '</a>',
    '<b/>',
    '<a b="1">',
    '<a b="1" c="2">',
    "'",
    '"',
    '&amp;',
    '&',
    '<!-- x -->',
    '<![CDATA[',
    ']]>',
    ' ',
    '\n',
    'text',
    '<?p ?>',
    '=',
    '<',
    '>',
    '/>',
    'b="2"',
  );
  fc.assert(
    fc.property(fc.array(pieces, { maxLength: 12 }), fragments =>
      assertSameAsSaxes(`<r>${fragments.join('')}</r>`),
    ),
    { numRuns: 2000 },
  );
});

const nested = (depth: number) => `${'<a>'.repeat(depth)}\n${'</a>'.repeat(depth)}`;

test('elements can be nested up to 256 levels deep', () => {
  assertSameAsSaxes(nested(256));
  const result = parseXml(nested(257));
  assert.deepEqual(result, { ok: false, line: 1, message: 'elements are nested more than 256 levels deep' });
});

test('the tag cache of one document does not affect the next one', () => {
  const [first, second] = ['<cib a="1" long-attribute-name="2"/>', '<cib long-attribute-name="1"/>'].map(
    parseRoot,
  );
  assert.deepEqual(second?.attributes, ['long-attribute-name', '1']);
  assert.deepEqual(first?.attributes, ['a', '1', 'long-attribute-name', '2']);
});

test('attribute values with and without references can be mixed', () => {
  assertSameAsSaxes(
    '<r>\n<a b="1" c="x&amp;y" d="z"/>\n<a b="1"\n c="2"\td=\'3\'/>\r\n<a b="ä" c="😀" d="&#9;"/>\n</r>',
  );
});
