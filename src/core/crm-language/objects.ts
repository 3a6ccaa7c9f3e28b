/**
 * The configuration as a flat list of objects, as crm syntax shows it. Members of groups, clones and bundles are separate
 * objects; their containers refer to them.
 */

import type { Failure } from '../base/failure.ts';
import { lookUp } from '../base/table.ts';
import { isSameList } from '../xml/edit.ts';
import { attribute, COMMENT, child, element, idOf, type XmlElement } from '../xml/element.ts';

/** Name of the element that replaces a member resource in its container. Its `id` is the id of the member. */
export const MEMBER_REFERENCE = 'crmsh-ref';

/** The changed CIB with messages about further effects, or an error message. */
export type ChangeResult =
  | { readonly cib: XmlElement; readonly notes?: readonly string[]; readonly warnings?: readonly string[] }
  | Failure;

export type ObjectKind =
  | 'node'
  | 'rsc_template'
  | 'primitive'
  | 'bundle'
  | 'group'
  | 'ms'
  | 'clone'
  | 'tag'
  | 'location'
  | 'colocation'
  | 'order'
  | 'rsc_ticket'
  | 'fencing_topology'
  | 'property'
  | 'rsc_defaults'
  | 'op_defaults'
  | 'role'
  | 'user'
  | 'acl_target'
  | 'acl_group'
  | 'alert';

/** An object of crm syntax: an element of the configuration that one statement defines. */
export interface CrmObject {
  readonly kind: ObjectKind;
  /** The name of a node, `fencing_topology` for the fencing topology, otherwise the id. */
  readonly id: string;
  /** Contains a `MEMBER_REFERENCE` for each member resource. */
  readonly element: XmlElement;
}

/** An element that crm syntax does not know: a comment, or an element of a newer schema. */
interface OtherElement {
  readonly kind: 'other';
  readonly section: string;
  readonly element: XmlElement;
}

export type Entry = CrmObject | OtherElement;

const KIND_BY_ELEMENT: Readonly<Record<string, ObjectKind>> = {
  node: 'node',
  template: 'rsc_template',
  primitive: 'primitive',
  bundle: 'bundle',
  group: 'group',
  master: 'ms',
  clone: 'clone',
  tag: 'tag',
  rsc_location: 'location',
  rsc_colocation: 'colocation',
  rsc_order: 'order',
  rsc_ticket: 'rsc_ticket',
  'fencing-topology': 'fencing_topology',
  cluster_property_set: 'property',
  acl_role: 'role',
  acl_user: 'user',
  acl_target: 'acl_target',
  acl_group: 'acl_group',
  alert: 'alert',
};

const SECTION_BY_KIND: Readonly<Record<ObjectKind, string>> = {
  property: 'crm_config',
  node: 'nodes',
  rsc_template: 'resources',
  primitive: 'resources',
  bundle: 'resources',
  group: 'resources',
  ms: 'resources',
  clone: 'resources',
  location: 'constraints',
  colocation: 'constraints',
  order: 'constraints',
  rsc_ticket: 'constraints',
  tag: 'tags',
  fencing_topology: 'fencing-topology',
  rsc_defaults: 'rsc_defaults',
  op_defaults: 'op_defaults',
  role: 'acls',
  user: 'acls',
  acl_target: 'acls',
  acl_group: 'acls',
  alert: 'alerts',
};

/** Ids of the attribute sets that `property`, `rsc_defaults` and `op_defaults` change by default. */
export const DEFAULT_SET_IDS: Readonly<Record<string, string>> = {
  property: 'cib-bootstrap-options',
  rsc_defaults: 'rsc-options',
  op_defaults: 'op-options',
};

const RESOURCE_ELEMENTS = ['primitive', 'group', 'clone', 'master', 'bundle', 'template'];

const CONTAINERS: readonly ObjectKind[] = ['group', 'clone', 'ms', 'bundle'];

