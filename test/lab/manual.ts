import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The lines of all `sh` blocks of a page in `docs/`. */
export function readCommands(page: string): readonly string[] {
  const text = readFileSync(join(import.meta.dirname, '..', '..', 'docs', page), 'utf8');
  return [...text.matchAll(/^```sh\n(.*?)^```/gms)].flatMap(([, block = '']) => block.trim().split('\n'));
}
