/**
 * The *parts* of an object can each come from a file, an operator or an agent: attributes, operations, members, recipients and
 * fencing levels. A *path*, such as `params/ip`, names a part without its id. A *list* is an element that only holds parts.
 */

import { md5Of } from '../../core/cib/digest.ts';
import { isReference } from '../../core/crm-language/assign-ids.ts';
import { canonicalizeElement } from '../../core/crm-language/format/canonicalize.ts';
import { type CrmObject, isAttributeSet } from '../../core/crm-language/objects.ts';
import { mapElements } from '../../core/crm-language/references.ts';
import { isAgentConstraint, isAgentNote, isDaemonNote } from '../../core/model/agent-notes.ts';
import { isCommandId } from '../../core/model/command-ids.ts';
import { parseIntervalOrZero } from '../../core/model/interval.ts';
import { hideEmbedded, hideRecipient } from '../../core/model/secrets.ts';
import {
  attribute,
  attributePairs,
  COMMENT,
  child,
  childrenNamed,
  idOf,
  withAttribute,
  withChildren,
  type XmlElement,
} from '../../core/xml/element.ts';
import { isTemporaryObject } from '../procedures/holds.ts';
import { isToken } from '../risks/access.ts';
import { getStateSet, hasNotes, isSwitch } from '../risks/state.ts';

/** An element of an object. */
export interface Spot {
  readonly object: CrmObject;
  readonly element: XmlElement;
  /** Empty for the object itself. */
  readonly path: string;
}

export const toSpot = (object: CrmObject): Spot => ({ object, element: object.element, path: '' });

const LISTS: ReadonlyMap<string, string> = new Map([
  ['instance_attributes', 'params'],
  ['meta_attributes', 'meta'],
  ['utilization', 'utilization'],
  ['operations', 'op'],
]);

export const isList = (element: XmlElement): boolean =>
  LISTS.has(element.name) && attribute(element, 'id-ref') === undefined;

/** The same for two elements that differ only in comments and in ids, except for these ids. */
export const describeContent = (element: XmlElement, ids?: ReadonlySet<string>): string =>
  canonicalizeElement(
    mapElements(dropComments(element), part =>
      isReference(part) || ids?.has(idOf(part) ?? '') ? part : withAttribute(part, 'id', undefined),
    ),
  );

export const dropComments = (element: XmlElement): XmlElement =>
  mapElements(element, part =>
    withChildren(
      part,
      part.children.filter(({ name }) => name !== COMMENT),
    ),
  );

const abbreviate = (text: string): string => md5Of(text).slice(0, 8);

function nameChild(parent: XmlElement, element: XmlElement): string | undefined {
  const get = (name: string): string => attribute(element, name) ?? '';
  const { name } = element;
  if (get('id-ref') !== '')
    return LISTS.has(name) || name === 'nvpair' ? `${get('name')}@${get('id-ref')}` : undefined;
  if (LISTS.has(name))
    return [
      LISTS.get(name),
      ...childrenNamed(element, 'rule').map(rule => abbreviate(describeContent(rule))),
    ].join(' rule ');
  if (name === 'nvpair') return get('name');
  if (name === 'op') return `${get('name')} ${parseIntervalOrZero(get('interval')) / 1000}s`;
  if (name === 'recipient') return `to ${hideEmbedded(get('value'))}`;
  if (name === 'fencing-level')
    return [
      'level',
      ...['index', 'target', 'target-pattern', 'target-attribute', 'target-value'].map(get).filter(Boolean),
    ].join(' ');
  return isReference(element) && (parent.name === 'group' || parent.name === 'tag')
    ? `member ${get('id')}`
    : undefined;
}

export const joinPath = ({ path }: Spot, name: string): string => (path === '' ? name : `${path}/${name}`);

/** Nothing for a child that is neither a part nor a list, such as a rule. */
export function enterChild(parent: Spot, element: XmlElement): Spot | undefined {
  const name = nameChild(parent.element, element);
  return name === undefined ? undefined : { object: parent.object, element, path: joinPath(parent, name) };
}