export const isContainer = (kind: ObjectKind): boolean => CONTAINERS.includes(kind);

export const isResource = (kind: ObjectKind): boolean =>
  SECTION_BY_KIND[kind] === 'resources' && kind !== 'rsc_template';

export const isConstraint = (kind: ObjectKind): boolean => SECTION_BY_KIND[kind] === 'constraints';

export const isAttributeSet = (kind: ObjectKind): boolean =>
  kind === 'property' || kind === 'rsc_defaults' || kind === 'op_defaults';

/** `meta_attributes` is an object only in the sections for defaults. */
function getObjectKind(element: XmlElement, section?: string): ObjectKind | undefined {
  if (element.name === 'meta_attributes') {
    return section === 'rsc_defaults' || section === 'op_defaults' ? section : undefined;
  }
  return lookUp(KIND_BY_ELEMENT, element.name);
}

function getObjectId(element: XmlElement): string {
  if (element.name === 'node') return attribute(element, 'uname') ?? idOf(element) ?? '';
  if (element.name === 'fencing-topology') return 'fencing_topology';
  return idOf(element) ?? '';
}

/** A unique key of the object. A node or a user can have the same name as another object. */
export const getObjectKey = ({ kind, id }: Pick<CrmObject, 'kind' | 'id'>): string =>
  kind === 'node' || kind === 'acl_target' ? `${kind} ${id}` : id;

/** Lists the contents of all sections in document order, each container before its members. */
export function listEntries(cib: XmlElement): readonly Entry[] {
  const entries: Entry[] = [];
  for (const section of child(cib, 'configuration')?.children ?? []) {
    if (section.name === 'fencing-topology') entries.push(createObject(section, 'fencing_topology'));
    else if (section.name !== COMMENT) {
      for (const element of section.children) collectEntries(element, section.name, entries);
    }
  }
  return entries;
}

const createObject = (element: XmlElement, kind: ObjectKind): CrmObject => ({
  kind,
  id: getObjectId(element),
  element,
});

function collectEntries(element: XmlElement, section: string, entries: Entry[]): void {
  const kind = getObjectKind(element, section);
  if (kind === undefined || SECTION_BY_KIND[kind] !== section) {
    entries.push({ kind: 'other', section, element });
    return;
  }
  if (!isContainer(kind)) {
    entries.push(createObject(element, kind));
    return;
  }
  entries.push(createObject(replaceMembersByReferences(element), kind));
  for (const member of element.children.filter(isResourceElement)) collectEntries(member, section, entries);
}

const isResourceElement = (element: XmlElement): boolean => RESOURCE_ELEMENTS.includes(element.name);

const replaceMembersByReferences = (container: XmlElement): XmlElement => ({
  ...container,
  children: container.children.map(part =>
    isResourceElement(part) ? element(MEMBER_REFERENCE, { id: idOf(part) }) : part,
  ),
});

/** Converts an element to its object and, for a container with members, the objects of the members. */
export function splitIntoObjects(element: XmlElement): readonly CrmObject[] {
  const kind = getObjectKind(element);
  if (kind === undefined) return [];
  const entries: Entry[] = [];
  collectEntries(element, SECTION_BY_KIND[kind], entries);
  return entries.filter(entry => entry.kind !== 'other');
}

export const listObjects = (cib: XmlElement): readonly CrmObject[] =>
  listEntries(cib).filter(entry => entry.kind !== 'other');

/** Ids of the direct members of a group, clone or bundle. */
export const getMemberIds = (object: CrmObject): readonly string[] =>
  object.element.children.filter(({ name }) => name === MEMBER_REFERENCE).map(child => idOf(child) ?? '');

/** Replaces the element of the object with this kind and id. */
export const replaceObject = (cib: XmlElement, object: CrmObject): XmlElement =>
  replaceEntries(
    cib,
    listEntries(cib).map(entry => (entry.kind === object.kind && entry.id === object.id ? object : entry)),
  );

