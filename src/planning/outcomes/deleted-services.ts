/** The active resources for which a deletion needs a confirmation. */

import { findServiceParts, isCompanion } from '../../core/cib/service-parts.ts';
import type { XmlElement } from '../../core/xml/element.ts';

export interface Deletion {
  /** The ids of all deleted objects. */
  readonly deleted: readonly string[];
  /** Those of them that are active resources. */
  readonly active: readonly string[];
}

/** The services come first. The watch of a stopped service still runs, but no client misses it. */
export function selectServing(cib: XmlElement, { deleted, active }: Deletion): readonly string[] {
  const findService = (id: string): string => findServiceParts(cib, id)?.id ?? '';
  const serving = active.filter(id => !(isCompanion(cib, id) && deleted.includes(findService(id))));
  const { services = [], parts = [] } = Object.groupBy(serving, id =>
    findService(id) === id ? 'services' : 'parts',
  );
  return [...services, ...parts];
}
