import { close, constants, open, read } from 'node:fs';
import { access } from 'node:fs/promises';

/** The kernel reads no more of the first line. */
const HEADER_BYTES = 256;

export async function findHeaderMistake(path: string): Promise<string | undefined> {
  const [line = ''] = (await readHeader(path)).split('\n');
  if (line.startsWith('\uFEFF#!'))
    return `${path} begins with a byte order mark, which hides its first line: convert the file with dos2unix`;
  if (!line.startsWith('#!')) return undefined;
  if (line.indexOf('\r') === line.length - 1)
    return `the first line of ${path} ends with CRLF (Windows line ends): convert the file with dos2unix`;
  if (line.includes('\r'))
    return `the lines of ${path} end with CR instead of LF: convert the file with mac2unix`;
  const [interpreter = ''] = line.slice(2).trim().split(/\s/);
  return access(interpreter).then(
    () => undefined,
    () => `the interpreter ${interpreter} in the first line of ${path} is not installed`,
  );
}

/** Empty if the file cannot be read. With callbacks, which cost each monitor less than `fs/promises`. */
export const readHeader = (path: string): Promise<string> =>
  new Promise(resolve =>
    open(path, constants.O_NONBLOCK, (error, file) => {
      if (error !== null) return resolve('');
      read(file, Buffer.alloc(HEADER_BYTES), (_, length, header) =>
        close(file, () => resolve(header.toString('utf8', 0, length))),
      );
    }),
  );
