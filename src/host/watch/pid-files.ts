/** The pid files that the parameters of a resource name. */
import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { Service } from '../../core/daemons/contract.ts';

const MAX_BYTES = 32;
const PID_WORD = /(?<![a-z])pid|pid(?:_?file)?$/i;

export const listPidFiles = ({ parameters }: Service): readonly string[] =>
  Object.entries(parameters).flatMap(([name, value]) => {
    if (!value.startsWith('/')) return [];
    if (name === 'pgdata') return join(value, 'postmaster.pid');
    return PID_WORD.test(name) || PID_WORD.test(basename(value)) ? value : [];
  });

/** Can block as long as the file system does. Returns nothing if the file does not begin with a process id. */
export async function readPidFile(path: string): Promise<number | undefined> {
  const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOCTTY).catch(
    () => undefined,
  );
  try {
    if (!(await file?.stat())?.isFile()) return undefined;
    const buffer = Buffer.alloc(MAX_BYTES);
    const { bytesRead = 0 } = (await file?.read(buffer)) ?? {};
    const pid = Number(/^\s*(\d+)(?:\s|$)/.exec(buffer.toString('latin1', 0, bytesRead))?.[1]);
    return pid > 1 ? pid : undefined;
  } catch {
    return undefined;
  } finally {
    await file?.close();
  }
}