/** The XML attributes that are parts, too. All others define their element. */
export const listOptionalAttributes = (element: XmlElement): readonly string[] =>
  [...attributePairs(element)]
    .map(([name]) => name)
    .filter(name =>
      element.name === 'op' ? !['id', 'name', 'interval', 'role'].includes(name) : name === 'description',
    );

/** The name of a pair in a set to which commands and agents write. They write no rules. */
function getStateName({ object, element, path }: Spot): string {
  const name = (element.name === 'nvpair' && attribute(element, 'name')) || '';
  if (isAttributeSet(object.kind)) return child(object.element, 'rule') || name === 'target-role' ? '' : name;
  return path === `${LISTS.get(getStateSet(object.kind))}/${name}` ? name : '';
}

export const isSwitchSpot = (spot: Spot): boolean => isSwitch(getStateName(spot));

export const isOfDaemons = (spot: Spot): boolean =>
  hasNotes(spot.object.kind) && isDaemonNote(getStateName(spot));

/** Only an agent, a daemon or a procedure writes such a part. */
export function isNoteSpot(spot: Spot): boolean {
  if (isList(spot.element)) return isTemporaryObject(idOf(spot.element) ?? '');
  const name = hasNotes(spot.object.kind) ? getStateName(spot) : '';
  return isAgentNote(name) || isDaemonNote(name);
}

/** Moves, bans, procedures, the constraint of DRBD, and the tokens of the API: a file must not bring a revoked one back. */
export function isStateObject({ kind, id, element }: CrmObject): boolean {
  if (isToken({ kind, id, element })) return true;
  return (kind === 'location' || kind === 'property') && (isCommandId(id) || isAgentConstraint(id));
}

/** A switch belongs to the file only while it has the file's value. */
export const getRecordedPath = (spot: Spot): string =>
  isSwitchSpot(spot) ? `${spot.path}=${attribute(spot.element, 'value')}` : spot.path;

/** The parts in an element, at any depth. */
export const listParts = (parent: Spot): readonly Spot[] =>
  parent.element.children
    .flatMap(element => enterChild(parent, element) ?? [])
    .flatMap(spot => (isList(spot.element) ? listParts(spot) : [spot, ...listParts(spot)]));

export function listRecordedPaths(object: CrmObject): readonly string[] {
  const parts = listParts(toSpot(object));
  const attributes = [toSpot(object), ...parts].flatMap(spot =>
    listOptionalAttributes(spot.element).map(name => joinPath(spot, `.${name}`)),
  );
  return [...parts.map(getRecordedPath), ...attributes];
}

/** Also drops the lists without parts, unless another element refers to them. */
export function dropParts(
  parent: Spot,
  isDropped: (spot: Spot) => boolean,
  referencedIds: ReadonlySet<string>,
): XmlElement {
  const children = parent.element.children.flatMap(element => {
    const spot = enterChild(parent, element);
    if (spot === undefined) return element;
    const isNeeded = referencedIds.has(idOf(element) ?? '');
    if (!isNeeded && isDropped(spot)) return [];
    const rest = dropParts(spot, isDropped, referencedIds);
    return isList(rest) && !isNeeded && !hasParts(rest) ? [] : rest;
  });
  return withChildren(parent.element, children);
}

export const hasParts = (parent: XmlElement): boolean =>
  parent.children.some(element => nameChild(parent, element) !== undefined);

/** `params ip of web` */
export function describePath({ kind, id }: CrmObject, path: string): string {
  if (kind === 'alert' && hideRecipient(path) !== path) return `${hideRecipient(path)} of ${id}`;
  const name = kind === 'node' ? path.replace(/^params\//, '') : path;
  return `${name.replace(/(?<!:\/?)\/\.?|^\./g, ' ').trim()} of ${id}`;
}

export function replaceParts(
  parent: XmlElement,
  replacements: ReadonlyMap<XmlElement, XmlElement>,
): XmlElement {
  if (replacements.size === 0) return parent;
  return (
    replacements.get(parent) ??
    withChildren(
      parent,
      parent.children.map(part => replaceParts(part, replacements)),
    )
  );
}
