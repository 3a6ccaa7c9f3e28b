import { close, constants, open, read } from 'node:fs';
import { access } from 'node:fs/promises';

/** The kernel reads no more of the first line. */
const HEADER_BYTES = 256;
/** With Windows line ends, the CR is a part of the name. */
const ENV_HEADER = /^#![ \t]*(?:\/usr)?\/bin\/env[ \t]+(\w[\w.+-]*\r?)[ \t\n]/;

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

/** Whether the first line is `#!/usr/bin/env NAME`, and no folder of `searchPath` has that program. Then no line of the script runs. */
export async function lacksEnvInterpreter(path: string, searchPath: string): Promise<boolean> {
  const [, name] = ENV_HEADER.exec(await readHeader(path)) ?? [];
  if (name === undefined) return false;
  const searches = searchPath.split(':').map(folder => access(`${folder}/${name}`, constants.X_OK));
  return (await Promise.allSettled(searches)).every(({ status }) => status === 'rejected');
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
