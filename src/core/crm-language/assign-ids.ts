/**
 * Assigns ids to the elements that a crm statement creates. An element that replaces an old one keeps its id, so that a
 * changed value changes only one `nvpair` of the CIB. Other ids consist of the names on the path to the element
 * (`web-meta_attributes-target-role`), with a number if that id is in use.
 */
import { lookUp } from '../base/table.ts';
import { attribute, COMMENT, idOf, walk, withAttribute, type XmlElement } from '../xml/element.ts';
import { DEFAULT_SET_IDS, MEMBER_REFERENCE } from './objects.ts';

export interface AssignOptions {
  /** The element that the new one replaces. */
  readonly old?: XmlElement;
  /** Ids of other elements. The assigned ids are added. */
  readonly usedIds: Set<string>;
}

export function assignIds(element: XmlElement, { old, usedIds }: AssignOptions): XmlElement {
  const oldElements = new Map<XmlElement, XmlElement>();
  if (old !== undefined) pairElements(element, old, oldElements);
  for (const oldElement of oldElements.values()) {
    const id = idOf(oldElement);
    if (id !== undefined && hasUniqueId(oldElement)) usedIds.add(id);
  }
  return assignIdsBelow(element, '', { usedIds, oldElements });
}

interface IdContext {
  readonly usedIds: Set<string>;
  /** The old element for each new one that has a counterpart. */
  readonly oldElements: ReadonlyMap<XmlElement, XmlElement>;
}

function assignIdsBelow(element: XmlElement, parentPrefix: string, context: IdContext): XmlElement {
  if (element.name === COMMENT || isReference(element)) return element;
  const identified = assignId(element, parentPrefix, context);
  const id = idOf(identified);
  if (id !== undefined && hasUniqueId(identified)) context.usedIds.add(id);
  const prefix = getIdPrefix(identified, parentPrefix);
  const children = element.children.map(child => assignIdsBelow(child, prefix, context));
  const isUnchanged = children.every((child, index) => child === element.children[index]);
  return isUnchanged ? identified : { ...identified, children };
}

function assignId(element: XmlElement, prefix: string, { usedIds, oldElements }: IdContext): XmlElement {
  if (idOf(element) !== undefined || attribute(element, 'id-ref') !== undefined) return element;
  const preferredId = getPreferredId(element, prefix);
  if (preferredId === undefined) return element;
  const oldElement = oldElements.get(element);
  const oldId = oldElement === undefined ? undefined : idOf(oldElement);
  return withAttribute(
    element,
    'id',
    oldId ?? (hasUniqueId(element) ? createUniqueId(preferredId, usedIds) : preferredId),
  );
}

const ATTRIBUTE_SETS = ['instance_attributes', 'meta_attributes', 'utilization', 'cluster_property_set'];
const DEFAULTS_SECTIONS = ['rsc_defaults', 'op_defaults'];
const EXPRESSIONS = ['expression', 'date_expression', 'rsc_expression', 'op_expression'];

/** Elements whose id is the prefix, with a number for the second one. */
const NUMBERED_ELEMENTS = [
  'resource_set',
  'fencing-level',
  'acl_permission',
  'attribute',
  'port-mapping',
  'storage-mapping',
];

/** The id that an element gets if it is not in use. `undefined` for elements without an id. */
function getPreferredId(element: XmlElement, prefix: string): string | undefined {
  const { name } = element;
  if (ATTRIBUTE_SETS.includes(name)) {
    if (prefix === '') return DEFAULT_SET_IDS.property;
    return DEFAULTS_SECTIONS.includes(prefix) ? lookUp(DEFAULT_SET_IDS, prefix) : toId(`${prefix}-${name}`);
  }
  if (name === 'nvpair') return toId(`${prefix}-${attribute(element, 'name')}`);
  if (name === 'op') return toId(`${prefix}-${attribute(element, 'name')}-${attribute(element, 'interval')}`);
  if (name === 'rule') return `${prefix}-rule`;
  if (EXPRESSIONS.includes(name)) return `${prefix}-expression`;
  if (name === 'duration' || name === 'date_spec') return `${prefix}-${name}`;
  if (name === 'node') return attribute(element, 'uname');
  return NUMBERED_ELEMENTS.includes(name) ? prefix : undefined;
}

/** Names of parameters and nodes can have characters that an id cannot have, or begin with a digit. */
export const toId = (text: string): string =>
  text.replace(/[^\p{L}\p{N}_.-]/gu, '.').replace(/^(?=[\d.-])/, '_');

/** The prefix for the ids of the element's children. */
function getIdPrefix(element: XmlElement, parentPrefix: string): string {
  const { name } = element;
  if (name === 'node') return attribute(element, 'uname') ?? parentPrefix;
  if (name === 'fencing-topology') return 'fencing';
  if (name === 'select' || name === 'network' || name === 'storage') return parentPrefix;
  if (name.startsWith('select_')) return parentPrefix;
  if (DEFAULTS_SECTIONS.includes(name)) return name;
  return idOf(element) ?? parentPrefix;
}

