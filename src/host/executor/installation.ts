/** Finds out whether a running executor is the installed program. */
import { realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { BUILD } from '../../core/model/version.ts';
import { readProcessFile } from '../../system/process-table.ts';
import { findProjectFolder } from '../../system/project-folder.ts';

/** A text that changes with each installation, also if a package has only a new Node.js, or fixed times of its files. */
export function identifyInstalledExecutor(): string {
  const bundle = statSync(join(findProjectFolder(), 'dist/pacemaker-execd.cjs'), { throwIfNoEntry: false });
  return bundle === undefined ? BUILD : `${BUILD} ${bundle.ctimeMs}`;
}

/** The program on the command line that `bin/launch` of any release creates. */
const PROGRAM = /^(\/.*)\/(?:dist|src\/programs|src\/host\/main)\/pacemaker-execd\.(?:cjs|ts)$/;

/** If so, the init system starts the executor of this release in the place of the process. */
export function isStartedFromThisInstallation(pid: number): boolean {
  const words = readProcessFile(pid, 'cmdline')?.split('\0') ?? [];
  const [folder] = words.flatMap(word => PROGRAM.exec(word)?.[1] ?? []);
  try {
    return folder !== undefined && realpathSync.native(folder) === realpathSync.native(findProjectFolder());
  } catch {
    return false;
  }
}
