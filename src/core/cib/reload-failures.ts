/**
 * The units whose last reload on a node has failed. Each is an element of the status section, where it starts no transition. The client
 * that has requested the reload writes it. The next good reload deletes it, and so does the node after a good start.
 */

import { attribute, childrenNamed, element, type XmlElement } from '../xml/element.ts';
import { quoteXPath } from '../xml/xpath/quote.ts';
import { sectionOf } from './sections.ts';

const NAME = 'reload_failure';

export interface UnitPlace {
  /** The id of a primitive, without the number of an instance. */
  readonly resource: string;
  readonly node: string;
}

const formatId = ({ resource, node }: UnitPlace): string => `${NAME}:${node}:${resource}`;

export const xpathOfReloadFailure = (place: UnitPlace): string =>
  `/cib/status/${NAME}[@id=${quoteXPath(formatId(place))}]`;

export const formatReloadFailure = ({ resource, node }: UnitPlace): XmlElement =>
  element(NAME, { id: formatId({ resource, node }), resource, node });

export const listReloadFailures = (cib: XmlElement): readonly UnitPlace[] =>
  childrenNamed(sectionOf(cib, 'status') ?? cib, NAME).map(failure => ({
    resource: attribute(failure, 'resource') ?? '',
    node: attribute(failure, 'node') ?? '',
  }));

export const hasFailedReload = (cib: XmlElement, place: UnitPlace): boolean =>
  listReloadFailures(cib).some(({ resource, node }) => resource === place.resource && node === place.node);

export const createFailureWrite = (place: UnitPlace) =>
  ({
    operation: 'modify',
    section: 'status',
    input: element('status', {}, [formatReloadFailure(place)]),
  }) as const;

export const createFailureDeletion = (place: UnitPlace) =>
  ({ operation: 'delete', xpath: xpathOfReloadFailure(place) }) as const;
