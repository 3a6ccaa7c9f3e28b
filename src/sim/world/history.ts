import { Hash } from '../base/hash.ts';

/**
 * The log of a simulation, as a digest of all lines. Two runs with the same seed must have the same digest. If not, the
 * code depends on something else than the seed.
 */
export class History {
  readonly #print: ((line: string) => void) | undefined;
  readonly #hash = new Hash();
  #lines = 0;

  constructor(print?: (line: string) => void) {
    this.#print = print;
  }

  get lines(): number {
    return this.#lines;
  }

  add(line: string): void {
    this.#lines += 1;
    this.#hash.add(line);
    this.#print?.(line);
  }

  /** The hash of all lines so far. */
  digest(): string {
    return this.#hash.digest();
  }
}
