import { sectionOf } from '../../../cib/sections.ts';
import { parseBoolean } from '../../../model/boolean.ts';
import { isSameNodeName, type NodeName, stripInstanceNumber } from '../../../model/names.ts';
import { attribute, idOf, walk, type XmlElement } from '../../../xml/element.ts';
import { nodeStateOf } from '../node/history.ts';

/** Whether the DC is certain to probe the resource on the remote node if it has no history there. Rules are not evaluated. */
export function isProbedByDc(cib: XmlElement, resource: string, node: NodeName): boolean {
  const id = stripInstanceNumber(resource);
  const top = sectionOf(cib, 'resources')?.children.find(xml =>
    [...walk(xml)].some(part => idOf(part) === id),
  );
  if (top === undefined || areProbesDisabled(cib, node)) return false;
  const family = new Set([...walk(top)].map(idOf));
  const locations = (sectionOf(cib, 'constraints')?.children ?? []).filter(
    xml =>
      attribute(xml, 'resource-discovery') !== undefined &&
      (attribute(xml, 'rsc') === undefined || family.has(attribute(xml, 'rsc'))),
  );
  const select = (discovery: string) =>
    locations.filter(xml => attribute(xml, 'resource-discovery') === discovery);
  const mayApply = (xml: XmlElement) => isSameNodeName(attribute(xml, 'node') ?? node, node);
  const exclusive = select('exclusive');
  return !select('never').some(mayApply) && (exclusive.length === 0 || exclusive.some(mayApply));
}

const SWITCHES: ReadonlySet<string | undefined> = new Set([
  'enable-startup-probes',
  'resource-discovery-enabled',
]);

function areProbesDisabled(cib: XmlElement, node: NodeName): boolean {
  const entry = sectionOf(cib, 'nodes')?.children.find(xml => isSameNodeName(attribute(xml, 'uname'), node));
  const transient = nodeStateOf(cib, node)?.children.find(({ name }) => name === 'transient_attributes');
  return [sectionOf(cib, 'crm_config'), entry, transient]
    .flatMap(xml => (xml === undefined ? [] : [...walk(xml)]))
    .some(pair => SWITCHES.has(attribute(pair, 'name')) && parseBoolean(attribute(pair, 'value')) === false);
}
