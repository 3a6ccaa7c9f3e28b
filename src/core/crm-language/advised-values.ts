/**
 * Separates the values that an operation has got from its agent's advice from the typed values. The id of the operation
 * repeats each advised value, as in `shop-stop-advised-timeout-100s`. So any tool that changes the value also ends its mark.
 */

import { attribute, idOf, withAttribute, type XmlElement } from '../xml/element.ts';
import { createUniqueId, listIds, toId } from './assign-ids.ts';

type AdvisedName = 'interval' | 'timeout';

const MARKS = /(?:-advised-(?:interval|timeout)-[^-]+)+$/;

const formatMark = (operation: XmlElement, name: string): string =>
  toId(`advised-${name}-${attribute(operation, name)}`);

/** A monitor with an advised interval was added as a whole. */
export const isAdvised = (operation: XmlElement, name: AdvisedName): boolean =>
  `${idOf(operation)}-`.includes(`-${formatMark(operation, name)}-`);

/** The ids with marks. A text has to name them, or its operations count as typed. */
export const listMarkedIds = (configuration: XmlElement): readonly string[] =>
  listIds(configuration).filter(id => MARKS.test(id));

interface Marking {
  readonly primitive: string;
  readonly names: readonly AdvisedName[];
  readonly usedIds: ReadonlySet<string>;
}

/** Gives the operation an id that marks exactly these values. */
export function markAdvised(operation: XmlElement, { primitive, names, usedIds }: Marking): XmlElement {
  const stem =
    idOf(operation)?.replace(MARKS, '') ??
    toId(`${primitive}-${attribute(operation, 'name')}-${attribute(operation, 'interval')}`);
  const id = [stem, ...names.map(name => formatMark(operation, name))].join('-');
  return withAttribute(operation, 'id', createUniqueId(id, usedIds));
}

/** For a value that a person confirms by typing it again. */
export function withoutMark(operation: XmlElement, name: string): XmlElement {
  const id = idOf(operation)?.replace(`-${formatMark(operation, name)}`, `-typed-${name}`);
  return withAttribute(operation, 'id', id);
}
