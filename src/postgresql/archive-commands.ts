/** Runs the administrator's commands for the WAL archive, as the server would. */

import { once } from 'node:events';
import { basename } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { limitTime } from '../system/time-limit.ts';
import type { Instance } from './instance.ts';
import { readConfigured, spawnAsServer } from './programs.ts';

/** Empty if there is none. */
export function findRestoreCommand(instance: Instance): string {
  const configured = readConfigured(instance, 'restore_command');
  if (configured !== '') return configured;
  // pgBackRest sets restore_command only during a restore.
  const push = readConfigured(instance, 'archive_command');
  const isPlainPush = /^[\w/.-]*pgbackrest(?: +--[\w=/.-]+)* +archive-push +"?%p"?$/.test(push);
  return isPlainPush ? push.replace(/ archive-push /, ' archive-get %f ') : '';
}

interface Transfer {
  readonly command: string;
  /** It ends with the name that the file has in the archive. */
  readonly path: string;
  readonly timeoutMs: number;
}

/** Returns the reason of a failure. */
export async function runArchiveCommand(
  instance: Instance,
  { command, path, timeoutMs }: Transfer,
): Promise<string | undefined> {
  // A command can delete the files before `%r`, so that is the lowest name.
  const values = new Map([
    ['%p', path],
    ['%f', basename(path)],
    ['%r', '0'.repeat(24)],
    ['%%', '%'],
  ]);
  const script = command.replace(/%./g, code => values.get(code) ?? code);
  const seconds = Math.max(1, Math.ceil(timeoutMs / 1000));
  const child = spawnAsServer(instance, limitTime(seconds, ['/bin/sh', '-c', script]), {
    cwd: instance.data,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let output = '';
  child.stderr?.on('data', chunk => {
    output = `${output}${chunk}`.slice(0, 600);
  });
  const closed = new Promise(resolve => child.on('close', resolve));
  const [status] = await once(child, 'exit');
  // A daemon that the command has started can keep the pipe open.
  await Promise.race([closed, wait(100)]);
  child.stderr?.destroy();
  if (status === 0) return undefined;
  if (status === null) return `no result within ${seconds} s`;
  return output.trim().replace(/\s+/g, ' ') || `exit status ${status}`;
}
