/** Reads and changes single `nvpair` values in the attribute sets of an object. */

import { type NvpairSetName, sortSets } from '../../cib/nvpairs.ts';
import { listOptionNames } from '../../model/options/renamed-options.ts';
import { appendChildren } from '../../xml/edit.ts';
import { attribute, element, idOf, withAttribute, type XmlElement } from '../../xml/element.ts';
import { createUniqueId, listIds, toId } from '../assign-ids.ts';
import {
  getObjectKey,
  listEntries,
  listObjects,
  MEMBER_REFERENCE,
  type ObjectKind,
  replaceObject,
} from '../objects.ts';

export interface AttributeLocation {
  readonly kind: ObjectKind;
  /** Id of the object. */
  readonly object: string;
  /** `meta_attributes`, `instance_attributes` or `utilization`. */
  readonly set: string;
  readonly name: string;
}

/** The object's own sets of this kind, without references to sets of other objects. */
const listSets = (object: XmlElement, setName: string): readonly XmlElement[] =>
  object.children
    .filter(({ name }) => name === setName)
    .filter(set => attribute(set, 'id-ref') === undefined);

const findNvpair = (set: XmlElement, name: string): XmlElement | undefined =>
  set.children.find(child => child.name === 'nvpair' && attribute(child, 'name') === name);

/** Returns the value that counts unless a rule applies. If only sets with rules have the name, that of the first one. */
export function getAttributeValue(object: XmlElement, setName: string, name: string): string | undefined {
  const ranked = sortSets(object, { setName: setName as NvpairSetName, firstSetId: 'cib-bootstrap-options' });
  const [nvpair] = [ranked.filter(hasNoRule), listSets(object, setName)].flatMap(sets =>
    listOptionNames(setName, name).flatMap(optionName =>
      sets.flatMap(set => findNvpair(set, optionName) ?? []),
    ),
  );
  return nvpair && attribute(nvpair, 'value');
}

/** Sets the value that `getAttributeValue` returns. `undefined` deletes it from all sets. An option changes under each of its names. */
export function setAttributeValue(
  cib: XmlElement,
  location: AttributeLocation,
  value: string | undefined,
): XmlElement {
  const key = getObjectKey({ kind: location.kind, id: location.object });
  const object = listObjects(cib).find(candidate => getObjectKey(candidate) === key);
  if (object === undefined) return cib;
  const storedNames = listOptionNames(location.set, location.name).filter(name =>
    listSets(object.element, location.set).some(set => findNvpair(set, name) !== undefined),
  );
  const changedElement = (storedNames.length > 0 ? storedNames : [location.name]).reduce(
    (changed, name) =>
      value === undefined
        ? deleteNvpairs(changed, { ...location, name })
        : setNvpair(cib, changed, { ...location, name }, value),
    object.element,
  );
  return changedElement === object.element ? cib : replaceObject(cib, { ...object, element: changedElement });
}

/** Also deletes the sets that are empty then. */
function deleteNvpairs(object: XmlElement, { set: setName, name }: AttributeLocation): XmlElement {
  const children = object.children.flatMap(child => {
    const nvpair = child.name === setName ? findNvpair(child, name) : undefined;
    if (nvpair === undefined) return [child];
    const others = child.children.filter(
      other => other.name !== 'nvpair' || attribute(other, 'name') !== name,
    );
    return others.length === 0 ? [] : [{ ...child, children: others }];
  });
  const isChanged = children.some((child, index) => child !== object.children[index]);
  return isChanged || children.length < object.children.length ? { ...object, children } : object;
}

/** A command that stops a resource, for example, must also overrule the sets with rules. */
const SWITCHES: ReadonlySet<string> = new Set(['target-role', 'is-managed', 'maintenance', 'standby']);

function setNvpair(
  cib: XmlElement,
  object: XmlElement,
  location: AttributeLocation,
  value: string,
): XmlElement {
  const { kind, set: setName, name } = location;
  const sets = listSets(object, setName).filter(set => findNvpair(set, name) !== undefined);
  const update = (selected: readonly XmlElement[]): XmlElement =>
    selected.reduce((changed, set) => {
      const children = set.children.map(pair =>
        pair === findNvpair(set, name) ? withAttribute(pair, 'value', value) : pair,
      );
      return replaceChild(changed, set, { ...set, children });
    }, object);
  const isSwitch = SWITCHES.has(name) && (kind === 'node' || setName === 'meta_attributes');
  if (sets.some(hasNoRule)) return update(isSwitch ? sets : sets.filter(hasNoRule));
  return isSwitch || sets.length === 0
    ? addNvpair(cib, update(sets), location, value)
    : update(sets.slice(0, 1));
}

function addNvpair(
  cib: XmlElement,
  object: XmlElement,
  { set: setName, name }: AttributeLocation,
  value: string,
): XmlElement {
  const set = listSets(object, setName).find(hasNoRule);
  const usedIds = new Set(listEntries(cib).flatMap(entry => listIds(entry.element)));
  const createNvpair = (setId: string | undefined) =>
    element('nvpair', { id: createUniqueId(toId(`${setId}-${name}`), usedIds), name, value });
  if (set !== undefined) return replaceChild(object, set, appendChildren(set, createNvpair(idOf(set))));
  const id = createUniqueId(toId(`${attribute(object, 'uname') ?? idOf(object)}-${setName}`), usedIds);
  return insertSet(object, element(setName, { id }, [createNvpair(id)]));
}

const replaceChild = (parent: XmlElement, child: XmlElement, replacement: XmlElement): XmlElement => ({
  ...parent,
  children: parent.children.map(element => (element === child ? replacement : element)),
});

/** Whether the set always applies. */
const hasNoRule = (set: XmlElement): boolean => !set.children.some(child => child.name === 'rule');

/** The schema requires attribute sets before operations and members. */
function insertSet(object: XmlElement, set: XmlElement): XmlElement {
  const index = object.children.findIndex(({ name }) => name === MEMBER_REFERENCE || name === 'operations');
  return {
    ...object,
    children: index < 0 ? [...object.children, set] : object.children.toSpliced(index, 0, set),
  };
}
