import { attribute, element, idOf, walk, type XmlElement } from '../../xml/element.ts';
import { assignIds } from '../assign-ids.ts';
import {
  type CrmObject,
  getMemberIds,
  getObjectKey,
  listObjects,
  MEMBER_REFERENCE,
  type ObjectKind,
} from '../objects.ts';
import { parseConfiguration } from '../parse/parse-configuration.ts';
import type { FormatContext } from '../words.ts';
import { canonicalizeElement } from './canonicalize.ts';
import { formatObject, formatXmlStatement } from './format-object.ts';
import { PLAIN_STYLE, type TextStyle } from './style.ts';

export interface FormatOptions extends Pick<FormatContext, 'findProvider'> {
  readonly style?: TextStyle;
  /** Sort objects of the same kind by id (default). */
  readonly isSorted?: boolean;
  /** Selects the objects to format. Default: all. */
  readonly isIncluded?: (object: CrmObject) => boolean;
  /** Ids that the text names although nothing refers to them. */
  readonly shownIds?: readonly string[];
}

/**
 * Formats the configuration in crm syntax. Loading the text results in the same configuration: an object that crm syntax
 * cannot express completely is formatted as XML, together with its members.
 */
export function formatConfiguration(
  cib: XmlElement,
  {
    style = PLAIN_STYLE,
    isSorted = true,
    isIncluded = () => true,
    findProvider,
    shownIds = [],
  }: FormatOptions = {},
): string {
  const objects = listObjects(cib);
  const objectById = new Map(objects.map(object => [getObjectKey(object), object]));
  const plain = createFormatContext(cib, style);
  const context = { ...plain, referencedIds: new Set([...plain.referencedIds, ...shownIds]), findProvider };
  const idsInXml = new Set<string>();
  const texts = new Map<CrmObject, string>();
  // Containers precede their members.
  for (const object of objects) {
    if (!isIncluded(object) || idsInXml.has(getObjectKey(object))) continue;
    const statement = formatAsStatement(object, context);
    if (statement === undefined) {
      for (const id of listNestedMembers(object, objectById)) idsInXml.add(id);
    }
    texts.set(object, statement ?? formatXmlStatement(embedMembers(object, objectById), context, 'lines'));
  }
  return sortObjects([...texts.keys()], isSorted)
    .filter(object => !idsInXml.has(getObjectKey(object)))
    .map(object => `${texts.get(object)}\n`)
    .join('');
}

export function createFormatContext(cib: XmlElement, style: TextStyle = PLAIN_STYLE): FormatContext {
  const referencedIds = new Set<string>();
  const nodes: string[] = [];
  const configuration = cib.children.find(({ name }) => name === 'configuration') ?? cib;
  for (const descendant of walk(configuration)) {
    const reference = attribute(descendant, 'id-ref');
    if (reference !== undefined) referencedIds.add(reference);
    if (descendant.name === 'node') nodes.push(attribute(descendant, 'uname') ?? '');
  }
  return { referencedIds, nodes, style };
}

const KIND_ORDER: readonly (readonly ObjectKind[])[] = [
  ['node'],
  ['rsc_template'],
  ['primitive'],
  ['bundle'],
  ['group'],
  ['ms'],
  ['clone'],
  ['tag'],
  ['location', 'colocation', 'order'],
  ['fencing_topology'],
  ['rsc_ticket'],
  ['property'],
  ['rsc_defaults'],
  ['op_defaults'],
  ['role'],
  ['user', 'acl_target', 'acl_group'],
  ['alert'],
];

const getKindRank = (kind: ObjectKind): number => KIND_ORDER.findIndex(kinds => kinds.includes(kind));

/** Sorts by kind and, if `isSorted`, by id. Defaults keep their order, because the first matching value applies. */
const sortObjects = (objects: readonly CrmObject[], isSorted: boolean): readonly CrmObject[] =>
  [...objects].sort((left, right) => {
    const rankDifference = getKindRank(left.kind) - getKindRank(right.kind);
    if (rankDifference !== 0 || !isSorted || left.kind.endsWith('_defaults')) return rankDifference;
    const [leftId, rightId] = [idOf(left.element) ?? left.id, idOf(right.element) ?? right.id];
    return leftId < rightId ? -1 : leftId > rightId ? 1 : 0;
  });

/** Returns nothing if crm syntax cannot express the object completely. */
function formatAsStatement(object: CrmObject, context: FormatContext): string | undefined {
  const options = { layout: 'lines', defaultsKeyword: object.kind } as const;
  const plainText = formatObject(object.element, { ...context, style: PLAIN_STYLE }, options);
  if (plainText === undefined || !isComplete(plainText, object, context)) return undefined;
  return context.style === PLAIN_STYLE ? plainText : formatObject(object.element, context, options);
}

/** Whether the text, parsed again, results in the same element. */
function isComplete(text: string, object: CrmObject, { nodes }: FormatContext): boolean {
  const { statements, problems } = parseConfiguration(text, { nodes });
  const [statement, ...otherStatements] = statements;
  if (problems.length > 0 || statement === undefined || otherStatements.length > 0) return false;
  const expected = isDefaultsSet(object) ? element(object.kind, {}, [object.element]) : object.element;
  const parsed = assignIds(statement.element, { old: expected, usedIds: new Set() });
  return canonicalizeElement(parsed) === canonicalizeElement(expected);
}

const isDefaultsSet = (object: CrmObject): boolean => object.element.name === 'meta_attributes';

function* listNestedMembers(
  container: CrmObject,
  objectById: ReadonlyMap<string, CrmObject>,
): Generator<string> {
  for (const id of getMemberIds(container)) {
    yield id;
    const member = objectById.get(id);
    if (member !== undefined) yield* listNestedMembers(member, objectById);
  }
}

/** Returns the element for an `xml` statement: a container with its members, or defaults with their section. */
function embedMembers(object: CrmObject, objectById: ReadonlyMap<string, CrmObject>): XmlElement {
  if (isDefaultsSet(object)) return element(object.kind, {}, [object.element]);
  if (getMemberIds(object).length === 0) return object.element;
  const children = object.element.children.map(child => {
    const member = child.name === MEMBER_REFERENCE ? objectById.get(idOf(child) ?? '') : undefined;
    return member === undefined ? child : embedMembers(member, objectById);
  });
  return { ...object.element, children };
}
