import { attribute, idOf, withAttribute, type XmlElement } from '../xml/element.ts';
import {
  type ChangeResult,
  type Entry,
  getObjectKey,
  isConstraint,
  listEntries,
  listObjects,
  MEMBER_REFERENCE,
  replaceEntries,
} from './objects.ts';

/** XML attributes that contain the id of a resource or template. */
export const REFERENCE_ATTRIBUTES = ['rsc', 'with-rsc', 'first', 'then', 'template'];

/** XML elements whose `id` is that of another object. */
export const REFERENCE_ELEMENTS = ['resource_ref', 'obj_ref', MEMBER_REFERENCE, 'role', 'role_ref'];

interface Renaming {
  readonly from: string;
  readonly to: string;
}

/** Changes the id of an object and all references to it. */
export function renameObject(cib: XmlElement, { from, to }: Renaming): ChangeResult {
  const objects = listObjects(cib);
  const object = objects.find(({ id }) => id === from);
  if (object === undefined) return { problem: `object ${from} does not exist` };
  if (object.kind === 'node') {
    return { problem: `${from} is a node; its name is defined in the cluster layer` };
  }
  if (objects.some(({ kind, id }) => id === to && kind !== 'node')) {
    return { problem: `object ${to} already exists` };
  }
  const entries = listEntries(cib).map((entry): Entry => {
    if (entry.kind === 'other') return entry;
    const element = renameReferences(entry.element, { from, to });
    if (getObjectKey(entry) !== getObjectKey(object)) return { ...entry, element };
    return { ...entry, id: to, element: renamePartIds(withAttribute(element, 'id', to), { from, to }) };
  });
  return { cib: replaceEntries(cib, entries) };
}

/** Changes the constraints that refer to one resource so that they refer to another one. */
export function redirectConstraints(cib: XmlElement, renaming: Renaming): XmlElement {
  const entries = listEntries(cib).map((entry): Entry => {
    if (entry.kind === 'other' || !isConstraint(entry.kind)) return entry;
    const element = renameReferences(entry.element, renaming);
    return element === entry.element ? entry : { ...entry, element };
  });
  return replaceEntries(cib, entries);
}

function renameReferences(element: XmlElement, { from, to }: Renaming): XmlElement {
  let renamed = element;
  for (const name of REFERENCE_ATTRIBUTES) {
    if (attribute(renamed, name) === from) renamed = withAttribute(renamed, name, to);
  }
  if (REFERENCE_ELEMENTS.includes(element.name) && idOf(element) === from) {
    renamed = withAttribute(renamed, 'id', to);
  }
  const devices = element.name === 'fencing-level' ? attribute(element, 'devices')?.split(',') : undefined;
  if (devices?.includes(from)) {
    const renamedDevices = devices.map(device => (device === from ? to : device));
    renamed = withAttribute(renamed, 'devices', renamedDevices.join(','));
  }
  const children = element.children.map(child => renameReferences(child, { from, to }));
  const isUnchanged = children.every((child, index) => child === element.children[index]);
  return isUnchanged ? renamed : { ...renamed, children };
}

/** Changes the ids of the descendants that begin with the old id of the object. */
function renamePartIds(element: XmlElement, { from, to }: Renaming): XmlElement {
  const children = element.children.map(child => {
    const id = idOf(child);
    const hasPrefix = id?.startsWith(`${from}-`) && !REFERENCE_ELEMENTS.includes(child.name);
    const renamed = hasPrefix ? withAttribute(child, 'id', `${to}${id?.slice(from.length)}`) : child;
    return renamePartIds(renamed, { from, to });
  });
  return { ...element, children };
}
