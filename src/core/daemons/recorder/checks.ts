/** The facts by which the record follows the answers of a `check-url`; see `events/unanswered.ts`. */

import { memoize } from '../../base/memoize.ts';
import { readCheckNote } from '../../cib/check-notes.ts';
import { findResourcePart } from '../../cib/resource-index.ts';
import { findServiceParts } from '../../cib/service-parts.ts';
import { formatVersion } from '../../cib/version.ts';
import { stripInstanceNumber } from '../../model/names.ts';
import { attribute, childrenNamed, idOf, walk, type XmlElement } from '../../xml/element.ts';
import type { ChangedChild } from './changed-children.ts';
import { isCloned } from './services.ts';
import { observeFact, type Turn } from './state.ts';

/** Only the primitive itself can have the option. */
const listCheckedPrimitives = memoize((top: XmlElement): readonly string[] =>
  [...walk(top)].flatMap(xml => {
    const options = childrenNamed(xml, 'meta_attributes').flatMap(set => set.children);
    const isChecked =
      xml.name === 'primitive' && options.some(pair => attribute(pair, 'name') === 'check-url');
    return isChecked ? (idOf(xml) ?? []) : [];
  }),
);

export function isChecked(cib: XmlElement, resource: string): boolean {
  const id = stripInstanceNumber(resource);
  const top = findResourcePart(cib, id)?.top;
  return top !== undefined && listCheckedPrimitives(top).includes(id);
}

/** The checked primitives of the clone that the clients of this address reach. Empty for any other resource. */
export function listServingCopies(cib: XmlElement, resource: string): readonly string[] {
  const service = findServiceParts(cib, resource);
  const top = findResourcePart(cib, resource)?.top;
  const main = findResourcePart(cib, service?.id)?.top;
  if (top === undefined || main === undefined || !service?.addresses.includes(idOf(top) ?? '')) return [];
  return listCheckedPrimitives(main).filter(id => isCloned(cib, id));
}

/** Records the change of the note in one `lrm_resource`, if it begins or ends a time without a good answer. */
export function observeCheck(turn: Turn, cib: XmlElement, node: string, [before, after]: ChangedChild): void {
  const [old, note] = [readCheckNote(before), readCheckNote(after)];
  const history = after ?? before;
  if (history === undefined || (old?.state === note?.state && old?.awayMs === note?.awayMs)) return;

  const resource = idOf(history) ?? '';
  const subject = {
    kind: 'check',
    resource,
    node,
    ...(isCloned(cib, resource) && { isCopy: true }),
  } as const;

  // All peers have the same version of the CIB at this change.
  const key = `${node} ${resource} ${formatVersion(cib)} ${note?.awayMs}`;
  if (note?.awayMs !== undefined && note.state !== 'starting')
    observeFact(turn, key, { ...subject, state: note.state, awayMs: note.awayMs });
  else if (old !== undefined && old.state !== 'serves' && note === undefined)
    observeFact(turn, key, { ...subject, state: 'ended' });
}
