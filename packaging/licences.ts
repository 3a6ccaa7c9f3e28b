/** The licences of the project and of the other programs that a package contains. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { NODE_PACKAGE } from './bundled-software.ts';

const ROOT = join(import.meta.dirname, '..');
const LICENCE_FILE = /^(?:licen[cs]e|copying|notice)/i;

export const COPYRIGHT = `pacemaker-ts
Copyright (C) 2026 the pacemaker-ts contributors

This program is free software under the GNU General Public License, version 2
or, at your option, any later version. It comes without any warranty. The text
is in the file LICENSE in this folder, and on Debian in
/usr/share/common-licenses/GPL-2.

The package also contains Node.js, libraries from npm and the font Inter. Their
copyright notices and licences are in the file third-party-licenses in this
folder.

The helper programs in C are linked statically with the GNU C Library,
Copyright Free Software Foundation, Inc., under the GNU Lesser General Public
License, version 2.1 or later: see /usr/share/common-licenses/LGPL-2.1.
`;

/** `folders`: those of npm packages, relative to the project. Node.js is added. */
export function formatOtherLicences(folders: readonly string[]): string {
  return [NODE_PACKAGE, ...folders].map(formatLicence).join('\n');
}

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly license?: string;
  readonly author?: string | { readonly name: string };
}

/** Some packages only name the MIT licence, which requires its text in each copy. */
function formatLicence(folder: string): string {
  const read = (name: string): string => readFileSync(join(ROOT, folder, name), 'utf8');
  const {
    name,
    version,
    license,
    author = `the authors of ${name}`,
  } = JSON.parse(read('package.json')) as Manifest;
  const texts = readdirSync(join(ROOT, folder))
    .filter(file => LICENCE_FILE.test(file))
    .map(file => `${read(file).replaceAll('\r\n', '\n').trim()}\n`);
  if (texts.length === 0) {
    if (license !== 'MIT') throw new Error(`${folder} has no licence text`);
    const terms = readFileSync(join(import.meta.dirname, 'mit-licence.txt'), 'utf8');
    texts.push(`Copyright (c) ${typeof author === 'string' ? author : author.name}\n\n${terms}`);
  }
  return [`==== ${name} ${version} (${license ?? 'see the text'}) ====\n`, ...texts].join('\n');
}
