/**
 * The objects and values that earlier applications of a file have set. The record is a comment in `op_defaults`: it changes with the same write as the
 * objects, and no text in crm syntax shows or rewinds it. Without a record, `apply` deletes nothing.
 *
 * A second comment has the recipe lines of the file. The first one is complete without it, so a release that has no such lines reads it, too.
 */

import { list, pair, type Shape, TEXT } from '../../core/base/shape.ts';
import { type Entry, listEntries, replaceEntries } from '../../core/crm-language/objects.ts';
import { COMMENT, type XmlElement } from '../../core/xml/element.ts';
import { createComment } from '../../core/xml/printable.ts';

/** The paths of the parts, by the key of their object. */
export type ApplyRecord = ReadonlyMap<string, readonly string[]>;

/** The statements that each recipe line has given, in crm syntax. */
export type RecipeRecord = ReadonlyMap<string, string>;

/** crmsh warns of a comment in any section but those of the defaults. */
const SECTION = 'op_defaults';
/** The begin of each comment, with the version of its format. */
const OBJECTS_HEAD = 'set by crm apply, format 1: ';
const RECIPES_HEAD = 'recipes of crm apply, format 1: ';

const hasHead = ({ element: { name, text = '' } }: Entry, head: string): boolean =>
  name === COMMENT && text.startsWith(head);

function readComment<Value>(cib: XmlElement, head: string, shape: Shape<Value>): ReadonlyMap<string, Value> {
  const text = listEntries(cib).findLast(entry => hasHead(entry, head))?.element.text;
  try {
    const content: unknown = JSON.parse(text?.slice(head.length) ?? '[]');
    return new Map(
      list(pair(TEXT, shape)).check(content) === undefined ? (content as [string, Value][]) : [],
    );
  } catch {
    return new Map();
  }
}

export const readApplyRecord = (cib: XmlElement): ApplyRecord => readComment(cib, OBJECTS_HEAD, list(TEXT));

export const readRecipeRecord = (cib: XmlElement): RecipeRecord => readComment(cib, RECIPES_HEAD, TEXT);

/** Without a content, deletes the comment. */
function withComment(cib: XmlElement, head: string, content: unknown): XmlElement {
  // A comment cannot contain two dashes in a row.
  const comment =
    content === undefined
      ? undefined
      : createComment(head + JSON.stringify(content).replaceAll('--', '-\\u002d'));
  const entries = listEntries(cib);
  if (entries.findLast(entry => hasHead(entry, head))?.element.text === comment?.text) return cib;

  const others = entries.filter(entry => !hasHead(entry, head));
  return replaceEntries(
    cib,
    comment === undefined ? others : [...others, { kind: 'other', section: SECTION, element: comment }],
  );
}

export function withApplyRecord(cib: XmlElement, record: ApplyRecord, recipes: RecipeRecord): XmlElement {
  const objects = [...record.keys()].sort().map(key => [key, [...new Set(record.get(key))].sort()]);
  const lines = [...recipes.keys()].sort().map(key => [key, recipes.get(key)]);
  return withComment(
    withComment(cib, OBJECTS_HEAD, objects),
    RECIPES_HEAD,
    lines.length > 0 ? lines : undefined,
  );
}
