import { isDigit, parseDigits } from './integer.ts';

export const equalsIgnoringCase = (left: string | undefined, right: string): boolean =>
  left === right ||
  (left !== undefined && left.length === right.length && left.toLowerCase() === right.toLowerCase());

/** Compares by code units, so that the order is the same on all hosts. */
export const compareText = (left: string, right: string): number =>
  left < right ? -1 : left > right ? 1 : 0;

/** Compares names for sorting: ignores case, and compares numbers within the names by value (`node2` before `node10`). */
export function compareNames(left: string, right: string): number {
  const prefixLength = commonPrefixLength(left, right);
  const leftRest = left.slice(prefixLength);
  const rightRest = right.slice(prefixLength);
  // Fast path: the names of most nodes differ only in their number.
  const leftNumber = parseDigits(leftRest);
  const rightNumber = parseDigits(rightRest);
  if (leftNumber !== undefined && rightNumber !== undefined)
    return leftNumber - rightNumber || leftRest.length - rightRest.length;
  const pattern = /\d+|\D/g;
  const leftParts = leftRest.toLowerCase().match(pattern) ?? [];
  const rightParts = rightRest.toLowerCase().match(pattern) ?? [];
  for (let i = 0; i < leftParts.length && i < rightParts.length; i += 1) {
    const order = compareParts(leftParts[i] as string, rightParts[i] as string);
    if (order !== 0) return order;
  }
  return leftParts.length - rightParts.length;
}

/** Excludes digits at the end of the prefix, so that numbers are compared as a whole. */
function commonPrefixLength(left: string, right: string): number {
  let length = 0;
  while (length < left.length && left.charCodeAt(length) === right.charCodeAt(length)) length += 1;
  while (length > 0 && isDigit(left.charCodeAt(length - 1))) length -= 1;
  return length;
}

function compareParts(left: string, right: string): number {
  const areNumbers = /^\d/.test(left) && /^\d/.test(right);
  if (areNumbers) return Number(left) - Number(right) || left.length - right.length;
  return compareText(left, right);
}

/** The bytes of a text in UTF-8. */
export const encodeUtf8 = (text: string): Uint8Array => new TextEncoder().encode(text);

/** Characters that XML 1.0 forbids: control characters other than tab, line feed and carriage return, and lone surrogates. */
const FORBIDDEN = /[\p{Cc}--[\t\n\r\u{7f}-\u{9f}]]|[\p{Cs}\u{FFFE}\u{FFFF}]/v;

/** Whether the text cannot be part of an XML document. */
export const hasForbiddenCharacter = (text: string): boolean => FORBIDDEN.test(text);

/** A regular expression, of JavaScript or of POSIX, that matches this text. */
export const escapePattern = (text: string): string => text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');

const MAX_LISTED = 8;

/** `a, b, c`, or the first names and `and 5 more`. */
export function formatList(names: readonly string[], limit = MAX_LISTED): string {
  const shown = names.slice(0, limit).join(', ');
  return names.length > limit ? `${shown} and ${names.length - limit} more` : shown;
}

/** The first texts, and `and 5 more` in the place of the others. */
export const listFirst = (texts: readonly string[], limit: number): readonly string[] =>
  texts.length > limit ? [...texts.slice(0, limit), `and ${texts.length - limit} more`] : texts;
