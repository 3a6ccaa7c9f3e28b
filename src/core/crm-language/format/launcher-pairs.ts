/**
 * A bundle has its command lines in XML attributes, and all other secrets are in pairs. So the code that restores or compares secrets gets
 * a copy of the bundle whose launcher also has these values as pairs.
 */

import { listCommandAttributes } from '../../model/command-lines.ts';
import {
  attribute,
  childrenNamed,
  element,
  withAttributes,
  withChildren,
  type XmlElement,
} from '../../xml/element.ts';

/** The primitive of a bundle can have `options`, too. */
const PREFIX = 'container-';

function mapLauncher(object: XmlElement, map: (launcher: XmlElement) => XmlElement): XmlElement {
  if (object.name !== 'bundle') return object;
  const children = object.children.map(part =>
    listCommandAttributes(part.name).length > 0 ? map(part) : part,
  );
  return withChildren(object, children);
}

/** A launcher that has its pairs stays as it is. */
export const addLauncherPairs = (object: XmlElement): XmlElement =>
  mapLauncher(object, launcher => {
    if (childrenNamed(launcher, 'nvpair').length > 0) return launcher;
    const pairs = listCommandAttributes(launcher.name).flatMap(name => {
      const value = attribute(launcher, name);
      return value === undefined ? [] : element('nvpair', { name: `${PREFIX}${name}`, value });
    });
    return withChildren(launcher, [...launcher.children, ...pairs]);
  });

/** Moves the values of the pairs back into the XML attributes. */
export const mergeLauncherPairs = (object: XmlElement): XmlElement =>
  mapLauncher(object, launcher => {
    const isAdded = (part: XmlElement): boolean =>
      part.name === 'nvpair' && attribute(part, 'name')?.startsWith(PREFIX) === true;
    const values = launcher.children
      .filter(isAdded)
      .map(pair => [attribute(pair, 'name')?.slice(PREFIX.length), attribute(pair, 'value')]);
    const others = launcher.children.filter(part => !isAdded(part));
    return withAttributes(withChildren(launcher, others), Object.fromEntries(values));
  });
