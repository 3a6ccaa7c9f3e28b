import { unreachable } from '../base/assert.ts';
import type { Instant } from '../base/time.ts';
import {
  appendChildren,
  elementAt,
  findPath,
  isEqualTree,
  removeElementAt,
  removeElementsAt,
  reuseEqualBranches,
  updateElementAt,
} from '../xml/edit.ts';
import {
  attribute,
  COMMENT,
  childrenNamed,
  element,
  idOf,
  withAttribute,
  withChildren,
  type XmlElement,
} from '../xml/element.ts';
import { type Match, select, type TreePath } from '../xml/select.ts';
import { type CibUser, readPermissions } from './access/permissions.ts';
import { selectReadablePart } from './access/read-access.ts';
import { isChangePermitted } from './access/write-access.ts';
import { type CibCall, type CibFailure, type CibOutcome, refuse } from './call.ts';
import { emptyConfiguration } from './empty.ts';
import { finalizeChange, type WriteContext } from './finalize-change.ts';
import { mergeElement } from './merge.ts';
import { applyPatchset } from './patchset/apply.ts';
import { ensureSection, extractSection, isSectionName, pathOfSection } from './sections.ts';
import { upgradeCib } from './upgrade/upgrade.ts';
import { compareVersions, versionOf } from './version.ts';

/** The user for whom a call is performed. The date is needed if a rule controls the option `enable-acl`. */
export interface Caller {
  readonly user: CibUser;
  readonly now: Instant;
}

/**
 * Performs a call on a CIB, as Pacemaker's CIB manager does (and its tools if CIB_file is set). Unchanged elements are
 * shared between the old and the new CIB; a call that changes nothing returns the same object. With a `caller`, the
 * user's ACLs apply.
 */
export function performCall(
  cib: XmlElement,
  call: CibCall,
  writeContext: WriteContext,
  caller?: Caller,
): CibOutcome {
  if (call.operation === 'query') return queryAsCaller(cib, call, caller);
  const changedCib = applyChange(cib, call);
  if ('refusal' in changedCib) {
    // The reason would reveal which elements exist.
    const isHidden = changedCib.refusal === 'schema' && caller !== undefined && !hasPermissions(cib, caller);
    return isHidden ? refuseForUser(cib, call, caller) : changedCib;
  }
  const newCib = reuseEqualBranches(cib, changedCib);
  if (caller !== undefined && !isChangePermitted(cib, newCib, caller.user, caller.now)) {
    return refuseForUser(cib, call, caller);
  }
  const keepVersion = hasVersionOnlyInHeader(call) && compareVersions(versionOf(newCib), versionOf(cib)) > 0;
  return finalizeChange(cib, newCib, writeContext, { keepVersion });
}

/** If a patchset modifies the root element, Pacemaker raises the version beyond the target of the patchset. */
const hasVersionOnlyInHeader = ({ operation, input }: CibCall): boolean =>
  operation === 'patch' &&
  input !== undefined &&
  childrenNamed(input, 'change').every(
    change => attribute(change, 'operation') !== 'modify' || attribute(change, 'path') !== '/cib',
  );

const hasPermissions = (cib: XmlElement, { user, now }: Caller): boolean =>
  readPermissions(cib, user, now)?.length !== 0;

/** Like Pacemaker, names the object only if the user has no permissions at all. */
function refuseForUser(cib: XmlElement, { operation, section, input }: CibCall, caller: Caller): CibFailure {
  if (operation !== 'create' || input === undefined || hasPermissions(cib, caller)) return refuse('denied');
  const object = input.name === section ? input.children[0] : input;
  return refuse('denied', object === undefined ? {} : { output: failedUpdate(object, 'Permission denied') });
}

type ChangeResult = XmlElement | CibFailure;

function applyChange(cib: XmlElement, call: CibCall): ChangeResult {
  switch (call.operation) {
    case 'create':
      return createObjects(cib, call);
    case 'modify':
      return modifyElement(cib, call);
    case 'replace':
      return replaceElement(cib, call);
    case 'delete':
    case 'delete-all':
      return removeElements(cib, call);
    case 'erase':
      return eraseConfiguration(cib);
    case 'bump':
      return withAttribute(cib, 'epoch', String(versionOf(cib).epoch + 1));
    case 'patch':
      if (call.input === undefined) return refuse('invalid');
      if (call.input.children.length > 20 * MAX_SEARCHED_OBJECTS)
        return refuseObjects(call.input.children.length);
      return applyPatchset(cib, call.input);
    case 'upgrade':
      return upgradeCib(cib);
    case 'query':
      return cib;
    default:
      return unreachable(call.operation);
  }
}

