/** `npm run reference`: writes the generated pages of the manual. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createReferencePages } from '../packaging/manual/reference-pages.ts';

for (const [path, text] of await createReferencePages())
  writeFileSync(join(import.meta.dirname, '..', path), text);
