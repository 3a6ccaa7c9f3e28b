/** Turns the bytes of a file into text. A byte that is not valid is never replaced: the file is refused. */

export interface InputProblem {
  /** 0 if the problem is not in one line. */
  readonly line: number;
  readonly message: string;
}

export type DecodedText =
  { readonly ok: true; readonly text: string } | ({ readonly ok: false } & InputProblem);

/** `cib.xml:3: message` */
export const formatInputProblem = (name: string, { line, message }: InputProblem): string =>
  `${name}${line > 0 ? `:${line}` : ''}: ${message}`;

/** The encoding is that of the byte order mark, or else that of the XML declaration, or else UTF-8. */
export function decodeBytes(bytes: Uint8Array): DecodedText {
  const encoding = findMarkedEncoding(bytes) ?? findDeclaredEncoding(bytes) ?? 'UTF-8';
  let text: string;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (error) {
    const isUnknownEncoding = error instanceof RangeError;
    return refuse(isUnknownEncoding ? `the encoding ${encoding} is not supported` : `not valid ${encoding}`);
  }

  // A zero byte is valid UTF-8. The parser would only report a control character, which no editor shows.
  if (text.slice(0, 2).includes('\0'))
    return refuse('zero bytes at the start, as in UTF-32 or in UTF-16 without a byte order mark');
  return { ok: true, text };
}

const refuse = (cause: string): DecodedText => ({
  ok: false,
  line: 0,
  message: `${cause}; save the text as UTF-8`,
});

const startsWithBytes = (bytes: Uint8Array, start: readonly number[]): boolean =>
  start.every((byte, index) => bytes[index] === byte);

/** The first bytes, with one character for each. */
const readStart = (bytes: Uint8Array, length: number): string =>
  String.fromCharCode(...bytes.subarray(0, length));

/** The encoding that a byte order mark names. */
export function findMarkedEncoding(bytes: Uint8Array): string | undefined {
  if (startsWithBytes(bytes, [0xef, 0xbb, 0xbf])) return 'UTF-8';
  if (startsWithBytes(bytes, [0xff, 0xfe])) return 'UTF-16LE';
  return startsWithBytes(bytes, [0xfe, 0xff]) ? 'UTF-16BE' : undefined;
}

const DECLARATION = /^<\?xml\s[^>]*?\bencoding\s*=\s*["']([^"']+)["']/;
const MAX_DECLARATION_BYTES = 200;

function findDeclaredEncoding(bytes: Uint8Array): string | undefined {
  const encoding = DECLARATION.exec(readStart(bytes, MAX_DECLARATION_BYTES))?.[1];
  // A converted file keeps its declaration, which has just been read as single bytes. ASCII is a part of UTF-8.
  if (/^(?:utf-?(?:16|32)|ucs|unicode|(?:us-)?ascii)/i.test(encoding ?? '')) return undefined;
  // Python writes this name with a hyphen, which TextDecoder does not accept.
  return encoding?.replace(/^latin-1$/i, 'latin1');
}

/** Recognizes a compressed file by its first bytes. */
export function findCompression(bytes: Uint8Array): 'gzip' | 'bzip2' | undefined {
  if (startsWithBytes(bytes, [0x1f, 0x8b])) return 'gzip';
  return /^BZh[1-9]/.test(readStart(bytes, 4)) ? 'bzip2' : undefined;
}

/** Four times the limit of a cluster's CIB, for indentation and UTF-16. Also applies after decompression. */
export const MAX_INPUT_BYTES = 128 * 1024 * 1024;

export const INPUT_TOO_LARGE = `larger than the limit of ${MAX_INPUT_BYTES / 2 ** 20} MiB`;
