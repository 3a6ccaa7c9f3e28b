/** Turns the bytes of a file into text. A byte that is not valid is never replaced: the file is refused, with the line. */

/** Node.js and browsers have this class; the types of `core` have neither. */
declare const TextDecoder: new (
  encoding: string,
  options: { readonly fatal: boolean },
) => { decode(bytes: Uint8Array, options: { readonly stream: boolean }): string };

export interface InputProblem {
  /** 0 if the problem is not in one line. */
  readonly line: number;
  readonly message: string;
}

export type DecodedText =
  | { readonly ok: true; readonly text: string }
  | ({ readonly ok: false } & InputProblem);

/** `cib.xml:3: message` */
export const formatInputProblem = (name: string, { line, message }: InputProblem): string =>
  `${name}${line > 0 ? `:${line}` : ''}: ${message}`;

/** The encoding is that of the byte order mark, or else that of the XML declaration, or else UTF-8. */
export function decodeBytes(bytes: Uint8Array): DecodedText {
  const encoding = findUnicodeEncoding(bytes) ?? findDeclaredEncoding(bytes) ?? 'UTF-8';
  // TextDecoder reads these names as windows-1252, which has other characters from 0x80 to 0x9f.
  if (LATIN_1.test(encoding)) return { ok: true, text: decodeLatin1(bytes) };
  if (tryDecode(new Uint8Array(), encoding) === undefined)
    return { ok: false, line: 1, message: `the encoding ${encoding} is not supported; ${REMEDY}` };
  const text = tryDecode(bytes, encoding);
  return text === undefined ? describeInvalidByte(bytes, encoding) : { ok: true, text };
}

const REMEDY = 'save the text as UTF-8';
const LATIN_1 = /^(?:iso[-_]?8859-1|latin-?1|l1)$/i;

const startsWithBytes = (bytes: Uint8Array, start: readonly number[]): boolean =>
  start.every((byte, index) => bytes[index] === byte);

/** Without a byte order mark, UTF-16 and UTF-32 have zero bytes in the first character, which is ASCII in every format here. */
export function findUnicodeEncoding(bytes: Uint8Array): string | undefined {
  const [first, second, third, fourth] = bytes;
  if (startsWithBytes(bytes, [0xef, 0xbb, 0xbf])) return 'UTF-8';
  if (first === 0 && second === 0) return third === 0 && fourth === 0 ? undefined : 'UTF-32';
  if (startsWithBytes(bytes, [0xff, 0xfe]) || second === 0)
    return third === 0 && fourth === 0 ? 'UTF-32' : 'UTF-16LE';
  return startsWithBytes(bytes, [0xfe, 0xff]) || first === 0 ? 'UTF-16BE' : undefined;
}

const DECLARATION = /^<\?xml\s[^>]*?\bencoding\s*=\s*["']([^"']+)["']/;
const MAX_DECLARATION_BYTES = 200;

function findDeclaredEncoding(bytes: Uint8Array): string | undefined {
  const encoding = DECLARATION.exec(decodeLatin1(bytes.subarray(0, MAX_DECLARATION_BYTES)))?.[1];
  // A converted file keeps its declaration, which has just been read as single bytes. ASCII is a part of UTF-8.
  return /^(?:utf-?(?:16|32)|ucs|unicode|(?:us-)?ascii)/i.test(encoding ?? '') ? undefined : encoding;
}

function decodeLatin1(bytes: Uint8Array): string {
  const step = 8192;
  let text = '';
  for (let i = 0; i < bytes.length; i += step) text += String.fromCharCode(...bytes.subarray(i, i + step));
  return text;
}

/** With `isPart`, the last character can be incomplete. */
function tryDecode(bytes: Uint8Array, encoding: string, { isPart = false } = {}): string | undefined {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes, { stream: isPart });
  } catch {
    return undefined;
  }
}

/** Finds the longest valid start by bisection, because the decoder reports no position. */
function describeInvalidByte(bytes: Uint8Array, encoding: string): DecodedText {
  let [validLength, invalidLength, start] = [0, bytes.length, ''];
  while (invalidLength - validLength > 1) {
    const length = Math.floor((validLength + invalidLength) / 2);
    const text = tryDecode(bytes.subarray(0, length), encoding, { isPart: true });
    if (text === undefined) invalidLength = length;
    else [validLength, start] = [length, text];
  }
  const lines = start.split(/\r\n?|\n/);
  const column = (lines.at(-1) ?? '').length + 1;
  return { ok: false, line: lines.length, message: `column ${column} is not valid ${encoding}; ${REMEDY}` };
}

/** Recognizes a compressed file by its first bytes. */
export function findCompression(bytes: Uint8Array): 'gzip' | 'bzip2' | undefined {
  if (startsWithBytes(bytes, [0x1f, 0x8b])) return 'gzip';
  return /^BZh[1-9]/.test(decodeLatin1(bytes.subarray(0, 4))) ? 'bzip2' : undefined;
}

/** Four times the limit of a cluster's CIB, for indentation and UTF-16. Also applies after decompression. */
export const MAX_INPUT_BYTES = 128 * 1024 * 1024;

export const INPUT_TOO_LARGE = `larger than the limit of ${MAX_INPUT_BYTES / 2 ** 20} MiB`;
