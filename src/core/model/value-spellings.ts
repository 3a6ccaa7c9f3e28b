/** The forms in which programs print a value, for the search for a known secret. */
import { lookUp } from '../base/table.ts';
import { encodeUtf8, escapePattern } from '../base/text.ts';

/** A shorter value is hidden only as a whole word. */
export const MIN_DISTINCT_LENGTH = 6;

const ECHO_ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  e: '\x1b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '\\': '\\',
};

/** The `echo` of dash replaces escape sequences, and `\c` ends its output. */
const imitateEcho = (value: string): string =>
  value.replace(/\\(?:c.*|(0?[0-7]{1,3})|(.))/gs, (whole, octal?: string, letter?: string) => {
    if (octal !== undefined) return String.fromCharCode(Number.parseInt(octal, 8));
    return letter === undefined ? '' : (lookUp(ECHO_ESCAPES, letter) ?? whole);
  });

/** Returns the value with the percent escapes of a URL or a form, and without those that it has. */
function listUrlSpellings(value: string): readonly string[] {
  const encoded = encodeURIComponent(value.toWellFormed());
  const strict = encoded.replace(/[!'()*]/g, sign => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`);
  const decoded = value.replace(/%([2-7][\da-f])/gi, (_, code: string) =>
    String.fromCharCode(Number.parseInt(code, 16)),
  );
  return [encoded, strict, strict.replaceAll('%20', '+'), decoded];
}

/**
 * Returns the value in base64, alone and within a longer text such as `user:password`. There it can begin at each of the three bytes
 * of a group, and the characters at its ends also depend on its neighbors.
 */
function listBase64Spellings(value: string): readonly string[] {
  if (value.length < MIN_DISTINCT_LENGTH) return [];
  const bytes = encodeUtf8(value);
  const alone = bytes.toBase64({ omitPadding: true });

  // A digit has six bits. The cuts remove each digit that has a bit of a neighbor.
  const embedded = [0, 1, 2].map(offset => {
    const firstDigit = Math.ceil((offset * 8) / 6);
    const end = Math.floor(((offset + bytes.length) * 8) / 6);
    const shifted = encodeUtf8(' '.repeat(offset) + value);
    return shifted.toBase64().slice(firstDigit, end);
  });
  return [alone, ...embedded];
}

/** A value as agents print it: by `echo`, with its blanks squeezed, quoted by a shell or as JSON, encoded, and line by line. */
function listSpellings(value: string): readonly string[] {
  const wholes = [value, imitateEcho(value)].flatMap(text => [text, text.trim().replace(/\s+/g, ' ')]);
  const quoted = [value.replaceAll("'", String.raw`'\''`), JSON.stringify(value).slice(1, -1)];
  const lines = value.split('\n').filter(line => line.length >= MIN_DISTINCT_LENGTH);
  const encoded = [...listUrlSpellings(value), ...listBase64Spellings(value)];
  return [...new Set([...wholes, ...quoted, ...encoded, ...lines])];
}

/** Also with other blanks, and with the escapes of XML or of nested JSON. */
function toPattern(spelling: string): string {
  const pattern = escapePattern(spelling)
    .replace(/(?:\\\\)*([&<>"'])|(?:\\\\)+/g, (_, sign?: string) =>
      sign === undefined ? String.raw`\\+` : String.raw`(?:&[a-z]+;|\\*${sign})`,
    )
    .replace(/[ \t]+/g, String.raw`[ \t]+`);
  return spelling.length < MIN_DISTINCT_LENGTH ? `(?<!\\w)${pattern}(?!\\w)` : pattern;
}

/** Matches each of the values, and nothing if there is none. The longest comes first, because it can contain another. */
export function toValuePattern(values: readonly string[]): string {
  const spellings = values
    .flatMap(listSpellings)
    .filter(spelling => spelling.trim() !== '')
    .sort((left, right) => right.length - left.length);
  return spellings.length === 0 ? '(?!)' : spellings.map(toPattern).join('|');
}
