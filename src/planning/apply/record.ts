/**
 * The objects and values that earlier applications of a file have set. The record is a comment in `op_defaults`: it changes with the same write as the
 * objects, and no text in crm syntax shows or rewinds it. Without a record, `apply` deletes nothing.
 */

import { list, pair, TEXT, type TypeOf } from '../../core/base/shape.ts';
import { type Entry, listEntries, replaceEntries } from '../../core/crm-language/objects.ts';
import { COMMENT, type XmlElement } from '../../core/xml/element.ts';
import { createComment } from '../../core/xml/printable.ts';

/** The paths of the parts, by the key of their object. */
export type ApplyRecord = ReadonlyMap<string, readonly string[]>;

/** crmsh warns of a comment in any section but those of the defaults. */
const SECTION = 'op_defaults';
/** The begin of the record, with the version of its format. */
const HEAD = 'set by crm apply, format 1: ';
const CONTENT = list(pair(TEXT, list(TEXT)));

const isRecord = ({ element: { name, text = '' } }: Entry): boolean =>
  name === COMMENT && text.startsWith(HEAD);

export function readApplyRecord(cib: XmlElement): ApplyRecord {
  try {
    const content: unknown = JSON.parse(
      listEntries(cib).findLast(isRecord)?.element.text?.slice(HEAD.length) ?? '[]',
    );
    return new Map(CONTENT.check(content) === undefined ? (content as TypeOf<typeof CONTENT>) : []);
  } catch {
    return new Map();
  }
}

export function withApplyRecord(cib: XmlElement, record: ApplyRecord): XmlElement {
  const content = [...record.keys()].sort().map(key => [key, [...new Set(record.get(key))].sort()]);
  // A comment cannot contain two dashes in a row.
  const comment = createComment(HEAD + JSON.stringify(content).replaceAll('--', '-\\u002d'));
  const entries = listEntries(cib);
  if (entries.findLast(isRecord)?.element.text === comment.text) return cib;
  return replaceEntries(cib, [
    ...entries.filter(entry => !isRecord(entry)),
    { kind: 'other', section: SECTION, element: comment },
  ]);
}
