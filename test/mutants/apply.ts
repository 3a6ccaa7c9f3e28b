/** Loaded by `node --import`: applies the mutant in the variable `MUTANT` while its file is loaded. No file changes. */
import { registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';
import type { Mutant } from './mutants.ts';

const { file, start, end, replacement }: Mutant = JSON.parse(process.env.MUTANT ?? '');
const target = pathToFileURL(file).href;

registerHooks({
  load: (url, context, nextLoad) => {
    const loaded = nextLoad(url, context);
    if (url !== target) return loaded;
    const source = String(loaded.source);
    return { ...loaded, source: source.slice(0, start) + replacement + source.slice(end) };
  },
});
