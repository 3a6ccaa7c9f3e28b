/** Hides secret values in the printed configuration and restores them when the text is loaded. */
import { attribute, walk, withAttribute, type XmlElement } from '../xml/element.ts';

const HIDDEN_VALUE = '******';

/** Replaces the values of all `nvpair` elements whose names are secret. */
export function hideValues(element: XmlElement, isSecret: (name: string) => boolean): XmlElement {
  const name = element.name === 'nvpair' ? attribute(element, 'name') : undefined;
  if (name !== undefined) return isSecret(name) ? withAttribute(element, 'value', HIDDEN_VALUE) : element;
  const children = element.children.map(child => hideValues(child, isSecret));
  return children.every((child, index) => child === element.children[index])
    ? element
    : { ...element, children };
}

/** Replaces hidden values by those of the old element. Adds the names without an old value to `missingNames`. */
export function restoreHiddenValues(
  element: XmlElement,
  old: XmlElement | undefined,
  missingNames: string[],
): XmlElement {
  if (element.name === 'nvpair') {
    if (attribute(element, 'value') !== HIDDEN_VALUE) return element;
    const name = attribute(element, 'name') ?? '';
    const value = old === undefined ? undefined : findNvpairValue(old, name);
    if (value === undefined) missingNames.push(name);
    return value === undefined ? element : withAttribute(element, 'value', value);
  }
  const children = element.children.map(child => restoreHiddenValues(child, old, missingNames));
  return children.every((child, index) => child === element.children[index])
    ? element
    : { ...element, children };
}

function findNvpairValue(root: XmlElement, name: string): string | undefined {
  for (const element of walk(root)) {
    if (element.name === 'nvpair' && attribute(element, 'name') === name) return attribute(element, 'value');
  }
  return undefined;
}
