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
