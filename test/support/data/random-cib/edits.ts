import { findPath, removeElementAt, updateElementAt } from '../../../../src/core/xml/edit.ts';
import {
  attribute,
  child,
  withAttribute,
  withChildren,
  type XmlElement,
} from '../../../../src/core/xml/element.ts';
import type { RandomSource } from './random-source.ts';

/** Changes the configuration as an administrator might: removes a resource or a constraint, or changes a value. */
export function editConfiguration(random: RandomSource, cib: XmlElement): XmlElement {
  switch (random.below(3)) {
    case 0:
      return removeUnreferencedResource(random, cib);
    case 1:
      return changeValue(random, cib);
    default:
      return removeConstraint(random, cib);
  }
}

/** Removes a resource that nothing else in the configuration refers to. */
function removeUnreferencedResource(random: RandomSource, cib: XmlElement): XmlElement {
  const section = findPath(cib, element => element.name === 'resources');
  if (section === undefined) return cib;
  const configuration = child(cib, 'configuration');
  const referenced = new Set(configuration === undefined ? [] : listReferences(configuration));
  const list = resourcesOf(cib);
  const candidates = list.filter(element => ![...listIds(element)].some(id => referenced.has(id)));
  if (candidates.length === 0) return cib;
  return removeElementAt(cib, [...section, list.indexOf(random.pick(candidates))]);
}

const resourcesOf = (cib: XmlElement): readonly XmlElement[] => {
  const configuration = child(cib, 'configuration');
  return (configuration && child(configuration, 'resources'))?.children ?? [];
};

function* listIds(element: XmlElement): Generator<string> {
  const id = attribute(element, 'id');
  if (id !== undefined && element.name !== 'nvpair' && element.name !== 'op') yield id;
  for (const child of element.children) yield* listIds(child);
}

/** Values of all attributes that may refer to an id. */
function* listReferences(element: XmlElement): Generator<string> {
  for (let i = 0; i < element.attributes.length; i += 2) {
    if (element.attributes[i] !== 'id') yield element.attributes[i + 1] as string;
    else if (element.name === 'resource_ref' || element.name === 'obj_ref')
      yield element.attributes[i + 1] as string;
  }
  for (const child of element.children) yield* listReferences(child);
}

const NEW_VALUES: Readonly<Record<string, readonly string[]>> = {
  state: ['/run/c'],
  'target-role': ['Started', 'Stopped'],
  'is-managed': ['true', 'false'],
  'clone-max': ['1', '2', '4'],
  'resource-stickiness': ['0', '1000'],
};

function changeValue(random: RandomSource, cib: XmlElement): XmlElement {
  const name = random.pick(Object.keys(NEW_VALUES));
  const path = findPath(cib, element => element.name === 'nvpair' && attribute(element, 'name') === name);
  if (path === undefined) return cib;
  return updateElementAt(cib, path, pair =>
    withAttribute(pair, 'value', random.pick(NEW_VALUES[name] ?? ['0'])),
  );
}

function removeConstraint(random: RandomSource, cib: XmlElement): XmlElement {
  const path = findPath(cib, element => element.name === 'constraints');
  if (path === undefined) return cib;
  return updateElementAt(cib, path, section => {
    if (section.children.length === 0) return section;
    return withChildren(section, section.children.toSpliced(random.below(section.children.length), 1));
  });
}
