import assert from 'node:assert/strict';
import { test } from 'node:test';
import { measureProcessorTime } from '../../../test/support/hosts/processor-time.ts';
import { element, idOf } from './element.ts';
import { parseXml } from './parse.ts';
import { select } from './select.ts';

const parsed = parseXml(`<cib epoch="7">
  <configuration>
    <crm_config><cluster_property_set id="s"><nvpair id="o1" name="no-quorum-policy" value="stop"/></cluster_property_set></crm_config>
    <resources>
      <primitive id="a" type="Dummy"><!-- note -->
        <meta_attributes id="a-m"><nvpair id="a1" name="priority" value="5"/><nvpair id="a2" name="target-role" value="Started"/></meta_attributes>
      </primitive>
      <clone id="c"><group id="g"><primitive id="b" type="Stateful"/><primitive id="d" type="Dummy"/></group></clone>
      <template id="t"/>
    </resources>
  </configuration>
</cib>`);
assert.ok(parsed.ok);
const { root } = parsed;

const describeMatches = (xpath: string): string => {
  const selection = select(root, xpath);
  if (!selection.ok) return `! ${selection.message}`;
  return selection.matches
    .map(({ element, attribute }) => {
      const label = idOf(element) ?? element.name;
      return attribute === undefined ? label : `${label}@${attribute.name}=${attribute.value}`;
    })
    .join(' ');
};

const CASES: readonly (readonly [xpath: string, expected: string])[] = [
  ['//nvpair', 'o1 a1 a2'],
  ['/cib/configuration/resources/primitive', 'a'],
  ["//nvpair[@id='a1']", 'a1'],
  ['//nvpair[@id="a1"]/..', 'a-m'],
  ["//nvpair[@name='priority']/../..", 'a'],
  ['//clone/group/primitive[@id="d"]/../..', 'c'],
  ["//nvpair[@name='priority' and @value='5']", 'a1'],
  ["//nvpair[@name='x' or @value='5']", 'a1'],
  ["//nvpair[not(@name='priority')]", 'o1 a2'],
  ["//nvpair[contains(@name, 'role')]", 'a2'],
  ["//nvpair[starts-with(@name,'no-')]", 'o1'],
  ['//primitive[1]', 'a b'],
  ['(//primitive)[1]', 'a'],
  ['//primitive[last()]', 'a d'],
  ['//group/primitive[position() > 1]', 'd'],
  ['//primitive|//clone', 'a c b d'],
  ['//clone|//primitive|//clone', 'a c b d'],
  ['//nvpair/@value', 'o1@value=stop a1@value=5 a2@value=Started'],
  ['//@epoch', 'cib@epoch=7'],
  ['/', 'cib'],
  ['/cib', 'cib'],
  ['//resources/*', 'a c t'],
  ['//resources/*[self::primitive or self::template]', 'a t'],
  ['//primitive[meta_attributes]', 'a'],
  ['//primitive[not(ancestor::group)]', 'a'],
  ["//primitive[ancestor::clone[@id='c']]", 'b d'],
  ['//primitive[count(.//nvpair) = 2]', 'a'],
  ["//primitive[@id='b']/following-sibling::*", 'd'],
  ["//primitive[@id='d']/preceding-sibling::primitive[1]", 'b'],
  ["//*[@id='g']/primitive[@type!='Dummy']", 'b'],
  ['//nvpair[@value > 4]', 'a1'],
  ['//nvpair[@value <= 4]', ''],
  ["//primitive[name()='primitive'][2]", 'd'],
  ['//comment()', '#comment'],
  ["//primitive[@id = //group/primitive[@type='Dummy']/@id]", 'd'],
  ["//nvpair[string-length(@name) = 8 and concat(@name, '!') = 'priority!']", 'a1'],
  ["//*[@id='a-m']/descendant::nvpair[@name]", 'a1 a2'],
  ["//nvpair[@name=normalize-space('  target-role ')]/parent::meta_attributes", 'a-m'],
  ['//nope', ''],
  ['//[', '! unexpected "[" at position 3'],
  ['count(//nvpair)', '! the result of the expression is not a set of nodes'],
  ['//a[nonesuch()]', ''],
  ['//primitive[nonesuch()]', '! function nonesuch() is not supported'],
  ['//primitive[', '! unexpected end of the expression'],
  ['', '! unexpected end of the expression'],
];

for (const [xpath, expected] of CASES) {
  test(`${xpath || 'an empty expression'} selects ${expected || 'nothing'}`, () => {
    assert.equal(describeMatches(xpath), expected);
  });
}

test('the path of a match leads from the root to its element', () => {
  const selection = select(root, "//primitive[@id='d']");
  assert.ok(selection.ok);
  const [match] = selection.matches;
  let element = root;
  for (const index of match?.path ?? []) element = element.children[index] ?? root;
  assert.equal(element, match?.element);
});

test('an expression that would take too long is an error', () => {
  const items = Array.from({ length: 3000 }, (_, id) => element('b', { id, v: 'x'.repeat(1000) }));
  const root = element('a', {}, [element('c', {}, items)]);
  const duration = measureProcessorTime(() => {
    for (const xpath of [
      '//*[//*[//*]]',
      '//*[//@v = //@id]',
      '//b[contains(concat(//@v, //@v, //@v), //@id)]//preceding-sibling::*',
      `//b[${'('.repeat(40_000)}`,
      `//b[${'1 or '.repeat(60_000)}1]`,
    ]) {
      const selection = select(root, xpath);
      assert.ok(!selection.ok);
      assert.match(selection.message, /too long|too complex|the limit is/);
      assert.ok(selection.isBeyondLimit);
    }
  });
  assert.ok(duration < 20_000, `${duration} ms`);
  const selection = select(root, '//b[@id > 2998]');
  assert.ok(selection.ok && selection.matches.length === 1);
});
