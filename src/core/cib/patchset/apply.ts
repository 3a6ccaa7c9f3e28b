import { removeElementAt, updateElementAt } from '../../xml/edit.ts';
import { attribute, child, childrenNamed, withAttribute, type XmlElement } from '../../xml/element.ts';
import type { TreePath } from '../../xml/select.ts';
import { type CibFailure, refuse } from '../call.ts';
import { matchesDigestOnWire } from '../digest.ts';
import { compareVersions, formatConfigurationVersion, VERSION_ATTRIBUTES, versionOf } from '../version.ts';
import { findChildIndex, matchesRootStep, parsePatchPath } from './path.ts';

export interface PatchOptions {
  /** Neither compare the version of the document with that of the patchset, nor change it. */
  readonly ignoreVersions?: boolean;
}

/**
 * Applies a patchset in Pacemaker's format 2. Deletions and modifications are applied first, then created and moved
 * elements are inserted by ascending position.
 *
 * Errors: `old-data` if the CIB is newer than the source version of the patchset, `diff-resync` if it is older,
 * `diff-failed` for an unsupported format, a missing element (except in deletions) or a wrong digest of the result.
 */
export function applyPatchset(
  cib: XmlElement,
  patchset: XmlElement,
  { ignoreVersions = false }: PatchOptions = {},
): XmlElement | CibFailure {
  if (patchset.name === 'diff' && patchset.children.length === 0) return cib;
  if (patchset.name !== 'diff' || attribute(patchset, 'format') !== '2') return refuse('diff-failed');
  const refusal = ignoreVersions ? undefined : checkSource(cib, patchset);
  if (refusal !== undefined) return refusal;
  const changed = applyChanges(cib, childrenNamed(patchset, 'change'));
  if (changed === undefined) return refuse('diff-failed');
  if (changed === cib) return cib;
  const target = child(child(patchset, 'version') ?? patchset, 'target');
  const result = target === undefined || ignoreVersions ? changed : setVersion(changed, target);
  const digest = attribute(patchset, 'digest');
  if (digest !== undefined && !matchesDigestOnWire(result, digest)) {
    return refuse('diff-failed');
  }
  return result;
}

export const CONDITION = 'if-configuration';

/** Restricts a patchset to the configuration of a CIB. Unlike a source version, this permits changes of the status. */
export const requireConfiguration = (patchset: XmlElement, cib: XmlElement): XmlElement =>
  withAttribute(patchset, CONDITION, formatConfigurationVersion(cib));

function checkSource(cib: XmlElement, patchset: XmlElement): CibFailure | undefined {
  const required = attribute(patchset, CONDITION);
  if (required !== undefined && required !== formatConfigurationVersion(cib)) return refuse('old-data');
  const version = child(patchset, 'version');
  const source = version && child(version, 'source');
  if (source === undefined) return undefined;
  const order = compareVersions(versionOf(cib), versionOf(source));
  return order > 0 ? refuse('old-data') : order < 0 ? refuse('diff-resync') : undefined;
}

/** Needed only if the patchset has the new version in its header, but no change of the root's version attributes. */
function setVersion(cib: XmlElement, target: XmlElement): XmlElement {
  if (compareVersions(versionOf(cib), versionOf(target)) === 0) return cib;
  const attributes = [...cib.attributes];
  for (const name of VERSION_ATTRIBUTES) {
    const index = attributes.indexOf(name);
    const value = attribute(target, name) ?? '0';
    if (index >= 0) attributes[index + 1] = value;
    else attributes.push(name, value);
  }
  return { ...cib, attributes };
}

function applyChanges(cib: XmlElement, changes: readonly XmlElement[]): XmlElement | undefined {
  let result = cib;
  const placements = new Map<string, Placement[]>();
  for (const change of changes) {
    const placement = readPlacement(change);
    if (placement !== undefined) {
      const siblings = placements.get(placement.parent);
      if (siblings === undefined) placements.set(placement.parent, [placement]);
      else siblings.push(placement);
      continue;
    }
    const next = applyDeletionOrModification(result, change);
    if (next === undefined) return undefined;
    result = next;
  }
  for (const [parent, group] of placements) {
    const next = applyPlacements(result, parent, group);
    if (next === undefined) return undefined;
    result = next;
  }
  return result;
}

