import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RelaxNGValidator, XmlDocument } from 'libxml2-wasm';
import { generateCib } from '../../../test/support/data/random-cib/random-cib.ts';
import { Random } from '../../core/base/random.ts';
import { parseGrammar } from '../../core/cib/schema/relax-ng/parse-grammar.ts';
import { findSchemaProblem } from '../../core/cib/schema/relax-ng/validate.ts';
import {
  attribute,
  element,
  walk,
  withAttribute,
  withChildren,
  type XmlElement,
} from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { readGrammar } from './read-grammar.ts';

const VALUES = [
  '',
  '1',
  '-5',
  '+INFINITY',
  ' 3 ',
  '1.5',
  'true',
  'a b',
  '9x',
  'ocf',
  'stonith',
  'Promoted',
  'x,y',
];

/** Changes one element at any depth: an attribute, the name, the text, or the children. */
function change(target: XmlElement, others: readonly XmlElement[], random: Random): XmlElement {
  const { attributes, children } = target;
  const index = random.below(children.length + 1);
  if (index < children.length && random.fraction() < 0.85) {
    const changed = children.map((child, i) => (i === index ? change(child, others, random) : child));
    return withChildren(target, changed);
  }
  const other = others[random.below(others.length)] ?? element('none');
  const name = attributes[2 * random.below(Math.max(attributes.length / 2, 1))] ?? 'id';
  const [otherName = 'id', otherValue = ''] = other.attributes;
  switch (random.below(7)) {
    case 0:
      return withAttribute(target, name, undefined);
    case 1:
      return withAttribute(target, name, VALUES[random.below(VALUES.length)]);
    case 2:
      return withAttribute(target, otherName, otherValue);
    case 3:
      return withChildren(target, children.toSpliced(index, 1));
    case 4:
      return withChildren(target, children.toSpliced(index, 0, other));
    case 5:
      return { ...target, name: other.name };
    default:
      return { ...target, text: '5' };
  }
}

test('libxml2 agrees whether a randomly changed CIB is valid', () => {
  const random = new Random(1);
  const schema = attribute(generateCib(1), 'validate-with') ?? '';
  const grammar = readGrammar(schema);
  const pattern = parseGrammar(grammar);
  const validator = RelaxNGValidator.fromDoc(XmlDocument.fromString(formatXml(grammar)));
  let invalid = 0;
  for (let seed = 1; seed <= 10; seed += 1) {
    const cib = generateCib(seed);
    const others = [...walk(cib)].slice(1);
    for (let i = 0; i < 25; i += 1) {
      const changed = change(cib, others, random);
      const document = XmlDocument.fromString(formatXml(changed));
      const problem = findSchemaProblem(pattern, changed);
      if (problem === undefined)
        assert.doesNotThrow(() => validator.validate(document), `seed ${seed}, change ${i}`);
      else assert.throws(() => validator.validate(document), `seed ${seed}, change ${i}: ${problem.message}`);
      document.dispose();
      invalid += problem === undefined ? 0 : 1;
    }
  }
  assert.ok(invalid > 50 && invalid < 225, `${invalid} of 250 changed CIBs are invalid`);
});
