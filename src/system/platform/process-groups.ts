/**
 * Records the process groups of a node on a system without `/proc`. There, `ps` cannot find them: macOS hides the environment
 * of its own programs, such as the shell.
 *
 * An id alone would be dangerous: after a reboot, it is that of the user's editor. So the record is a named pipe, `groups/ID-PROGRAM`,
 * whose reading end the processes of the group inherit. It counts only while the kernel reports a reader. A service that leaves
 * its group, or closes that descriptor, is not killed with its node.
 */
import type { ChildProcess } from 'node:child_process';
import {
  closeSync,
  constants,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
} from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { NODE_PROCESS_VARIABLE } from '../../core/model/node-paths.ts';
import type { SessionOptions } from './contract.ts';

/** Shell scripts use the descriptors up to 9. Node.js keeps those up to 15 from its children, which have their own records. */
const DESCRIPTOR = 15;

interface ProcessGroup {
  readonly id: number;
  /** The file name of its first program. */
  readonly program: string;
}

const groupFolderOf = (nodeFolder: string): string => resolve(nodeFolder, 'groups');

export function startRecordedGroup(
  path: string,
  words: readonly string[],
  options: SessionOptions,
): ChildProcess {
  const { execFileSync, spawn } = process.getBuiltinModule('node:child_process');
  const nodeFolder = options.env?.[NODE_PROCESS_VARIABLE];
  if (nodeFolder === undefined || !existsSync(nodeFolder))
    return spawn(path, words, { ...options, detached: true });
  const folder = groupFolderOf(nodeFolder);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  // Each monitor leaves a record, which this deletes.
  listGroups(nodeFolder);
  const draft = join(folder, `draft-${process.pid}`);
  rmSync(draft, { force: true });
  execFileSync('mkfifo', [draft]);
  const reader = openSync(draft, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const others = Array.from({ length: DESCRIPTOR }, (_, i) => options.stdio[i] ?? 'ignore');
    const child = spawn(path, words, { ...options, detached: true, stdio: [...others, reader] });
    if (child.pid !== undefined) renameSync(draft, join(folder, `${child.pid}-${basename(path)}`));
    return child;
  } finally {
    closeSync(reader);
  }
}

/** The groups that have a process. Deletes the records of the others. */
export function listGroups(nodeFolder: string): readonly ProcessGroup[] {
  const folder = groupFolderOf(nodeFolder);
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true }).flatMap(entry => {
    const [, digits, program = ''] = /^(\d+)-(.+)/.exec(entry.name) ?? [];
    const id = Number(digits);
    // A signal to the "group" 1 would reach all processes of the account.
    if (!entry.isFIFO() || !(id > 1)) return [];
    if (hasReader(join(folder, entry.name))) return { id, program };
    rmSync(join(folder, entry.name), { force: true });
    return [];
  });
}

/** Finds the process id of a daemon whose id cannot be read from its socket. */
export const findRecordedDaemon = (
  nodeFolder: string,
  daemon: 'pacemakerd' | 'pacemaker-execd' | 'pacemaker-web',
): number | undefined => listGroups(nodeFolder).find(({ program }) => program === daemon)?.id;

function hasReader(pipe: string): boolean {
  try {
    closeSync(openSync(pipe, constants.O_WRONLY | constants.O_NONBLOCK));
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENXIO' || code === 'ENOENT') return false;
    throw error;
  }
}
