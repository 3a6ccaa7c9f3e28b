import { memoize } from '../base/memoize.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { idOf, walk, type XmlElement } from '../xml/element.ts';
import { sectionOf } from './sections.ts';

export interface ResourcePart {
  readonly xml: XmlElement;
  /** The child of the section that contains it, or the element itself. */
  readonly top: XmlElement;
}

/** Finds an element of the section `resources` by its id. The index lasts as long as that section is unchanged. */
export function findResourcePart(
  cib: XmlElement | undefined,
  id: string | undefined,
): ResourcePart | undefined {
  const resources = cib && sectionOf(cib, 'resources');
  return resources === undefined || id === undefined ? undefined : buildIndex(resources).get(id);
}

export const isConfigured = (cib: XmlElement | undefined, resource: string): boolean =>
  findResourcePart(cib, stripInstanceNumber(resource)) !== undefined;

const buildIndex = memoize((resources: XmlElement): ReadonlyMap<string, ResourcePart> => {
  const index = new Map<string, ResourcePart>();
  for (const top of resources.children)
    for (const xml of walk(top)) {
      const id = idOf(xml);
      if (id !== undefined && !index.has(id)) index.set(id, { xml, top });
    }
  return index;
});