function applyDeletionOrModification(cib: XmlElement, change: XmlElement): XmlElement | undefined {
  const path = resolvePatchPath(cib, attribute(change, 'path') ?? '', positionOf(change));
  const isDeletion = attribute(change, 'operation') === 'delete';
  if (path === undefined) return isDeletion ? cib : undefined;
  if (isDeletion) return path.length === 0 ? undefined : removeElementAt(cib, path);
  const result = child(change, 'change-result')?.children[0];
  if (attribute(change, 'operation') !== 'modify' || result === undefined) return undefined;
  return updateElementAt(cib, path, element => ({ ...element, attributes: result.attributes }));
}

/** Inserts a child of `parent` at a position: a new element, or an existing child that moves there. */
interface Placement {
  readonly parent: string;
  readonly position: number;
  readonly source: { readonly created: XmlElement } | { readonly movedFrom: string };
}

function readPlacement(change: XmlElement): Placement | undefined {
  const path = attribute(change, 'path') ?? '';
  const position = positionOf(change) ?? Number.POSITIVE_INFINITY;
  const [created] = change.children;
  switch (attribute(change, 'operation')) {
    case 'create':
      return created === undefined ? undefined : { parent: path, position, source: { created } };
    case 'move': {
      const stepStart = findLastStep(path);
      return { parent: path.slice(0, stepStart), position, source: { movedFrom: path.slice(stepStart) } };
    }
    default:
      return undefined;
  }
}

/** Returns the index at which the last step of a path starts. A `/` inside an id is not a separator. */
function findLastStep(path: string): number {
  const bracket = path.endsWith(']') ? path.lastIndexOf('[') : path.length;
  return path.lastIndexOf('/', bracket - 1);
}

/** Removes all moving children first, then inserts the elements by ascending position. */
function applyPlacements(
  cib: XmlElement,
  parent: string,
  placements: readonly Placement[],
): XmlElement | undefined {
  const path = resolvePatchPath(cib, parent, undefined);
  if (path === undefined) return undefined;
  let isComplete = true;
  const changed = updateElementAt(cib, path, parentElement => {
    const movedElements = new Map<Placement, XmlElement>();
    for (const placement of placements) {
      if ('created' in placement.source) continue;
      const [step] = parsePatchPath(placement.source.movedFrom) ?? [];
      const element = step && parentElement.children[findChildIndex(parentElement, step, undefined)];
      if (element === undefined) isComplete = false;
      else movedElements.set(placement, element);
    }
    const removedElements = new Set(movedElements.values());
    const children =
      removedElements.size === 0
        ? [...parentElement.children]
        : parentElement.children.filter(child => !removedElements.has(child));
    for (const placement of placements.toSorted((left, right) => left.position - right.position)) {
      const element = 'created' in placement.source ? placement.source.created : movedElements.get(placement);
      if (element !== undefined) children.splice(placement.position, 0, element);
    }
    return { ...parentElement, children };
  });
  return isComplete ? changed : undefined;
}

function positionOf(change: XmlElement): number | undefined {
  const text = attribute(change, 'position');
  return text !== undefined && /^\d+$/.test(text) ? Number(text) : undefined;
}

function resolvePatchPath(cib: XmlElement, path: string, position: number | undefined): TreePath | undefined {
  const [root, ...steps] = parsePatchPath(path) ?? [];
  if (root === undefined || !matchesRootStep(cib, root)) return undefined;
  const treePath: number[] = [];
  let element = cib;
  for (const step of steps) {
    const index = findChildIndex(element, step, position);
    const next = element.children[index];
    if (next === undefined) return undefined;
    treePath.push(index);
    element = next;
  }
  return treePath;
}