/** Appends `-0`, `-1` … if the id is in use. */
export function createUniqueId(id: string, usedIds: ReadonlySet<string>): string {
  if (!usedIds.has(id)) return id;
  for (let i = 0; ; i += 1) {
    const numberedId = `${id}-${i}`;
    if (!usedIds.has(numberedId)) return numberedId;
  }
}

const REFERENCE_ELEMENTS = ['resource_ref', 'obj_ref', 'role_ref', 'role', MEMBER_REFERENCE];

/** Whether the `id` of the element is that of another element. */
export const isReference = (element: XmlElement): boolean => REFERENCE_ELEMENTS.includes(element.name);

/** The names of nodes and users are free text, and can equal an id. */
export const hasUniqueId = (element: XmlElement): boolean =>
  !isReference(element) && element.name !== 'node' && element.name !== 'acl_target';

/** The ids of an element and its descendants that must be unique. */
export function listIds(element: XmlElement): readonly string[] {
  return [...walk(element)].flatMap(descendant => {
    const id = idOf(descendant);
    return id !== undefined && hasUniqueId(descendant) ? [id] : [];
  });
}

/** Finds the old counterpart of each descendant: first by id, then by content, then by identifying attributes. */
function pairElements(element: XmlElement, old: XmlElement, oldElements: Map<XmlElement, XmlElement>): void {
  oldElements.set(element, old);
  const unpaired = new Set(
    element.children.filter(({ name }) => name !== COMMENT && name !== MEMBER_REFERENCE),
  );
  const unpairedOld = new Set(old.children.filter(({ name }) => name !== COMMENT));
  for (const getKey of [getIdKey, getContentKey, getIdentityKey, getOperationKey]) {
    const candidates = new Map<string, XmlElement[]>();
    for (const oldChild of unpairedOld) {
      const key = getKey(oldChild);
      if (key !== undefined) candidates.getOrInsert(key, []).push(oldChild);
    }
    for (const child of unpaired) {
      const key = getKey(child);
      const oldChild = key === undefined ? undefined : candidates.get(key)?.shift();
      if (oldChild === undefined || hasOtherId(child, oldChild)) continue;
      unpaired.delete(child);
      unpairedOld.delete(oldChild);
      pairElements(child, oldChild, oldElements);
    }
  }
}

const hasOtherId = (element: XmlElement, old: XmlElement): boolean =>
  idOf(element) !== undefined && idOf(element) !== idOf(old);

const getIdKey = (element: XmlElement): string | undefined => {
  const id = idOf(element);
  return id === undefined ? undefined : `${element.name} ${id}`;
};

/** The whole element without its ids. */
export function getContentKey(element: XmlElement): string {
  const attributes: string[] = [];
  for (let i = 0; i < element.attributes.length; i += 2) {
    if (element.attributes[i] === 'id' && !isReference(element)) continue;
    attributes.push(JSON.stringify([element.attributes[i], element.attributes[i + 1]]));
  }
  const children = element.children.filter(({ name }) => name !== COMMENT).map(getContentKey);
  return `${element.name}(${attributes.sort().join()})[${children.join()}]`;
}

function getIdentityKey(element: XmlElement): string | undefined {
  const names = lookUp(IDENTIFYING_ATTRIBUTES, element.name);
  if (names === undefined) return undefined;
  return [element.name, ...names.map(name => attribute(element, name) ?? '')].join(' ');
}

const NAME_ONLY: readonly string[] = [];

/** Attributes that identify an element among its siblings, even if other attributes have changed. */
const IDENTIFYING_ATTRIBUTES: Readonly<Record<string, readonly string[]>> = {
  nvpair: ['name', 'id-ref'],
  op: ['name', 'interval', 'role'],
  expression: ['attribute', 'operation'],
  'fencing-level': ['index', 'target', 'target-pattern', 'target-attribute', 'target-value'],
  recipient: ['value'],
  'port-mapping': ['port', 'range'],
  'storage-mapping': ['target-dir'],
  attribute: ['name'],
  operations: NAME_ONLY,
  instance_attributes: NAME_ONLY,
  meta_attributes: NAME_ONLY,
  utilization: NAME_ONLY,
  cluster_property_set: NAME_ONLY,
  rule: NAME_ONLY,
  date_expression: NAME_ONLY,
  duration: NAME_ONLY,
  date_spec: NAME_ONLY,
  resource_set: NAME_ONLY,
  select: NAME_ONLY,
  select_attributes: NAME_ONLY,
  network: NAME_ONLY,
  storage: NAME_ONLY,
};

/** Pairs operations whose role has changed. */
const getOperationKey = (element: XmlElement): string | undefined =>
  element.name === 'op' ? `op ${attribute(element, 'name')} ${attribute(element, 'interval')}` : undefined;
