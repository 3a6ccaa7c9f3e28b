import { attribute, attributePairs, child, type XmlElement } from '../../xml/element.ts';

/** Name and role of an operation. `Started` and `Unpromoted` mean the same as no role. */
function formatOperationName(element: XmlElement): string {
  const role = attribute(element, 'role')?.toLowerCase();
  const isDefault = role === undefined || ['started', 'unpromoted', 'slave'].includes(role);
  return `${attribute(element, 'name')}-${isDefault ? '' : attribute(element, 'role')}`;
}

/**
 * Merges the template of a primitive into it. The agent is that of the template. An operation of the primitive replaces
 * the one with the same name and role. Returns `undefined` if the template does not exist.
 */
export function expandTemplate(
  primitive: XmlElement,
  resources: XmlElement | undefined,
): XmlElement | undefined {
  const reference = attribute(primitive, 'template');
  if (reference === undefined) return primitive;
  const template = resources === undefined ? undefined : child(resources, 'template', reference);
  if (template === undefined || reference === attribute(primitive, 'id')) return undefined;
  const attributes: string[] = [];
  for (const [name, value] of attributePairs(template)) {
    attributes.push(name, name === 'id' ? (attribute(primitive, 'id') ?? value) : value);
  }
  const instance = attribute(primitive, 'clone');
  if (instance !== undefined) attributes.push('clone', instance);
  const operations = child(primitive, 'operations');
  const templateOperations = child(template, 'operations');
  const children =
    operations === undefined || templateOperations === undefined
      ? [...template.children, ...primitive.children]
      : [
          ...template.children.filter(child => child !== templateOperations),
          ...primitive.children.map(child =>
            child === operations ? mergeOperations(operations, templateOperations) : child,
          ),
        ];
  return { name: primitive.name, attributes, children };
}

function mergeOperations(operations: XmlElement, templateOperations: XmlElement): XmlElement {
  const names = new Set(operations.children.map(formatOperationName));
  return {
    ...operations,
    children: [
      ...operations.children,
      ...templateOperations.children.filter(child => !names.has(formatOperationName(child))),
    ],
  };
}
