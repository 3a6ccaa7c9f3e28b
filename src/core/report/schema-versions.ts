/**
 * The versions of Pacemaker's output schema differ in their attributes: each one demands or forbids some. The reports create
 * those of the newest version, and `restrictToSchema` removes those that an older one does not have.
 */
import { lookUp } from '../base/table.ts';
import { attribute, withAttribute, withChildren, type XmlElement } from '../xml/element.ts';

/** The N of a schema 2.N. */
export const OUTPUT_SCHEMAS = { 'pacemaker-2.1.5': 25, 'pacemaker-3.0.2': 42 } as const;

const OF_RESOURCES = { maintenance: 28, description: 29 };

/** The first version with an attribute, by element. */
const FIRST_VERSIONS: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  stack: { 'pacemakerd-state': 26 },
  last_update: { origin: 27 },
  resource: { ...OF_RESOURCES, removed: 41 },
  group: OF_RESOURCES,
  clone: OF_RESOURCES,
  bundle: OF_RESOURCES,
  resource_history: { removed: 41 },
  cluster_options: { 'fencing-enabled': 42, 'fencing-timeout-ms': 42 },
};

/** Some clients read the XML as text, so the attributes of these elements get the order of 2.1.5. */
const OLDER_ORDERS: Readonly<Record<string, readonly string[]>> = {
  cluster_options: [
    'stonith-enabled',
    'symmetric-cluster',
    'no-quorum-policy',
    'maintenance-mode',
    'stop-all-resources',
    'stonith-timeout-ms',
    'priority-fencing-delay-ms',
  ],
};

export function restrictToSchema(xml: XmlElement, version: number): XmlElement {
  if (version >= OUTPUT_SCHEMAS['pacemaker-3.0.2']) return xml;
  let result = xml;
  for (const [name, first] of Object.entries(lookUp(FIRST_VERSIONS, xml.name) ?? {}))
    if (version < first) result = withAttribute(result, name, undefined);
  for (const name of lookUp(OLDER_ORDERS, xml.name) ?? [])
    result = withAttribute(withAttribute(result, name, undefined), name, attribute(result, name));
  return withChildren(
    result,
    xml.children.map(child => restrictToSchema(child, version)),
  );
}
