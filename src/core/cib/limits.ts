/** The limits of a CIB, in a cluster and in a file. A CIB that exceeds one already can still be changed, if it gets no worse. */
import { MAX_NAME_LENGTH } from '../base/shape.ts';
import { attribute, type XmlElement } from '../xml/element.ts';
import { estimateLength } from '../xml/length.ts';
import { findDepthProblem } from '../xml/printable.ts';
import { sectionOf } from './sections.ts';

/** Each node needs some seconds to process a CIB of this length: to validate, send, save and schedule it. */
const MAX_CIB_LENGTH = 32 * 1024 * 1024;

export const findExceededLimit = (before: XmlElement, after: XmlElement): string | undefined =>
  findDepthProblem(before, after) ?? findLengthProblem(before, after) ?? findNameProblem(before, after);

function findLengthProblem(before: XmlElement, after: XmlElement): string | undefined {
  const length = estimateLength(after);
  if (length <= MAX_CIB_LENGTH || length <= estimateLength(before)) return undefined;
  return `The CIB would have ${length} characters; the limit is ${MAX_CIB_LENGTH}`;
}

const listLongNames = (cib: XmlElement): readonly string[] =>
  (sectionOf(cib, 'nodes')?.children ?? [])
    .map(node => attribute(node, 'uname') ?? '')
    .filter(name => name.length > MAX_NAME_LENGTH);

function findNameProblem(before: XmlElement, after: XmlElement): string | undefined {
  const name = listLongNames(after).find(name => !listLongNames(before).includes(name));
  if (name === undefined) return undefined;
  return `The name of the node ${name.slice(0, 20)}... has ${name.length} characters; the limit is ${MAX_NAME_LENGTH}`;
}
