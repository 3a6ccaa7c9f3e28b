/**
 * Replaces a file, so that readers, also after a power failure, find all of the old content or all of the new one. It never
 * follows a link at either name, so root can use it in a folder that others can write. The folder must exist.
 */
import fs, { closeSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs';

/** A resource id can end with `.new`, but has no `+`. */
export const TEMPORARY_SUFFIX = '+new';

interface ReplaceOptions {
  /** Less the umask. Default: only for the owner. */
  readonly mode?: number;
  /** Without it, the content need not outlast a power failure. Default: true. */
  readonly flush?: boolean;
}

const DEFAULTS = { flag: 'wx', mode: 0o600, flush: true } as const;

export async function replaceFile(
  path: string,
  content: string | Uint8Array,
  options?: ReplaceOptions,
): Promise<void> {
  const temporary = `${path}${TEMPORARY_SUFFIX}`;
  await fs.promises.rm(temporary, { force: true });
  try {
    await fs.promises.writeFile(temporary, content, { ...DEFAULTS, ...options });
    await fs.promises.rename(temporary, path);
  } catch (error) {
    await fs.promises.rm(temporary, { force: true });
    throw error;
  }
}

/** Pieces save the copy that joining them would need. */
type Content = string | Uint8Array | Uint8Array[];

function createFileSync(path: string, content: Content, options?: ReplaceOptions): void {
  const settings = { ...DEFAULTS, ...options };
  if (!Array.isArray(content)) {
    writeFileSync(path, content, settings);
    return;
  }
  const file = openSync(path, settings.flag, settings.mode);
  try {
    for (const piece of content) writeFileSync(file, piece);
    if (settings.flush) fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/** Replaces a file for a tool, or under `/run` for a daemon. Two tools can replace one file at the same time. */
export function replaceFileSync(path: string, content: Content, options?: ReplaceOptions): void {
  const temporary = `${path}+${Math.random().toString(36).slice(2, 8)}${TEMPORARY_SUFFIX}`;
  try {
    createFileSync(temporary, content, options);
    renameSync(temporary, path);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
}
