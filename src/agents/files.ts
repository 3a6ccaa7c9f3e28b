import {
  closeSync,
  fsyncSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statfsSync,
  statSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { replaceFileSync } from '../system/replace-file.ts';

export const MEGABYTE = 2 ** 20;
/** A repair leaves this much of a disk free. */
export const RESERVE_BYTES = 64 * MEGABYTE;

export const isOtherDisk = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === 'EXDEV';

/** Another error must not look like a missing mark, or like missing data. */
function unlessMissing<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}

export const readText = (path: string, encoding: BufferEncoding = 'utf8'): string | undefined =>
  unlessMissing(() => readFileSync(path, encoding));

export const listFolder = (path: string): readonly string[] =>
  unlessMissing(() => readdirSync(path).sort()) ?? [];

export function flush(path: string): void {
  const descriptor = openSync(path, 'r');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

export function writeDurably(path: string, content: string | Uint8Array, mode = 0o600): void {
  replaceFileSync(path, content, { mode });
  flush(dirname(path));
}

/** Puts lines before a file of the administrator. Its encoding, its mode and a link to it stay. */
export function prependDurably(path: string, lines: string): void {
  const content = Buffer.concat([Buffer.from(lines), readFileSync(path)]);
  writeDurably(realpathSync(path), content, statSync(path).mode & 0o777);
}

export function moveDurably(from: string, to: string): void {
  renameSync(from, to);
  flush(dirname(to));
  flush(dirname(from));
}

export function deleteDurably(path: string): void {
  rmSync(path, { force: true, recursive: true });
  flush(dirname(path));
}

export function measureDisk(path: string): { readonly free: number; readonly size: number } {
  const { bavail, blocks, bsize } = statfsSync(path);
  return { free: bavail * bsize, size: blocks * bsize };
}

export function measureFolder(path: string): number {
  const entry = lstatSync(path);
  return entry.isDirectory()
    ? listFolder(path).reduce((sum, name) => sum + measureFolder(join(path, name)), 0)
    : entry.size;
}
