import { findResourcePart } from '../../cib/resource-index.ts';
import type { LogSource } from '../../messages/resource-log.ts';
import { findBundleId, stripInstanceNumber } from '../../model/names.ts';
import { attribute, type XmlElement } from '../../xml/element.ts';

/** Finds the agent of a primitive in the configuration. Returns undefined for any other id. */
export function findLogSource(cib: XmlElement | undefined, id: string): LogSource | undefined {
  const resource = stripInstanceNumber(id);
  const primitive = findResourcePart(cib, resource)?.xml;

  if (primitive?.name !== 'primitive') {
    // The containers and addresses of a bundle have no element, and OCF agents run them.
    const isPartOfBundle = findResourcePart(cib, findBundleId(resource))?.xml.name === 'bundle';
    return isPartOfBundle ? { resource } : undefined;
  }

  const definition = findResourcePart(cib, attribute(primitive, 'template'))?.xml ?? primitive;
  const standard = attribute(definition, 'class');
  const type = attribute(definition, 'type');
  const mayBeUnit = standard === 'systemd' || standard === 'service';
  return mayBeUnit && type !== undefined ? { resource, agent: { standard, type } } : { resource };
}
