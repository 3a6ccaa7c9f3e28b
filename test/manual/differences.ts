import { readPage } from './pages.ts';

/** The text of both lists of the differences from Pacemaker. */
export const readDifferences = (): string =>
  ['reference/differences.md', 'internals/differences.md'].map(readPage).join('\n');
