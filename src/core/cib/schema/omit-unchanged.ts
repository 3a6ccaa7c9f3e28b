import { child, withChildren, type XmlElement } from '../../xml/element.ts';

/**
 * Removes the objects that a valid CIB also contains. The result is valid exactly if the complete CIB is valid, but much
 * faster to check: in the schema, a section is a list of independent objects in any number and order.
 */
export function omitUnchangedObjects(cib: XmlElement, validCib: XmlElement): XmlElement {
  const [configuration, validConfiguration] = [child(cib, 'configuration'), child(validCib, 'configuration')];
  if (configuration === undefined || validConfiguration === undefined) return cib;
  const sections = configuration.children.map(section => {
    const validObjects = new Set(child(validConfiguration, section.name)?.children);
    return validObjects.size === 0
      ? section
      : withChildren(
          section,
          section.children.filter(child => !validObjects.has(child)),
        );
  });
  const reducedConfiguration = withChildren(configuration, sections);
  return withChildren(
    cib,
    cib.children.map(child => (child === configuration ? reducedConfiguration : child)),
  );
}

/** The schema allows any element in the status, which is the largest part of a CIB. */
export const omitStatus = (cib: XmlElement): XmlElement =>
  withChildren(
    cib,
    cib.children.map(child => (child.name === 'status' ? withChildren(child, []) : child)),
  );
