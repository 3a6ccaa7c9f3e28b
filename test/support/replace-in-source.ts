/** Changes source files for this process, before they are loaded. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';

/** The changed sources, by URL. */
const sources = new Map<string, string>();

/** Reads the file at once, so that a file that was renamed fails like a text that was changed. */
export function replaceInSource(path: string, from: string, to: string): void {
  const url = pathToFileURL(path);
  const parts = (sources.get(url.href) ?? readFileSync(url, 'utf8')).split(from);
  assert.equal(parts.length, 2, `${path} must contain this text once: ${from}`);
  sources.set(url.href, parts.join(to));
}

registerHooks({
  load: (url, context, nextLoad) => {
    const loaded = nextLoad(url, context);
    return sources.has(url) ? { ...loaded, source: sources.get(url) } : loaded;
  },
});
