import { stat } from 'node:fs/promises';

/** An agent can also read its metadata from other files. */
const MAX_AGE_MS = 60_000;
const MAX_AGENTS = 500;

interface Entry {
  readonly version: string;
  readonly readAt: number;
  xml?: string;
}

export class MetadataCache {
  readonly #entries = new Map<string, Entry>();

  /** Returns the metadata if the same `version` of the program has printed them, or else a function that stores new ones. */
  find(agent: string, version: string): string | ((xml: string) => void) {
    const readAt = performance.now();
    const cached = this.#entries.get(agent);
    if (cached?.xml !== undefined && cached.version === version && readAt - cached.readAt < MAX_AGE_MS)
      return cached.xml;
    if (this.#entries.size >= MAX_AGENTS) this.#entries.clear();
    const entry: Entry = { version, readAt };
    this.#entries.set(agent, entry);
    return xml => {
      entry.xml = xml;
    };
  }
}

export async function readFileVersion(path: string): Promise<string> {
  try {
    const { ino, size, ctimeMs } = await stat(path);
    return `${path} ${ino} ${size} ${ctimeMs}`;
  } catch {
    return '';
  }
}
