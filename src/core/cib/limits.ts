/**
 * The limits for the writes of clients, in a cluster and in a file. A CIB that exceeds one already can still be changed, if it
 * gets no worse.
 */

import { MAX_NAME_LENGTH } from '../base/shape.ts';
import { attribute, type XmlElement } from '../xml/element.ts';
import { estimateLength } from '../xml/length.ts';
import { findDepthProblem } from '../xml/printable.ts';
import { SAVED_HISTORY } from './remote-states.ts';
import { findNewCyclicRule } from './rules/cycles.ts';
import { sectionOf } from './sections.ts';

/** Without the operation histories. Each node needs some seconds to validate, send, save and schedule so much. */
const MAX_CIB_LENGTH = 32 * 1024 * 1024;
/** The daemons write the operation histories, so their length limits only a client that adds to them. */
const MAX_HISTORY_LENGTH = 64 * 1024 * 1024;

export const findExceededLimit = (before: XmlElement, after: XmlElement): string | undefined =>
  findDepthProblem(before, after) ??
  findLengthProblem(before, after) ??
  findNameProblem(before, after) ??
  findNewCyclicRule(before, after);

const measureHistories = (cib: XmlElement): number =>
  (sectionOf(cib, 'status')?.children ?? [])
    .flatMap(({ name, children }) => (name === 'node_state' ? children : []))
    .filter(({ name }) => name === 'lrm' || name === SAVED_HISTORY)
    .reduce((length, history) => length + estimateLength(history), 0);

const LENGTH_LIMITS = [
  {
    subject: 'The CIB',
    limit: MAX_CIB_LENGTH,
    measure: (cib: XmlElement) => estimateLength(cib) - measureHistories(cib),
  },
  { subject: 'The operation histories', limit: MAX_HISTORY_LENGTH, measure: measureHistories },
] as const;

function findLengthProblem(before: XmlElement, after: XmlElement): string | undefined {
  for (const { subject, limit, measure } of LENGTH_LIMITS) {
    const length = measure(after);
    if (length > limit && length > measure(before))
      return `${subject} would have ${length} characters; the limit is ${limit}`;
  }
  return undefined;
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
