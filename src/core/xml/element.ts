import type { Shape } from '../base/shape.ts';

/**
 * An immutable XML element. An edit creates new elements only on the path from the root to the change and shares
 * all others. So a snapshot is a reference, and equal branches of two documents are usually the same object.
 *
 * `attributes` is flat: name, value, name, value, in document order. Use the functions below.
 * A comment is an element with the name `COMMENT` and its content in `text`.
 */
export interface XmlElement {
  readonly name: string;
  readonly attributes: readonly string[];
  readonly children: readonly XmlElement[];
  /** Character data, joined. Absent if it is only white space. */
  readonly text?: string;
  /** The text is printed as a CDATA section, if it can be. */
  readonly isCdata?: true;
  /** Line number in the source file, from 1. */
  readonly line?: number;
}

export const COMMENT = '#comment';

export const isElement = (value: unknown): value is XmlElement =>
  typeof value === 'object' &&
  value !== null &&
  'attributes' in value &&
  Array.isArray(value.attributes) &&
  'children' in value &&
  'name' in value;

/** An element that was parsed from XML: its content is not checked again. */
export const ELEMENT: Shape<XmlElement> = {
  check: value => (isElement(value) ? undefined : ' is not an XML element'),
};

export type AttributeValues = Readonly<Record<string, string | number | boolean | undefined>>;

/** Creates an element. Attributes with the value `undefined` are omitted. */
export function element(
  name: string,
  attributes: AttributeValues = {},
  children: readonly XmlElement[] = [],
  text?: string,
): XmlElement {
  const flat: string[] = [];
  for (const key in attributes) {
    const value = attributes[key];
    if (value !== undefined) flat.push(key, String(value));
  }
  return text === undefined
    ? { name, attributes: flat, children }
    : { name, attributes: flat, children, text };
}

export function attribute(element: XmlElement, name: string): string | undefined {
  const { attributes } = element;
  for (let i = 0; i < attributes.length; i += 2) {
    if (attributes[i] === name) return attributes[i + 1];
  }
  return undefined;
}

export const idOf = (element: XmlElement): string | undefined => attribute(element, 'id');

export function* attributePairs(element: XmlElement): Generator<readonly [name: string, value: string]> {
  for (let i = 0; i < element.attributes.length; i += 2) {
    yield [element.attributes[i] as string, element.attributes[i + 1] as string];
  }
}

/** Sets an attribute, keeping its position; a new one is added at the end. `undefined` removes the attribute. */
export function withAttribute(element: XmlElement, name: string, value: string | undefined): XmlElement {
  const { attributes } = element;
  for (let i = 0; i < attributes.length; i += 2) {
    if (attributes[i] !== name) continue;
    if (attributes[i + 1] === value) return element;
    const leading = attributes.slice(0, i);
    const trailing = attributes.slice(i + 2);
    return {
      ...element,
      attributes: value === undefined ? [...leading, ...trailing] : [...leading, name, value, ...trailing],
    };
  }
  return value === undefined ? element : { ...element, attributes: [...attributes, name, value] };
}

export function withAttributes(element: XmlElement, changes: AttributeValues): XmlElement {
  let result = element;
  for (const name in changes) {
    const value = changes[name];
    result = withAttribute(result, name, value === undefined ? undefined : String(value));
  }
  return result;
}

export const withChildren = (element: XmlElement, children: readonly XmlElement[]): XmlElement =>
  children === element.children ? element : { ...element, children };

/** Returns the first child with this name (and id, if given). */
export function child(parent: XmlElement, name: string, id?: string): XmlElement | undefined {
  const { children } = parent;
  for (let i = 0; i < children.length; i += 1) {
    const element = children[i] as XmlElement;
    if (element.name === name && (id === undefined || attribute(element, 'id') === id)) return element;
  }
  return undefined;
}

export const childrenNamed = (parent: XmlElement, name: string): readonly XmlElement[] =>
  parent.children.filter(child => child.name === name);

/** Yields the element and all its descendants in document order. */
export function* walk(root: XmlElement): Generator<XmlElement> {
  yield root;
  for (const child of root.children) yield* walk(child);
}
