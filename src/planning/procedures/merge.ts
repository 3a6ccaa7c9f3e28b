/** Takes one change of an element back, and keeps the later ones. The elements come from crm syntax, so most have no id. */
import { canonicalizeElement } from '../../core/crm-language/format/canonicalize.ts';
import { hideRecipient } from '../../core/model/secrets.ts';
import {
  attribute,
  attributePairs,
  element,
  idOf,
  withChildren,
  type XmlElement,
} from '../../core/xml/element.ts';

/** An element before the change, after it, and now. */
export interface Versions<Value = XmlElement> {
  readonly before: Value | undefined;
  readonly after: Value | undefined;
  readonly present: Value | undefined;
}

/** An empty one of these is the same as none. */
const COLLECTION = /_attributes$|_defaults$|^(?:cluster_property_set|utilization|operations|node)$/;
/** Stands for the siblings that only their positions tell apart, if their number has changed. */
const TWINS = 'twins';
/** Half of a change of these would have a meaning that nobody has intended. */
const INDIVISIBLE =
  /^(?:rule|nvpair|recipient|twins|rsc_(?:location|colocation|order|ticket)|fencing-topology)$/;

export const isSameElement = (left: XmlElement | undefined, right: XmlElement | undefined): boolean =>
  (left && canonicalizeElement(left)) === (right && canonicalizeElement(right));

/** Adds the parts that a later change has touched, too, to `conflicts`. */
export function revertElement(
  versions: Versions,
  place: string,
  conflicts: string[],
): XmlElement | undefined {
  const { before, after, present } = versions;
  if (isSameElement(before, after) || isSameElement(present, before)) return present;
  if (isSameElement(present, after) && present?.name !== 'node') return before;
  const all = [before, after, present];
  const [model = element('')] = all.filter(version => version !== undefined);
  const isDivisible =
    all.every(version =>
      version === undefined ? COLLECTION.test(model.name) : version.name === model.name,
    ) && !INDIVISIBLE.test(model.name);
  if (!isDivisible) {
    conflicts.push(place);
    return present;
  }
  const empty = withChildren(model, []);
  const whole = { before: before ?? empty, after: after ?? empty, present: present ?? empty };
  const children = revertChildren(whole, place, conflicts);
  const isGone = children.length === 0 && (before === undefined || present === undefined);
  if (isGone && model.name !== 'node') return undefined;
  return element(model.name, revertAttributes(whole, place, conflicts), children);
}

type WholeVersions = Readonly<Record<keyof Versions, XmlElement>>;

function revertAttributes(versions: WholeVersions, place: string, conflicts: string[]) {
  const values: Record<string, string | undefined> = Object.fromEntries(attributePairs(versions.present));
  const names = [...attributePairs(versions.before), ...attributePairs(versions.after)].map(([name]) => name);
  for (const name of new Set(names)) {
    const [before, after] = [attribute(versions.before, name), attribute(versions.after, name)];
    if (before === after || values[name] === before) continue;
    if (values[name] === after) values[name] = before;
    else conflicts.push(`${name} of ${place}`);
  }
  return values;
}

/** A key that stays the same when a value changes. */
function getKey(part: XmlElement): string {
  const recipient = part.name === 'recipient' ? hideRecipient(attribute(part, 'value') ?? '') : undefined;
  const name = attribute(part, 'name') ?? idOf(part) ?? attribute(part, 'id-ref') ?? recipient;
  return JSON.stringify([part.name, name, attribute(part, 'role')]);
}

/** After the deletion of the first of two monitors, the second has its position, and must not get its changes. */
function listShiftedKeys({ before, after, present }: WholeVersions): ReadonlySet<string> {
  const groups = [before, after, present].map(({ children }) => Map.groupBy(children, getKey));
  const isShifted = ([key, { length }]: [string, XmlElement[]]): boolean =>
    length > 1 && groups.some(group => group.get(key)?.length !== length);
  return new Set(groups.flatMap(group => [...group].filter(isShifted).map(([key]) => key)));
}

function indexChildren(
  { children }: XmlElement,
  shifted: ReadonlySet<string>,
): ReadonlyMap<string, XmlElement> {
  const index = new Map<string, XmlElement>();
  for (const part of children) {
    let key = getKey(part);
    if (shifted.has(key)) {
      const twins = [...(index.get(key)?.children ?? []), part];
      index.set(key, element(TWINS, { name: attribute(part, 'name') }, twins));
      continue;
    }
    while (index.has(key)) key += '+';
    index.set(key, part);
  }
  return index;
}

function revertChildren(versions: WholeVersions, place: string, conflicts: string[]): readonly XmlElement[] {
  const shifted = listShiftedKeys(versions);
  const before = indexChildren(versions.before, shifted);
  const after = indexChildren(versions.after, shifted);
  const present = indexChildren(versions.present, shifted);
  const listCommon = (index: typeof before) =>
    [...index.keys()].filter(key => before.has(key) && after.has(key) && present.has(key));
  const [oldOrder, newOrder, order] = [listCommon(before), listCommon(after), listCommon(present)];
  const isReordered = `${oldOrder}` !== `${newOrder}` && `${oldOrder}` !== `${order}`;
  if (isReordered && `${order}` !== `${newOrder}`) conflicts.push(`the order within ${place}`);
  const remaining = [...(isReordered ? oldOrder : order)];
  const keys = [...present.keys()].map(key => (order.includes(key) ? (remaining.shift() ?? key) : key));
  // A deleted child returns to its place after its former predecessor.
  for (const [i, key] of [...before.keys()].entries())
    if (!present.has(key)) keys.splice(keys.indexOf([...before.keys()][i - 1] ?? '') + 1, 0, key);
  return keys.flatMap(key => {
    const parts = { before: before.get(key), after: after.get(key), present: present.get(key) };
    const name = attribute(parts.before ?? parts.present ?? element(''), 'name');
    const reverted = revertElement(parts, name === undefined ? place : `${name} of ${place}`, conflicts);
    return reverted?.name === TWINS ? reverted.children : (reverted ?? []);
  });
}
