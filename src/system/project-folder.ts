import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { assert } from '../core/base/assert.ts';

let projectFolder: string | undefined;
let commandFolder: string | undefined;

/** The folder in which the project is installed: the nearest parent folder of this program that has `bin/launch`. */
export function findProjectFolder(): string {
  if (projectFolder !== undefined) return projectFolder;
  let folder = dirname(fileURLToPath(import.meta.url));
  while (!existsSync(join(folder, 'bin', 'launch'))) {
    assert(folder !== '/', 'no parent folder of the program has a file bin/launch');
    folder = dirname(folder);
  }
  projectFolder = folder;
  return folder;
}

/** The folder with all commands. npm packs no links, so its package has scripts in `dist/bin` instead of the links in `bin`. */
export function findCommandFolder(): string {
  const project = findProjectFolder();
  commandFolder ??= join(project, existsSync(join(project, 'bin', 'crm')) ? 'bin' : 'dist/bin');
  return commandFolder;
}
