/** A text sets an option under the names that the configuration has for it. Otherwise a newer name would overrule the text. */

import { listOptionNames } from '../../model/options/renamed-options.ts';
import { attribute, child, withAttributes, withChildren, type XmlElement } from '../../xml/element.ts';
import type { ObjectTable } from '../object-table.ts';
import { type CrmObject, getObjectKey, isAttributeSet } from '../objects.ts';

const getName = (part: XmlElement): string => (part.name === 'nvpair' && attribute(part, 'name')) || '';

const hasNoRule = (set: XmlElement): boolean => child(set, 'rule') === undefined;

/** The names of the option of `pair`, among those in the sets. */
const findNames = (pair: XmlElement, sets: readonly XmlElement[]): readonly string[] =>
  listOptionNames(sets[0]?.name ?? '', getName(pair)).filter(
    name => name !== '' && sets.some(set => set.children.some(part => getName(part) === name)),
  );

/** A set with two names of an option is taken as written: it can be a saved copy of the configuration. */
function renamePairs(set: XmlElement, stored: readonly XmlElement[]): XmlElement {
  const pairs = set.children.flatMap(pair => {
    const names = findNames(pair, stored);
    if (names.length === 0 || findNames(pair, [set]).length > 1) return pair;
    return names.map(name => (name === getName(pair) ? pair : withAttributes(pair, { id: undefined, name })));
  });
  return withChildren(set, pairs);
}

/** The element of a written object, with the names of the options in the stored one. */
export function withStoredNames({ kind, element }: CrmObject, stored: XmlElement): XmlElement {
  if (isAttributeSet(kind)) return renamePairs(element, [stored]);
  const isPlainMeta = (set: XmlElement): boolean => set.name === 'meta_attributes' && hasNoRule(set);
  const storedSets = stored.children.filter(isPlainMeta);
  const [set, ...others] = element.children.filter(isPlainMeta);
  if (set === undefined || others.length > 0) return element;
  return withChildren(
    element,
    element.children.map(part => (part === set ? renamePairs(set, storedSets) : part)),
  );
}

/** Gives the written value to the other names of an option, in the sets of properties or defaults that the text does not define. */
export function alignOtherSets(table: ObjectTable, written: readonly CrmObject[]): void {
  const keys = new Set(written.map(getObjectKey));
  const isPlain = ({ kind, element }: CrmObject): boolean => isAttributeSet(kind) && hasNoRule(element);
  for (const [kind, sets] of Map.groupBy(written.filter(isPlain), object => object.kind)) {
    const sources = sets.map(({ element }) => element);
    const alignPair = (pair: XmlElement): XmlElement => {
      const [name, ...others] = findNames(pair, sources);
      if (name === undefined || name === getName(pair) || others.length > 0) return pair;
      const source = sources.flatMap(set => set.children).findLast(part => getName(part) === name);
      return withAttributes(pair, { value: source && attribute(source, 'value') });
    };
    for (const other of table.listOfKind(kind).filter(isPlain)) {
      const pairs = other.element.children.map(alignPair);
      if (!keys.has(getObjectKey(other)) && pairs.some((pair, i) => pair !== other.element.children[i]))
        table.put({ ...other, element: withChildren(other.element, pairs) });
    }
  }
}
