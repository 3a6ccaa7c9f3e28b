/** Copies the files of a package into a folder with the layout of the host. */
import { chmodSync, copyFileSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { PackageFile, Release } from './file-list.ts';
import type { Processor } from './platforms.ts';

export interface PackageOptions extends Release {
  readonly processor: Processor;
  /** Name and mail address. */
  readonly maintainer: string;
  readonly outputFolder: string;
  /** Folder for temporary files. */
  readonly stagingFolder: string;
  /** `small` takes about a minute, `fast` a few seconds. */
  readonly compression: 'small' | 'fast';
}

export function stageFiles(files: readonly PackageFile[], root: string): void {
  for (const file of files) {
    const path = join(root, file.target);
    mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
    if ('link' in file) {
      symlinkSync(file.link, path);
      continue;
    }
    if ('source' in file) copyFileSync(file.source, path);
    else writeFileSync(path, file.content);
    chmodSync(path, file.mode ?? 0o644);
  }
}
