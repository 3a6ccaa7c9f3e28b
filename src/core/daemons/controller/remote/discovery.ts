import { findResourcePart } from '../../../cib/resource-index.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { parseBoolean } from '../../../model/boolean.ts';
import { parseInterval } from '../../../model/interval.ts';
import { isSameNodeName, type NodeName, stripInstanceNumber } from '../../../model/names.ts';
import { attribute, child, idOf, walk, type XmlElement } from '../../../xml/element.ts';
import { nodeStateOf } from '../node/history.ts';

/**
 * Whether the DC is certain to probe the resource on the remote node if it has no history there. In a constraint with
 * `resource-discovery`, a rule, a set, a pattern, a tag or a template can make that uncertain: only the scheduler evaluates them.
 */
export function isProbeCertain(cib: XmlElement, resource: string, node: NodeName): boolean {
  const findTop = (id: string | undefined) => {
    const top = findResourcePart(cib, id)?.top;
    return top?.name === 'template' ? undefined : top;
  };

  // `top` is the outermost group, clone or bundle of the resource, or the resource itself. The DC probes no deleted resource.
  const top = findTop(stripInstanceNumber(resource));
  if (top === undefined || areProbesDisabled(cib, node)) return false;

  // A constraint whose resource is unknown may concern this one, and one without a node may concern this node.
  const select = (discovery: string) =>
    (sectionOf(cib, 'constraints')?.children ?? []).filter(
      xml =>
        attribute(xml, 'resource-discovery') === discovery && (findTop(attribute(xml, 'rsc')) ?? top) === top,
    );
  const mayApply = (xml: XmlElement) => isSameNodeName(attribute(xml, 'node') ?? node, node);
  if (select('never').some(mayApply)) return false;

  // With `exclusive`, the DC probes only on the nodes of these constraints. Only one that names `top` and this node is certain to apply.
  const applies = (xml: XmlElement) =>
    attribute(xml, 'rsc') === idOf(top) && isSameNodeName(attribute(xml, 'node'), node);
  const exclusive = select('exclusive');
  return exclusive.length === 0 || exclusive.some(applies);
}

/** Whether the primitive itself defines an enabled recurring operation. */
export function hasMonitor(cib: XmlElement, resource: string): boolean {
  const primitive = findResourcePart(cib, stripInstanceNumber(resource))?.xml;
  const operations = (primitive && child(primitive, 'operations'))?.children ?? [];
  return operations.some(
    xml =>
      (parseInterval(attribute(xml, 'interval') ?? '') ?? 0) > 0 &&
      attribute(xml, 'role') !== 'Stopped' &&
      parseBoolean(attribute(xml, 'enabled')) !== false,
  );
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
