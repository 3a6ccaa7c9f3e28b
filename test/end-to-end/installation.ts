/**
 * An installation of the project in a temporary folder, to test upgrades. One of its two versions runs from
 * the source and one from bundles, so that a test can see which version a process runs.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const PROJECT = new URL('../../', import.meta.url).pathname;
const INSTALLED_FILES = ['bin', 'src', 'agents', 'schema', 'scripts', 'docs', 'package.json'];

export class Installation {
  readonly folder: string;
  #usesBundles: boolean;

  /** Starts with the bundles of a release, if its folder is given. Else it starts with the source, and builds the bundles. */
  constructor(release?: string) {
    this.folder = mkdtempSync(join(tmpdir(), 'installation-'));
    for (const part of INSTALLED_FILES) {
      cpSync(join(PROJECT, part), join(this.folder, part), {
        recursive: true,
        verbatimSymlinks: true,
        preserveTimestamps: true,
      });
    }
    symlinkSync(join(PROJECT, 'node_modules'), join(this.folder, 'node_modules'));
    this.#usesBundles = true;
    if (release === undefined) {
      execFileSync('sh', [join(this.folder, 'scripts/build')]);
      this.switchVersion();
    } else
      cpSync(join(release, 'dist'), join(this.folder, 'dist'), { recursive: true, verbatimSymlinks: true });
  }

  get programFolder(): string {
    return join(this.folder, 'bin');
  }

  /** The program file of a daemon that is started now. */
  programOf(daemon: 'pacemakerd' | 'pacemaker-execd'): string {
    return join(this.folder, this.#usesBundles ? `dist/${daemon}.cjs` : `src/programs/${daemon}.ts`);
  }

  /** Installs the other version. Running processes are not affected. */
  switchVersion(): void {
    const [from, to] = this.#usesBundles ? ['dist', 'dist.other'] : ['dist.other', 'dist'];
    renameSync(join(this.folder, from), join(this.folder, to));
    this.#usesBundles = !this.#usesBundles;
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
