import { memoize } from '../base/memoize.ts';
import { attribute, child, type XmlElement } from '../xml/element.ts';
import { definedId } from './validate/references.ts';

/** The elements of the configuration by id, to resolve `id-ref`. */
export type IdIndex = Pick<ReadonlyMap<string, XmlElement>, 'get'>;

/** The index is built at its first use: most documents have no `id-ref` at all. */
export const idIndexOf = (cib: XmlElement): IdIndex => ({ get: id => buildIndex(cib).get(id) });

const buildIndex = memoize((cib: XmlElement): ReadonlyMap<string, XmlElement> => {
  const index = new Map<string, XmlElement>();
  const collect = (element: XmlElement) => {
    const id = definedId(element);
    if (id !== undefined && !index.has(id)) index.set(id, element);
    for (const child of element.children) collect(child);
  };
  collect(child(cib, 'configuration') ?? cib);
  return index;
});

/** Returns the element that `id-ref` refers to. Without a valid reference to the same type of element: the element itself. */
export function resolveReference(element: XmlElement, ids: IdIndex | undefined): XmlElement {
  const reference = attribute(element, 'id-ref');
  if (reference === undefined) return element;
  const target = ids?.get(reference);
  return target?.name === element.name ? target : element;
}
