import { attribute, childrenNamed, idOf, type XmlElement } from '../../xml/element.ts';
import { type CrmObject, getMemberIds, isConstraint, isResource, listObjects } from '../objects.ts';
import { quote } from '../words.ts';

/** Attributes of a constraint that name an object, in the direction of the arrows. */
const ENDS = ['first', 'then', 'rsc', 'rsc-pattern', 'with-rsc', 'node', 'ticket'];

/** Formats resources, their members and the constraints between them for Graphviz. */
export const formatGraph = (cib: XmlElement): string =>
  `digraph configuration {\n${listObjects(cib)
    .flatMap(formatStatements)
    .map(line => `  ${line}\n`)
    .join('')}}\n`;

function formatStatements(object: CrmObject): readonly string[] {
  const { kind, id, element } = object;
  if (isResource(kind))
    return [
      `${quote(id)} [shape=box]`,
      ...getMemberIds(object).map(member => `${quote(id)} -> ${quote(member)} [style=dotted]`),
    ];
  if (!isConstraint(kind)) return [];
  const ends = [
    ...childrenNamed(element, 'resource_set').flatMap(formatSet),
    ...ENDS.flatMap(name => attribute(element, name) ?? []).map(quote),
  ];
  const label = `${kind} ${attribute(element, 'score') ?? attribute(element, 'kind') ?? ''}`.trim();
  // A location with a rule names no node.
  return [`${(ends.length > 1 ? ends : [...ends, quote(id)]).join(' -> ')} [label=${quote(label)}]`];
}

function formatSet(set: XmlElement): readonly string[] {
  const members = childrenNamed(set, 'resource_ref').map(member => quote(idOf(member) ?? ''));
  return attribute(set, 'sequential') === 'false' ? [`{${members.join(' ')}}`] : members;
}