// Query

function queryAsCaller(cib: XmlElement, call: CibCall, caller: Caller | undefined): CibOutcome {
  if (caller === undefined) return queryElements(cib, call);
  const readablePart = selectReadablePart(cib, caller.user, caller.now);
  if (readablePart === undefined) return refuse('denied');
  const outcome = queryElements(readablePart, call);
  return outcome.ok ? { ...outcome, cib } : outcome;
}

function queryElements(cib: XmlElement, { section, xpath, noChildren = false }: CibCall): CibOutcome {
  const formatOutput = (element: XmlElement): XmlElement =>
    noChildren ? withChildren(element, []) : element;
  if (xpath !== undefined) {
    const matches = selectElements(cib, xpath);
    if ('refusal' in matches) return matches;
    const [first, ...others] = matches;
    if (first === undefined) return refuse('no-such-object');
    const outputElements = matches.map(match => formatOutput(match.element));
    return {
      ok: true,
      cib,
      output: others.length === 0 ? formatOutput(first.element) : element('xpath-query', {}, outputElements),
    };
  }
  const path = pathOfSection(cib, section);
  if (path === undefined) return refuse('no-such-object');
  return { ok: true, cib, output: formatOutput(elementAt(cib, path)) };
}

/** As in Pacemaker, an invalid expression selects nothing. One beyond a limit is refused. */
export function selectMatches(cib: XmlElement, xpath: string): readonly Match[] | CibFailure {
  const selection = select(cib, xpath);
  if (selection.ok) return selection.matches;
  if (!selection.isBeyondLimit) return [];
  return { ...refuse('invalid'), message: `The XPath cannot be evaluated: ${selection.message}` };
}

/** Selects distinct elements. */
function selectElements(cib: XmlElement, xpath: string): readonly Match[] | CibFailure {
  const matches = selectMatches(cib, xpath);
  if ('refusal' in matches) return matches;
  const seenElements = new Set<XmlElement>();
  return matches.filter(({ element }) => !seenElements.has(element) && seenElements.add(element));
}

// Create

function createObjects(cib: XmlElement, { section, xpath, input }: CibCall): ChangeResult {
  if (input === undefined) return refuse('invalid');
  if (xpath !== undefined) {
    const matches = selectElements(cib, xpath);
    if ('refusal' in matches) return matches;
    const [match] = matches;
    if (match !== undefined) return addObjects(cib, match.path, [input]);
    return refuse('schema', { problems: [{ message: `no element matches ${xpath}` }] });
  }
  const name = section ?? input.name;
  const newElement = extractSection(input, name);
  if (!isSectionName(name) || newElement === undefined) return refuse('no-such-object');
  const path = pathOfSection(cib, name);
  const objects = newElement.name === name ? newElement.children : [newElement];
  if (path !== undefined) return addObjects(cib, path, objects);
  if (section === undefined) return refuse('no-such-object');
  const [object] = objects;
  return object === undefined ? cib : refuse('invalid', { output: failedUpdate(object, 'Invalid argument') });
}

function addObjects(cib: XmlElement, path: TreePath, objects: readonly XmlElement[]): ChangeResult {
  const parent = elementAt(cib, path);
  const presentIds = new Set(
    parent.children.flatMap(element => [element.name, `${element.name} ${idOf(element)}`]),
  );
  const existing = objects.find(object => {
    const id = idOf(object);
    return object.name !== COMMENT && presentIds.has(id === undefined ? object.name : `${object.name} ${id}`);
  });
  if (existing !== undefined) return refuse('exists', { output: failedUpdate(existing, 'File exists') });
  return updateElementAt(cib, path, parentElement =>
    objects.length === 0
      ? parentElement
      : withChildren(parentElement, [...parentElement.children, ...objects]),
  );
}

const failedUpdate = (object: XmlElement, reason: string): XmlElement =>
  element('failed', {}, [
    element(
      'failed_update',
      { id: idOf(object), object_type: object.name, operation: 'cib_create', reason },
      [object],
    ),
  ]);

// Modify

function modifyElement(cib: XmlElement, call: CibCall): ChangeResult {
  const { section, xpath, allowCreate = false } = call;
  if (call.input === undefined) return refuse('invalid');
  if (xpath !== undefined) {
    const matches = selectElements(cib, xpath);
    if ('refusal' in matches) return matches;
    const [match] = matches;
    return match === undefined
      ? refuse('no-such-object')
      : mergeIntoMatch(cib, match.path, call.input, false);
  }
  const input = extractSection(call.input, section);
  if (input === undefined) return refuse('invalid');
  const cibWithSection = section === undefined ? cib : ensureSection(cib, section);
  const path = pathOfSection(cibWithSection, section);
  return path === undefined
    ? refuse('no-such-object')
    : mergeIntoMatch(cibWithSection, path, input, allowCreate);
}

