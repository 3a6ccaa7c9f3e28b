/** Sets of meta-attributes that override the settings of an administrator for a while, and leave them as they are. */
import { appendChildren } from '../xml/edit.ts';
import {
  attribute,
  childrenNamed,
  element,
  idOf,
  withAttribute,
  withChildren,
  type XmlElement,
} from '../xml/element.ts';
import { type IdIndex, resolveReference } from './id-index.ts';
import { mergeElement } from './merge.ts';

/** Tools write `Stopped` and `false`: another spelling in a set shows that an administrator has set the value meanwhile. */
export const OVERRIDES = { 'target-role': 'stopped', 'is-managed': 'off' } as const;
export type Override = keyof typeof OVERRIDES;

/** Without a name, the set is empty. */
export function createTemporarySet(
  resource: XmlElement,
  ids: IdIndex,
  { id, name }: { readonly id: string; readonly name: Override | undefined },
): XmlElement {
  if (name === undefined) return element('meta_attributes', { id });
  return createSet(resource, ids, { id, name, value: OVERRIDES[name] });
}

/** Overrides `clone-max`. The leading zero is a spelling that no tool writes. */
export const createCountOverride = (
  clone: XmlElement,
  ids: IdIndex,
  { id, count }: { readonly id: string; readonly count: number },
): XmlElement => createSet(clone, ids, { id, name: 'clone-max', value: `0${count}` });

const isCountOverride = (pair: XmlElement): boolean =>
  attribute(pair, 'name') === 'clone-max' && /^0\d/.test(attribute(pair, 'value') ?? '');

function createSet(
  resource: XmlElement,
  ids: IdIndex,
  { id, name, value }: Readonly<Record<'id' | 'name' | 'value', string>>,
): XmlElement {
  // Of sets with equal scores the last one counts. An ACL for the target role alone does not permit a score.
  const needsScore = [resource, ids.get(attribute(resource, 'template') ?? '') ?? resource]
    .flatMap(owner => childrenNamed(owner, 'meta_attributes'))
    .some(set => attribute(resolveReference(set, ids), 'score') !== undefined);
  const pair = element('nvpair', { id: `${id}.${name}`, name, value });
  return element('meta_attributes', { id, score: needsScore ? 'INFINITY' : undefined }, [pair]);
}

export const findOverride = (set: XmlElement, name: Override): XmlElement | undefined =>
  set.children.find(
    pair => idOf(pair) === `${idOf(set)}.${name}` && attribute(pair, 'value') === OVERRIDES[name],
  );

export function deleteTemporarySet(resource: XmlElement, set: XmlElement): XmlElement {
  const overrides = [
    findOverride(set, 'target-role'),
    findOverride(set, 'is-managed'),
    set.children.find(isCountOverride),
  ];
  const addedPairs = childrenNamed(set, 'nvpair').filter(pair => !overrides.includes(pair));
  const others = resource.children.filter(part => idOf(part) !== idOf(set));
  return addedPairs.reduce(keepPair, withChildren(resource, others));
}

/** Moves a pair that a tool has written into a temporary set to the ordinary meta-attributes of the resource. */
function keepPair(resource: XmlElement, pair: XmlElement): XmlElement {
  const name = attribute(pair, 'name');
  const sets = childrenNamed(resource, 'meta_attributes').filter(
    set => idOf(set) !== undefined && childrenNamed(set, 'rule').length === 0,
  );
  const findPair = (set: XmlElement) => set.children.find(other => attribute(other, 'name') === name);
  const set = sets.findLast(findPair) ?? sets.at(-1);
  const setId = (set && idOf(set)) ?? `${idOf(resource)}-meta_attributes`;
  const pairId = idOf((set && findPair(set)) ?? element('nvpair')) ?? `${setId}-${name}`;
  const update = element('meta_attributes', { id: setId }, [withAttribute(pair, 'id', pairId)]);
  return set === undefined
    ? appendChildren(resource, update)
    : mergeElement(resource, element(resource.name, {}, [update]));
}
