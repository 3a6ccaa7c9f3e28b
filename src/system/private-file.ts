/** Files that tools write. Private ones can contain passwords: a CIB, a text of crm, a transition graph. */
import {
  closeSync,
  constants,
  fchmodSync,
  fstatSync,
  ftruncateSync,
  lstatSync,
  openSync,
  type Stats,
  statSync,
  writeFileSync,
} from 'node:fs';

/** Whether root, or the account of this process, has created the link or file. */
export const hasTrustedOwner = ({ uid }: Stats): boolean => uid === 0 || uid === process.getuid?.();

/** Root follows the link of another account, as in /tmp or in the folder of the CIB, only to a file of that account. */
function openForWriting(path: string, mode: number): number {
  const { O_WRONLY, O_CREAT, O_NOFOLLOW } = constants;
  if (process.getuid?.() !== 0) return openSync(path, O_WRONLY | O_CREAT, mode);
  const link = lstatSync(path, { throwIfNoEntry: false });
  if (!link?.isSymbolicLink()) return openSync(path, O_WRONLY | O_CREAT | O_NOFOLLOW, mode);
  if (hasTrustedOwner(link)) return openSync(path, O_WRONLY | O_CREAT, mode);
  if (statSync(path, { throwIfNoEntry: false })?.uid === link.uid) {
    const file = openSync(path, O_WRONLY);
    if (fstatSync(file).uid === link.uid) return file;
    closeSync(file);
  }
  throw new Error(`${path} is a link of another account, to a file that this account does not own`);
}

/** Opens an empty file. An existing one keeps its permissions. */
export function openOutputFile(path: string, mode = 0o666): number {
  const file = openForWriting(path, mode);
  if (fstatSync(file).isFile()) ftruncateSync(file);
  return file;
}

/**
 * Opens an empty file that only its owner can read, also if it has existed with other permissions. If these cannot be
 * changed, it throws and the file keeps its content. A device or a pipe is opened as it is.
 */
export function openPrivateFile(path: string): number {
  const file = openForWriting(path, 0o600);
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

export const writePrivateFile = (path: string, text: string): void =>
  writeAndClose(openPrivateFile(path), text);

export const writeOutputFile = (path: string, content: string | Uint8Array, mode?: number): void =>
  writeAndClose(openOutputFile(path, mode), content);

function writeAndClose(file: number, content: string | Uint8Array): void {
  try {
    writeFileSync(file, content);
  } finally {
    closeSync(file);
  }
}