/** Merges the update into the first element with the same name and id, searching the scope and its descendants. */
function mergeIntoMatch(
  cib: XmlElement,
  scopePath: TreePath,
  update: XmlElement,
  allowCreate: boolean,
): ChangeResult {
  const id = idOf(update);
  const targetPath = findPath(
    elementAt(cib, scopePath),
    element => element.name === update.name && idOf(element) === id,
  );
  if (targetPath !== undefined)
    return updateElementAt(cib, [...scopePath, ...targetPath], target => mergeElement(target, update));
  if (!allowCreate) return refuse('no-such-object');
  return updateElementAt(cib, scopePath, parent =>
    appendChildren(parent, mergeElement(element(update.name), update)),
  );
}

// Replace

function replaceElement(cib: XmlElement, { section, xpath, input }: CibCall): ChangeResult {
  if (input === undefined) return refuse('invalid');
  if (xpath !== undefined) {
    const matches = selectElements(cib, xpath);
    if ('refusal' in matches) return matches;
    const [match] = matches;
    return match === undefined ? refuse('no-such-object') : updateElementAt(cib, match.path, () => input);
  }
  if (input.name === 'cib' && (section === undefined || section === 'cib')) {
    return compareVersions(versionOf(input), versionOf(cib)) < 0 ? refuse('old-data') : input;
  }
  const replacement = extractSection(input, section);
  const path = pathOfSection(cib, section);
  if (replacement === undefined || path === undefined) return refuse('no-such-object');
  const targetPath = findPath(elementAt(cib, path), element => isReplacedBy(element, replacement));
  return targetPath === undefined
    ? refuse('no-such-object')
    : updateElementAt(cib, [...path, ...targetPath], () => replacement);
}

function isReplacedBy(element: XmlElement, replacement: XmlElement): boolean {
  const id = idOf(replacement);
  return element.name === replacement.name && (id === undefined || idOf(element) === id);
}

// Delete

function removeElements(cib: XmlElement, { operation, section, xpath, input }: CibCall): ChangeResult {
  if (xpath !== undefined) {
    const matches = selectElements(cib, xpath);
    if ('refusal' in matches) return matches;
    const paths = matches.flatMap(({ path }) => (path.length === 0 ? [] : [path]));
    if (paths.length === 0) return cib;
    return removeElementsAt(cib, operation === 'delete-all' ? paths : paths.slice(0, 1));
  }
  if (input === undefined) return refuse('invalid');
  const removedElement = extractSection(input, section);
  const path = pathOfSection(cib, section);
  if (removedElement === undefined || path === undefined) return cib;
  const objects = removedElement.name === section ? removedElement.children : [removedElement];
  if (objects.length > MAX_SEARCHED_OBJECTS) return refuseObjects(objects.length);
  return objects.reduce((result, object) => removeFirstMatch(result, path, object), cib);
}

/** Each object takes time in proportion to the CIB. */
const MAX_SEARCHED_OBJECTS = 500;

function refuseObjects(count: number): CibFailure {
  const message = `The request changes ${count} objects one by one; the limit is ${MAX_SEARCHED_OBJECTS}`;
  return { ...refuse('invalid'), message };
}

/** Removes the first descendant of the scope with the object's name and all its attributes, if there is one. */
function removeFirstMatch(cib: XmlElement, scopePath: TreePath, object: XmlElement): XmlElement {
  const scope = elementAt(cib, scopePath);
  const targetPath = findPath(scope, element => element !== scope && matchesObject(element, object));
  return targetPath === undefined ? cib : removeElementAt(cib, [...scopePath, ...targetPath]);
}

function matchesObject(element: XmlElement, object: XmlElement): boolean {
  if (element.name !== object.name) return false;
  if (element.name === COMMENT) return isEqualTree(element, object);
  const { attributes } = object;
  for (let i = 0; i < attributes.length; i += 2)
    if (attribute(element, attributes[i] as string) !== attributes[i + 1]) return false;
  return true;
}

// Erase

/** Replaces the configuration by an empty one. The higher `admin_epoch` makes it newer than the CIB of any other node. */
function eraseConfiguration(cib: XmlElement): XmlElement {
  const emptied = withChildren(cib, [emptyConfiguration(), element('status')]);
  return withAttribute(emptied, 'admin_epoch', String(versionOf(cib).adminEpoch + 1));
}
