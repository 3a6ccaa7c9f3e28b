/** The reader of every CIB and configuration text that comes from a file, a pipe or a URL: limit, compression, encoding. */
import { isUtf8 } from 'node:buffer';
import { closeSync, existsSync, fstatSync, openSync, readFileSync, readSync } from 'node:fs';
import {
  decodeBytes,
  findCompression,
  INPUT_TOO_LARGE,
  type InputProblem,
  MAX_INPUT_BYTES,
} from '../core/base/encoding.ts';
import { lookUp } from '../core/base/table.ts';
import type { XmlElement } from '../core/xml/element.ts';
import { parseXml } from '../core/xml/parse.ts';
import { writeOutputFile } from './private-file.ts';

export const STANDARD_INPUT = 0;

interface InputFailure extends InputProblem {
  readonly ok: false;
  /** The system's error, such as ENOENT, if the file could not be opened or read. */
  readonly code?: string;
}

export type InputText = { readonly ok: true; readonly text: string } | InputFailure;

export type InputXml = { readonly ok: true; readonly root: XmlElement; readonly text: string } | InputFailure;

type Source = string | typeof STANDARD_INPUT;

export function readInputFile(source: Source): InputText {
  let bytes: Uint8Array | undefined;
  try {
    bytes = readBytes(source);
  } catch (error) {
    const { code = 'EIO' } = error as NodeJS.ErrnoException;
    return { ...fail(describeFileError(code)), code };
  }
  return bytes === undefined ? fail(INPUT_TOO_LARGE) : unpackInput(bytes);
}

export function readXmlFile(source: Source): InputXml {
  const input = readInputFile(source);
  return input.ok ? parseInputText(input.text, { keepsSource: true }) : input;
}

export function parseInputText(text: string, options?: Parameters<typeof parseXml>[1]): InputXml {
  const parsed = parseXml(text, options);
  return parsed.ok ? { ...parsed, text } : parsed;
}

/** Reads a download or the output of a program. */
export async function readInputStream(stream: AsyncIterable<Uint8Array>): Promise<InputText> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of stream) {
    size += chunk.length;
    if (size > MAX_INPUT_BYTES) return fail(INPUT_TOO_LARGE);
    chunks.push(chunk);
  }
  return unpackInput(Buffer.concat(chunks));
}

/** Decompresses the bytes if necessary, to at most `maxBytes`, and decodes them. */
export function unpackInput(bytes: Uint8Array, maxBytes: number = MAX_INPUT_BYTES): InputText {
  const compression = findCompression(bytes);
  if (compression === undefined) return decodeBytes(bytes);
  try {
    return decodeBytes(
      compression === 'gzip'
        ? process.getBuiltinModule('node:zlib').gunzipSync(bytes, { maxOutputLength: maxBytes })
        : runBzip2('-dc', bytes, maxBytes),
    );
  } catch (error) {
    return explainUnpacking(error, compression, maxBytes);
  }
}

/** Like `unpackInput`, for a daemon: it does not wait for the program bzip2. */
export async function unpackInBackground(bytes: Uint8Array, maxBytes: number): Promise<InputText> {
  if (findCompression(bytes) !== 'bzip2') return unpackInput(bytes, maxBytes);
  const { execFile } = process.getBuiltinModule('node:child_process');
  return new Promise(resolve => {
    const { stdin } = execFile(
      'bzip2',
      ['-dc'],
      { encoding: 'buffer', maxBuffer: maxBytes },
      (error, output) =>
        resolve(error === null ? decodeBytes(output) : explainUnpacking(error, 'bzip2', maxBytes)),
    );
    stdin?.on('error', () => undefined).end(bytes);
  });
}

function explainUnpacking(error: unknown, compression: string, maxBytes: number): InputFailure {
  const { code = '' } = error as NodeJS.ErrnoException;
  if (code === 'ENOENT') return fail('compressed with bzip2, but the program bzip2 is not installed');
  return ['ENOBUFS', 'ERR_BUFFER_TOO_LARGE', 'ERR_CHILD_PROCESS_STDIO_MAXBUFFER'].includes(code)
    ? fail(`larger than the limit of ${maxBytes / 2 ** 20} MiB after decompression`)
    : fail(`the ${compression} data are damaged or incomplete`);
}

/** Writes a CIB back into its file, compressed if the name ends with `.bz2` or `.gz`. A new file is only for its owner. */
export function writeCibFile(path: string, text: string): void {
  const content = path.endsWith('.bz2')
    ? runBzip2('-c', Buffer.from(text), MAX_INPUT_BYTES)
    : path.endsWith('.gz')
      ? process.getBuiltinModule('node:zlib').gzipSync(text)
      : text;
  writeOutputFile(path, content, 0o600);
}

const fail = (message: string): InputFailure => ({ ok: false, line: 0, message });

const FILE_ERRORS: Readonly<Record<string, string>> = {
  ENOENT: 'no such file or directory',
  EACCES: 'permission denied',
  EISDIR: 'is a directory',
  ENOTDIR: 'not a directory',
  ENOSPC: 'no space left on device',
  EROFS: 'read-only file system',
};

export const describeFileError = (code: string): string => lookUp(FILE_ERRORS, code) ?? code;

/** Loads `node:child_process` only when needed, because that takes longer than a small command. */
function runBzip2(option: string, input: Uint8Array, maxBuffer: number): Uint8Array {
  const { spawnSync } = process.getBuiltinModule('node:child_process');
  const { status, stdout, error } = spawnSync('bzip2', [option], { input, maxBuffer });
  if (error !== undefined || status !== 0) throw error ?? new Error(`bzip2 ended with status ${status}`);
  return stdout;
}

const CHUNK_BYTES = 64 * 1024;

/** Returns nothing above the limit. A pipe or a device has no size, so it is read until it reaches the limit. */
export function readBytes(source: Source): Uint8Array | undefined {
  const file = source === STANDARD_INPUT ? source : openSync(source, 'r');
  try {
    const { size } = fstatSync(file);
    if (size > MAX_INPUT_BYTES) return undefined;
    let buffer = Buffer.allocUnsafe(size + CHUNK_BYTES);
    for (let length = 0; length <= MAX_INPUT_BYTES;) {
      if (length === buffer.length)
        buffer = Buffer.concat([buffer], Math.min(2 * length, MAX_INPUT_BYTES + 1));
      const count = readSome(file, buffer.subarray(length));
      if (count === 0) return buffer.subarray(0, length);
      length += count;
    }
    return undefined;
  } finally {
    if (source !== STANDARD_INPUT) closeSync(file);
  }
}

const RETRY_DELAY_MS = 5;

/** Also waits for a pipe that another program has made non-blocking. */
function readSome(file: number, buffer: Uint8Array): number {
  for (;;) {
    try {
      return readSync(file, buffer);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_DELAY_MS);
    }
  }
}

/** Node.js replaces the bytes of an argument that are not UTF-8. Returns a message if this process has such an argument. */
export function checkArgumentBytes(args: readonly string[]): string | undefined {
  const damaged = args.find(word => word.includes('\ufffd'));
  if (damaged === undefined) return undefined;

  // The replacement character is also valid by itself: a CIB has it in the exit reason of an agent that has printed other bytes.
  const commandLine = '/proc/self/cmdline';
  if (existsSync(commandLine) && isUtf8(readFileSync(commandLine))) return undefined;
  return `argument ${args.indexOf(damaged) + 1} is not valid UTF-8`;
}
