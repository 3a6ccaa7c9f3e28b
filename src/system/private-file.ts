/** Files that can contain passwords: a CIB, a text of crm, a transition graph. */
import { closeSync, constants, fchmodSync, fstatSync, ftruncateSync, openSync, writeFileSync } from 'node:fs';

/**
 * Opens an empty file that only its owner can read, also if it has existed with other permissions. If these cannot be
 * changed, it throws and the file keeps its content. A device or a pipe is opened as it is.
 */
export function openPrivateFile(path: string): number {
  const file = openSync(path, constants.O_WRONLY | constants.O_CREAT, 0o600);
  try {
    const status = fstatSync(file);
    if (!status.isFile()) return file;
    if ((status.mode & 0o077) !== 0) restrictAccess(file, status.mode & 0o700);
    ftruncateSync(file);
    return file;
  } catch (error) {
    closeSync(file);
    throw error;
  }
}

function restrictAccess(file: number, mode: number): void {
  try {
    fchmodSync(file, mode);
  } catch (cause) {
    throw new Error('other users have access to the file, and its permissions cannot be changed', { cause });
  }
}

export function writePrivateFile(path: string, text: string): void {
  const file = openPrivateFile(path);
  try {
    writeFileSync(file, text);
  } finally {
    closeSync(file);
  }
}
