import { lookUp } from '../../base/table.ts';
import { attribute, attributePairs, COMMENT, child, type XmlElement } from '../../xml/element.ts';
import type { Problem } from '../call.ts';

/** Elements whose `id` refers to another element. */
const REFERENCE_ELEMENTS: ReadonlySet<string> = new Set(['resource_ref', 'obj_ref', 'role', 'role_ref']);

/** References in a tag can also be names of nodes or of deleted elements, so they are not checked. */
const OPTIONAL_REFERENCE = 'obj_ref';

/** Elements whose `id` is defined by the cluster layer, or is the name of a user. It can be the same as the id of a resource. */
const ELEMENTS_WITH_FOREIGN_ID: ReadonlySet<string> = new Set(['node', 'acl_target']);

/** Attributes that refer to another element, by element name. */
const REFERENCE_ATTRIBUTES: Readonly<Record<string, readonly string[]>> = {
  primitive: ['template'],
  rsc_location: ['rsc'],
  rsc_colocation: ['rsc', 'with-rsc'],
  rsc_order: ['first', 'then'],
  rsc_ticket: ['rsc'],
  acl_permission: ['reference'],
};

/**
 * Checks the rules that a schema cannot express: ids are unique in the configuration, and references refer to
 * existing elements.
 */
export function checkReferences(cib: XmlElement): readonly Problem[] {
  const configuration = child(cib, 'configuration');
  if (configuration === undefined || attribute(cib, 'validate-with') === 'none') return [];
  const problems: Problem[] = [];
  const byId = new Map<string, XmlElement>();
  collectIds(configuration, byId, problems);
  checkReferencesIn(configuration, byId, problems);
  return problems;
}

function collectIds(element: XmlElement, byId: Map<string, XmlElement>, problems: Problem[]): void {
  const id = definedId(element);
  if (id !== undefined) {
    if (byId.has(id)) problems.push(createProblem(element, id, `ID ${id} already defined`));
    else byId.set(id, element);
  }
  for (const child of element.children) collectIds(child, byId, problems);
}

/** Nothing for an element whose `id` is a reference or a name. */
export const definedId = (element: XmlElement): string | undefined =>
  element.name === COMMENT ||
  REFERENCE_ELEMENTS.has(element.name) ||
  ELEMENTS_WITH_FOREIGN_ID.has(element.name)
    ? undefined
    : attribute(element, 'id');

function checkReferencesIn(
  element: XmlElement,
  byId: ReadonlyMap<string, XmlElement>,
  problems: Problem[],
  ancestorId?: string,
): void {
  const nearestId = definedId(element) ?? ancestorId;
  for (const [name, value] of attributePairs(element)) {
    if (!isReference(element.name, name)) continue;
    if (!byId.has(value))
      problems.push(
        createProblem(element, nearestId, `IDREF attribute ${name} references an unknown ID "${value}"`),
      );
  }
  for (const child of element.children) checkReferencesIn(child, byId, problems, nearestId);
}

const isReference = (elementName: string, attributeName: string): boolean =>
  attributeName === 'id-ref' ||
  (attributeName === 'id' && REFERENCE_ELEMENTS.has(elementName) && elementName !== OPTIONAL_REFERENCE) ||
  lookUp(REFERENCE_ATTRIBUTES, elementName)?.includes(attributeName) === true;

const createProblem = (element: XmlElement, id: string | undefined, message: string): Problem => ({
  message,
  kind: 'reference',
  tag: element.name,
  ...(id === undefined ? {} : { element: id }),
  ...(element.line === undefined ? {} : { line: element.line }),
});
