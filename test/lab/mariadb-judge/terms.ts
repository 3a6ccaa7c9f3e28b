/**
 * Finds two servers that were writable at the same time. A *term* is the time of one server as the primary, and has a `server_id` of its own.
 *
 * An answer can arrive late, so it only proves that its server was writable at some moment between the request and the answer. Two terms
 * overlap for certain if each has a successful request that began after an answer of the other.
 */
export interface Proof {
  readonly term: string;
  readonly begin: number;
  readonly end: number;
}

export class Terms {
  readonly #terms = new Map<string, { readonly firstEnd: number; readonly lastBegin: number }>();

  add({ term, begin, end }: Proof): void {
    const { firstEnd = end, lastBegin = begin } = this.#terms.get(term) ?? {};
    this.#terms.set(term, { firstEnd: Math.min(firstEnd, end), lastBegin: Math.max(lastBegin, begin) });
  }

  listOverlaps(): readonly string[] {
    const terms = [...this.#terms];
    return terms.flatMap(([name, term], i) =>
      terms
        .slice(i + 1)
        .filter(([, other]) => term.lastBegin > other.firstEnd && other.lastBegin > term.firstEnd)
        .map(([otherName]) => `${name} and ${otherName}`),
    );
  }
}
