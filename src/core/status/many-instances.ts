/** The work for a status grows with the length of its CIB, except that one number can ask for a million instances. */
import { memoize } from '../base/memoize.ts';
import { parseScore } from '../model/score.ts';
import { attribute, child, type XmlElement } from '../xml/element.ts';

const MAX_INSTANCES = 256;
const BUNDLE_COUNTS = ['replicas', 'promoted-max', 'masters'];

const isLarge = (count: string | undefined): boolean =>
  count !== undefined && (parseScore(count) ?? 0) > MAX_INSTANCES;

function hasLargeCount(xml: XmlElement): boolean {
  if (attribute(xml, 'name')?.toLowerCase() === 'clone-max') return isLarge(attribute(xml, 'value'));
  return BUNDLE_COUNTS.some(name => isLarge(attribute(xml, name))) || xml.children.some(hasLargeCount);
}

const checkSection = memoize(hasLargeCount);

/** The event loop of a daemon must leave the status of such a CIB to another thread or process. */
export const hasManyInstances = (cib: XmlElement): boolean =>
  (child(cib, 'configuration')?.children ?? []).some(checkSection);
