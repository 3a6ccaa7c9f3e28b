/** The helpers that a test file imports, and the pages that it reads. Both are found in its source. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** It names pages that only the tests in its own folder use. */
const PAGE_READER = 'test/manual/pages.ts';

const COMMENT_LINE = /^\s*(?:\/\/|\/\*|\*).*$/gm;
/** A program that a test copies to its hosts counts as an import. */
const RELATIVE_IMPORT = /(?:(?<=\bfrom '|\bimport ?\(?')\.|(?<=\bimport\.meta\.dirname, '))[^']+\.ts(?=')/g;
/** As in `'operating/fencing.md#levels'`. A part can be a placeholder of a template. */
const PAGE_NAME = /(?:[\w./-]|\$\{[^}]*\})+\.md\b/g;

const codeByFile = new Map<string, string>();

function readCode(file: string): string {
  const code = codeByFile.get(file) ?? readFileSync(file, 'utf8').replace(COMMENT_LINE, '');
  codeByFile.set(file, code);
  return code;
}

/** Returns the file itself, and all files of `test/` that it imports, also through others. */
export function listTestSources(testFile: string): readonly string[] {
  const sources = new Set([testFile]);
  for (const source of sources) {
    const imported = (readCode(source).match(RELATIVE_IMPORT) ?? []).map(path => join(dirname(source), path));
    for (const file of imported) if (file.startsWith('test/') && existsSync(file)) sources.add(file);
  }
  return [...sources];
}

/** A name can lack its first folders. */
function namesPage(name: string, page: string): boolean {
  const literalParts = name.replace(/^[./]+/, '').split(/\$\{[^}]*\}/);
  const pattern = literalParts.map(part => part.replaceAll('.', '\\.')).join('.*');
  return new RegExp(`(?:^|/)${pattern}$`).test(page);
}

/** `page`: a path from the root of the project. */
export const readsPage = (testFile: string, page: string): boolean =>
  listTestSources(testFile)
    .filter(source => source !== PAGE_READER)
    .flatMap(source => readCode(source).match(PAGE_NAME) ?? [])
    .some(name => namesPage(name, page));
