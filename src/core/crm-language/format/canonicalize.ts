import { lookUp } from '../../base/table.ts';
import { COMMENT, type XmlElement } from '../../xml/element.ts';
import { unescapeComment } from '../../xml/printable.ts';

const DEFAULT_ATTRIBUTES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  rule: { 'boolean-op': 'and' },
  resource_set: { sequential: 'true', 'require-all': 'true' },
  expression: { 'value-source': 'literal' },
};

/** Elements that crm syntax writes in another order than the CIB, where the order has no meaning. */
const RANKS: Readonly<Record<string, number>> = { [COMMENT]: -2, rule: -1, 'crmsh-ref': 1 };

/**
 * Formats an element so that two elements have the same text if they have the same meaning. Ignores the order of
 * attributes, explicit defaults, and the line breaks and `#` of comments.
 */
export function canonicalizeElement(element: XmlElement): string {
  if (element.name === COMMENT) {
    const lines = unescapeComment(element.text ?? '')
      .split('\n')
      .map(line => line.trim().replace(/^#\s*/, ''));
    return `#${lines.join(' ').replace(/\s+/g, ' ').trim()}`;
  }
  const defaults = lookUp(DEFAULT_ATTRIBUTES, element.name) ?? {};
  const attributes: string[] = [];
  for (let i = 0; i < element.attributes.length; i += 2) {
    const name = element.attributes[i] as string;
    const value = element.attributes[i + 1] as string;
    if (defaults[name] !== value) attributes.push(JSON.stringify([name, value]));
  }
  const children = [...element.children]
    .sort((left, right) => (lookUp(RANKS, left.name) ?? 0) - (lookUp(RANKS, right.name) ?? 0))
    .map(canonicalizeElement)
    .filter(childText => childText !== '#');
  const text = element.text === undefined ? '' : JSON.stringify(element.text.trim());
  return `<${element.name} ${attributes.sort().join(' ')}>${text}${children.join('')}</>`;
}
