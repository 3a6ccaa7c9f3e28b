/**
 * In an *overlap*, a clone has one copy more than declared, so that a new copy serves before an old one stops. A temporary set of
 * meta-attributes raises `clone-max`, and the administrator's value stays as it is.
 */

import { idIndexOf } from '../../../core/cib/id-index.ts';
import { findResourcePart } from '../../../core/cib/resource-index.ts';
import { createCountOverride, deleteTemporarySet } from '../../../core/cib/temporary-sets.ts';
import { DEPLOY_PREFIX } from '../../../core/model/command-ids.ts';
import { appendChildren, findPath, updateElementAt } from '../../../core/xml/edit.ts';
import { child, type XmlElement } from '../../../core/xml/element.ts';

const formatSetId = (service: string): string => `${DEPLOY_PREFIX}${service}.overlap`;

function findSet(cib: XmlElement, service: string): XmlElement | undefined {
  const clone = findResourcePart(cib, service)?.xml;
  return clone && child(clone, 'meta_attributes', formatSetId(service));
}

function updateClone(
  cib: XmlElement,
  service: string,
  update: (clone: XmlElement) => XmlElement,
): XmlElement {
  const clone = findResourcePart(cib, service)?.xml;
  const path = findPath(cib, part => part === clone);
  return path === undefined ? cib : updateElementAt(cib, path, update);
}

export const hasOverlap = (cib: XmlElement, service: string): boolean => findSet(cib, service) !== undefined;

export const raiseCloneMax = (cib: XmlElement, service: string, count: number): XmlElement =>
  updateClone(cib, service, clone =>
    appendChildren(clone, createCountOverride(clone, idIndexOf(cib), { id: formatSetId(service), count })),
  );

export function restoreCloneMax(cib: XmlElement, service: string): XmlElement {
  const set = findSet(cib, service);
  return set === undefined ? cib : updateClone(cib, service, clone => deleteTemporarySet(clone, set));
}