const SECTION_ORDER: readonly string[] = [
  'crm_config',
  'nodes',
  'resources',
  'constraints',
  'tags',
  'fencing-topology',
  'rsc_defaults',
  'op_defaults',
  'acls',
  'alerts',
];

/** Replaces the contents of the configuration. Unchanged elements and sections are reused. */
export function replaceEntries(cib: XmlElement, entries: readonly Entry[]): XmlElement {
  const configuration = child(cib, 'configuration') ?? element('configuration');
  const contents = new Map<string, XmlElement[]>();
  for (const [section, element] of embedMembers(entries, cib)) {
    const elements = contents.get(section);
    if (elements === undefined) contents.set(section, [element]);
    else elements.push(element);
  }
  const sections: XmlElement[] = [];
  for (const section of configuration.children) {
    const elements = contents.get(section.name) ?? [];
    contents.delete(section.name);
    if (section.name === COMMENT) sections.push(section);
    else if (section.name === 'fencing-topology') sections.push(...elements);
    else {
      const isUnchanged = isSameList(elements, section.children);
      sections.push(isUnchanged ? section : { ...section, children: elements });
    }
  }
  const newSections = [...contents].sort(
    ([left], [right]) => SECTION_ORDER.indexOf(left) - SECTION_ORDER.indexOf(right),
  );
  for (const [name, elements] of newSections) {
    sections.push(...(name === 'fencing-topology' ? elements : [element(name, {}, elements)]));
  }
  if (isSameList(sections, configuration.children)) return cib;
  const otherChildren = cib.children.filter(({ name }) => name !== 'configuration');
  return { ...cib, children: [{ ...configuration, children: sections }, ...otherChildren] };
}

type SectionContent = readonly [section: string, element: XmlElement];

/** Replaces member references by the members. Reuses the elements of the CIB that are unchanged. */
function embedMembers(entries: readonly Entry[], cib: XmlElement): readonly SectionContent[] {
  const resources = new Map<string, CrmObject>();
  const memberIds = new Set<string>();
  for (const entry of entries) {
    if (entry.kind === 'other' || !isResource(entry.kind)) continue;
    resources.set(entry.id, entry);
    for (const id of getMemberIds(entry)) memberIds.add(id);
  }
  const oldElements = new Map<string, XmlElement>();
  for (const section of child(cib, 'configuration')?.children ?? []) {
    if (section.name === 'resources') collectResources(section, oldElements);
  }
  const embeddedIds = new Set<string>();
  const createElement = (object: CrmObject): XmlElement => {
    embeddedIds.add(object.id);
    if (!isContainer(object.kind)) return object.element;
    const children = object.element.children.map(part => {
      const member = part.name === MEMBER_REFERENCE ? resources.get(idOf(part) ?? '') : undefined;
      return member === undefined || embeddedIds.has(member.id) ? part : createElement(member);
    });
    const oldElement = oldElements.get(object.id);
    const isUnchanged =
      oldElement?.name === object.element.name &&
      isSameList(children, oldElement.children) &&
      hasSameAttributes(oldElement, object.element);
    return isUnchanged ? oldElement : { ...object.element, children };
  };
  return entries.flatMap((entry): readonly SectionContent[] => {
    if (entry.kind === 'other') return [[entry.section, entry.element]];
    const section = SECTION_BY_KIND[entry.kind];
    if (!isResource(entry.kind)) return [[section, entry.element]];
    return memberIds.has(entry.id) ? [] : [[section, createElement(entry)]];
  });
}

function collectResources(parent: XmlElement, resources: Map<string, XmlElement>): void {
  for (const element of parent.children) {
    if (!isResourceElement(element)) continue;
    resources.set(idOf(element) ?? '', element);
    collectResources(element, resources);
  }
}

const hasSameAttributes = (left: XmlElement, right: XmlElement): boolean =>
  left.attributes.length === right.attributes.length &&
  left.attributes.every((text, index) => text === right.attributes[index]);
