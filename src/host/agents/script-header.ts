/** Mistakes in the first line of a script. The kernel reports them as if the script did not exist. */
import { closeSync, existsSync, openSync, readSync } from 'node:fs';

/** The kernel reads no more of the first line. */
const HEADER_BYTES = 256;

export function findHeaderMistake(path: string): string | undefined {
  const [line = ''] = readHeader(path).split('\n');
  if (line.startsWith('\uFEFF#!'))
    return `${path} begins with a byte order mark, which hides its first line: convert the file with dos2unix`;
  if (!line.startsWith('#!')) return undefined;
  if (line.endsWith('\r'))
    return `the first line of ${path} ends with CRLF (Windows line ends): convert the file with dos2unix`;
  if (line.includes('\r'))
    return `the lines of ${path} end with CR instead of LF: convert the file with mac2unix`;
  const [interpreter = ''] = line.slice(2).trim().split(/\s/);
  return existsSync(interpreter)
    ? undefined
    : `the interpreter ${interpreter} in the first line of ${path} is not installed`;
}

function readHeader(path: string): string {
  const header = Buffer.alloc(HEADER_BYTES);
  try {
    const file = openSync(path, 'r');
    try {
      return header.toString('utf8', 0, readSync(file, header));
    } finally {
      closeSync(file);
    }
  } catch {
    return '';
  }
}
