import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const ROOT = join(import.meta.dirname, '../..');

export const readFile = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

const names = readdirSync(join(ROOT, 'docs'), { recursive: true }).filter(name => name.endsWith('.md'));

export const PAGES = new Map(
  ['README.md', 'ARCHITECTURE.md', 'CHANGELOG.md', ...names.map(name => `docs/${name}`)].map(path => [
    path,
    readFile(path),
  ]),
);

export interface Section {
  readonly anchor: string;
  /** From its heading to the next one of the same or a higher level. */
  readonly text: string;
}

export function listSections(page: string): readonly Section[] {
  // A comment in a block of commands is no heading.
  const headings = [...page.matchAll(/^```[\s\S]*?^```|^(#+) (.*)$/gm)].filter(([, marks]) => marks);
  return headings.map(({ 1: marks, 2: title, index }) => ({
    anchor: title
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
    text: page.slice(
      index,
      headings.find(next => next.index > index && next[1].length <= marks.length)?.index,
    ),
  }));
}

/** A file in `docs/`, or one section of a page, such as `operating/recipes.md#redis`. */
export function readPage(link: string): string {
  const [path, anchor] = link.split('#');
  const page = readFile(`docs/${path}`);
  if (anchor === undefined) return page;
  return listSections(page).find(section => section.anchor === anchor)?.text ?? assert.fail(`no ${link}`);
}
