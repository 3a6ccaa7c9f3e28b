/**
 * An installation of the project in a temporary folder, with two versions, to test upgrades. The second one is the bundles of
 * the project.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, globSync, mkdtempSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const PROJECT = fileURLToPath(new URL('../../', import.meta.url));
/** The manual of the build links to some of these pages. */
const ROOT_PAGES = globSync('*.md', { cwd: PROJECT });
const INSTALLED_FILES = ['bin', 'src', 'agents', 'schema', 'scripts', 'docs', 'package.json', ...ROOT_PAGES];

/** Copies the project without its bundles, as a fresh clone has it. */
export function copySource(folder: string): void {
  for (const part of INSTALLED_FILES) {
    cpSync(join(PROJECT, part), join(folder, part), {
      recursive: true,
      verbatimSymlinks: true,
      preserveTimestamps: true,
    });
  }
  symlinkSync(join(PROJECT, 'node_modules'), join(folder, 'node_modules'));
}

export class Installation {
  readonly folder: string;

  /** Starts with the bundles of a release, if its folder is given, and else with the source. */
  constructor(release?: string) {
    this.folder = mkdtempSync(join(tmpdir(), 'installation-'));
    copySource(this.folder);
    execFileSync('sh', [join(this.folder, 'scripts/build')]);
    this.switchVersion();
    if (release !== undefined)
      cpSync(join(release, 'dist'), join(this.folder, 'dist'), { recursive: true, verbatimSymlinks: true });
  }

  get programFolder(): string {
    return join(this.folder, 'bin');
  }

  /** The program file of a daemon that is started now. */
  programOf(daemon: 'pacemakerd' | 'pacemaker-execd'): string {
    const hasBundles = existsSync(join(this.folder, 'dist'));
    return join(this.folder, hasBundles ? `dist/${daemon}.cjs` : `src/programs/${daemon}.ts`);
  }

  /** Installs the other version. Running processes are not affected. */
  switchVersion(): void {
    const move = (from: string, to: string): void => {
      if (existsSync(join(this.folder, from))) renameSync(join(this.folder, from), join(this.folder, to));
    };
    move('dist', 'dist.moving');
    move('dist.other', 'dist');
    move('dist.moving', 'dist.other');
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
