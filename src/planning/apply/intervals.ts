/** The interval is part of an operation's path. So after pcs has changed it, the file's operation would be added as a second one. */

import { getAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import { parseIntervalOrZero } from '../../core/model/interval.ts';
import { parseRole } from '../../core/model/role.ts';
import { attribute, withAttribute, type XmlElement } from '../../core/xml/element.ts';
import { listParts, replaceParts, type Spot } from './parts.ts';

const listRecurring = (object: Spot): readonly Spot[] =>
  listParts(object).filter(
    ({ element }) => element.name === 'op' && parseIntervalOrZero(attribute(element, 'interval')) > 0,
  );

/** A monitor without a role is for a started or unpromoted resource. */
function describePurpose({ element }: Spot): string {
  const role = parseRole(attribute(element, 'role') ?? 'Started');
  return `${attribute(element, 'name')} ${role === 'Unpromoted' ? 'Started' : role}`;
}

const getDepth = ({ element }: Spot): string =>
  getAttributeValue(element, 'instance_attributes', 'OCF_CHECK_LEVEL') ?? '0';

/** The present object, with the file's interval in each operation that has taken the place of one of the file. */
export function restoreIntervals(
  desired: Spot,
  present: Spot,
  recordedPaths: ReadonlySet<string>,
): XmlElement {
  const [wanted, existing] = [listRecurring(desired), listRecurring(present)];
  const subtract = (spots: readonly Spot[], others: readonly Spot[]) =>
    spots.filter(({ path }) => !others.some(other => other.path === path));
  const isRecorded = ({ path }: Spot): boolean => recordedPaths.has(path);
  const spare = new Set(subtract(existing, wanted));
  const replacements = new Map<XmlElement, XmlElement>();
  for (const missing of subtract(wanted, existing)) {
    const similar = [...spare].filter(spot => describePurpose(spot) === describePurpose(missing));
    const alike = similar.filter(spot => getDepth(spot) === getDepth(missing));
    // pcs drops the depth of an operation that it replaces.
    if (isRecorded(missing)) alike.push(...similar.filter(spot => getDepth(spot) === '0'));
    const old = alike.find(isRecorded) ?? alike[0];
    if (old === undefined) continue;
    spare.delete(old);
    // The merge replaces an operation whose interval the file itself has changed.
    if (!isRecorded(old))
      replacements.set(
        old.element,
        withAttribute(old.element, 'interval', attribute(missing.element, 'interval')),
      );
  }
  return replaceParts(present.element, replacements);
}
