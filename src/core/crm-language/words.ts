/** Parsers and formatters for words that several statements have in common. */

import { attribute, idOf, type XmlElement } from '../xml/element.ts';
import type { TextStyle } from './format/style.ts';
import type { Cursor } from './parse/cursor.ts';
import type { ProviderLookup } from './providers.ts';

export const NAME_VALUE = /^([^=\s"']+)=(.*)$/s;

/** Converts a score of crm syntax to that of the CIB: `inf` to `INFINITY`. */
export function expandScore(word: string): string | undefined {
  const match = /^([+-]?)(?:(\d+)|inf(?:inity)?)$/i.exec(word);
  if (match === null) return undefined;
  const [, sign, digits] = match;
  return digits === undefined ? `${sign}INFINITY` : word;
}

/** Converts a score of the CIB to that of crm syntax: `INFINITY` to `inf`. */
export const abbreviateScore = (score: string): string => score.replace(/^([+-]?)INFINITY$/, '$1inf');

const ROLES = ['Started', 'Stopped', 'Master', 'Slave', 'Promoted', 'Unpromoted'];

/** Corrects the case of a role. Returns any other word unchanged. */
export const normalizeRole = (word: string): string =>
  ROLES.find(role => role.toLowerCase() === word.toLowerCase()) ?? word;

const ACTIONS = ['start', 'stop', 'promote', 'demote'];

export const isAction = (word: string): boolean => ACTIONS.includes(word.toLowerCase());

/** Takes a word that ends in a colon, such as `100:`, and returns it without the colon. */
export const takeLabel = (cursor: Cursor): string | undefined => cursor.takeMatch(/^(.+):$/)?.[1];

/** Takes `NAME=VALUE` with this name and returns the value. */
export function takeAttribute(cursor: Cursor, name: string): string | undefined {
  const [, wordName, value = ''] = NAME_VALUE.exec(cursor.peek() ?? '') ?? [];
  if (wordName?.toLowerCase() !== name) return undefined;
  cursor.skip();
  return value;
}

export interface FormatContext {
  /** Ids that other elements refer to with `id-ref`. Only these ids appear in the text. */
  readonly referencedIds: ReadonlySet<string>;
  /** Names of all nodes. */
  readonly nodes: readonly string[];
  readonly style: TextStyle;
  /** The lookup of the reader of the text. An agent gets its full name if the short one would select another. */
  readonly findProvider?: ProviderLookup | undefined;
}

export const quote = (value: string): string =>
  `"${value.replace(/\\(?=["\\]|$)/g, '\\\\').replace(/"/g, '\\"')}"`;

/** Quotes a value unless it consists of letters, digits, `_`, `.` and `-`. */
export const quoteIfNeeded = (value: string): string => (/^[\w.-]+$/.test(value) ? value : quote(value));

export const formatAttribute = (name: string, value: string, { style }: FormatContext): string =>
  `${style.name(name)}=${style.value(quoteIfNeeded(value))}`;

/** Formats the keyword and the id, the first words of most statements. */
export const formatHead = (keyword: string, element: XmlElement, { style }: FormatContext): string =>
  `${style.keyword(keyword)} ${style.id(formatId(idOf(element) ?? ''))}`;

/** An id can contain more characters without quotes than a value. */
const formatId = (id: string): string => (/^[^\s"'\\{}()[\]]+$/.test(id) ? id : quoteIfNeeded(id));

export const formatDescription = (element: XmlElement, context: FormatContext): readonly string[] => {
  const text = attribute(element, 'description');
  return text === undefined ? [] : [formatAttribute('description', text, context)];
};
