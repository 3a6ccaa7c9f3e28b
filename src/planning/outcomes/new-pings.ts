/** A cheap test, so that an ordinary change does not load `first-pings.ts`. */

import { attribute, idOf, walk, type XmlElement } from '../../core/xml/element.ts';

const listPings = (resources: XmlElement | undefined): readonly string[] =>
  [...(resources === undefined ? [] : walk(resources))]
    .filter(xml => xml.name === 'primitive' && attribute(xml, 'type') === 'ping')
    .flatMap(xml => idOf(xml) ?? []);

/** The ids of the primitives with the agent `ping` that only `after` has. */
export function listNewPings(
  before: XmlElement | undefined,
  after: XmlElement | undefined,
): readonly string[] {
  if (before === after) return [];
  const earlier = listPings(before);
  return listPings(after).filter(id => !earlier.includes(id));
}
