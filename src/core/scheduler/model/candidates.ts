import { EnumerationOrders } from './hash-order.ts';
import type { Candidate, Node } from './node.ts';

/** Candidates in a fixed order, at most one for each node, with an index by the position of the node. */
interface Layout {
  readonly candidates: readonly Readonly<Candidate>[];
  readonly shape: Shape;
}

/** The nodes of a layout, which copies of a table share even if their scores differ. */
interface Shape {
  readonly indexByNode: readonly (number | undefined)[];
  orders: EnumerationOrders | undefined;
}

function createLayout(candidates: Iterable<Readonly<Candidate>>): Layout {
  const ordered: Readonly<Candidate>[] = [];
  const indexByNode: (number | undefined)[] = [];
  for (const candidate of candidates) {
    const index = indexByNode[candidate.node.position] ?? ordered.length;
    indexByNode[candidate.node.position] = index;
    ordered[index] = candidate;
  }
  return { candidates: ordered, shape: { indexByNode, orders: undefined } };
}

/**
 * The allowed nodes of a resource with their scores, in a fixed order. Most resources have the same scores on most
 * nodes, so tables share their candidates; a table copies a candidate when it returns it for writing.
 */
export class CandidateTable {
  #layout: Layout;
  /** Copies of this table, by index in the layout. They replace the shared candidates. */
  #own: (Candidate | undefined)[] | undefined = undefined;
  #changeCallback: (() => void) | undefined = undefined;
  /**
   * How often Pacemaker would have copied this table and its originals. It imitates the order of a hash table, which can change with
   * each copy, and which decides between nodes with equal scores: see `hash-order.ts`. With a wrong count, a cluster that is adopted
   * from Pacemaker could place such a resource elsewhere. Only `enumerate` depends on it.
   */
  copyCount: number;

  private constructor(layout: Layout, copyCount = 0) {
    this.#layout = layout;
    this.copyCount = copyCount;
  }

  /** A table that owns the candidates. */
  static of(candidates: Iterable<Candidate>): CandidateTable {
    const table = CandidateTable.fromShared(candidates);
    table.#own = table.#layout.candidates.slice();
    return table;
  }

  /** A table that copies the candidates before it changes them. */
  static fromShared(candidates: Iterable<Readonly<Candidate>>): CandidateTable {
    return new CandidateTable(createLayout(candidates));
  }

  get size(): number {
    return this.#layout.candidates.length;
  }

  /** Whether no candidate was returned for writing since the table was copied from another. */
  get isUnmodified(): boolean {
    return this.#own === undefined;
  }

  /** Calls back once, before the next change of the table. */
  onChange(callback: () => void): void {
    this.#changeCallback = callback;
  }

  notifyChange(): void {
    const callback = this.#changeCallback;
    this.#changeCallback = undefined;
    callback?.();
  }

  /** Returns a mutable candidate (copy on write). Do not keep it across `copy()`. To read, use `peek`. */
  get(node: Node): Candidate | undefined {
    const index = this.#layout.shape.indexByNode[node.position];
    return index === undefined ? undefined : this.getAt(index);
  }

  peek(node: Node): Readonly<Candidate> | undefined {
    const index = this.#layout.shape.indexByNode[node.position];
    return index === undefined ? undefined : this.peekAt(index);
  }

  /** Like `get`, by index. */
  getAt(index: number): Candidate {
    this.notifyChange();
    this.#own ??= [];
    const existing = this.#own[index];
    if (existing !== undefined) return existing;
    const copy = { ...(this.#layout.candidates[index] as Readonly<Candidate>) };
    this.#own[index] = copy;
    return copy;
  }

  /** Like `peek`, by index. */
  peekAt(index: number): Readonly<Candidate> {
    return this.#own?.[index] ?? (this.#layout.candidates[index] as Readonly<Candidate>);
  }

  has(node: Node): boolean {
    return this.#layout.shape.indexByNode[node.position] !== undefined;
  }

  add(candidate: Candidate): void {
    this.notifyChange();
    const index = this.#layout.shape.indexByNode[candidate.node.position] ?? this.#layout.candidates.length;
    if (index === this.#layout.candidates.length)
      this.#layout = createLayout([...this.#layout.candidates, candidate]);
    this.#own ??= [];
    this.#own[index] = candidate;
  }

  delete(node: Node): void {
    const remaining = this.values().filter(candidate => candidate.node !== node);
    this.#layout = createLayout(remaining);
    this.#own = remaining;
  }

  /** All candidates, mutable. */
  values(): Candidate[] {
    return this.#layout.candidates.map((_, index) => this.getAt(index));
  }

  /** Visits all candidates; the visitor may call `get`. */
  each(visit: (candidate: Readonly<Candidate>) => void): void {
    const { length } = this.#layout.candidates;
    for (let index = 0; index < length; index += 1) visit(this.peekAt(index));
  }

  some(predicate: (candidate: Readonly<Candidate>) => boolean): boolean {
    const { length } = this.#layout.candidates;
    for (let index = 0; index < length; index += 1) if (predicate(this.peekAt(index))) return true;
    return false;
  }

  /** All candidates, read-only, in the order in which Pacemaker enumerates them (see `hash-order.ts`). */
  enumerate(): Readonly<Candidate>[] {
    const { shape, candidates } = this.#layout;
    shape.orders ??= new EnumerationOrders(candidates.map(({ node }) => node.id));
    return shape.orders.afterCopies(this.copyCount).map(index => this.peekAt(index));
  }

  /** The first candidate in that order, mutable. */
  minimum(compare: (left: Readonly<Candidate>, right: Readonly<Candidate>) => number): Candidate | undefined {
    const { length } = this.#layout.candidates;
    let minimum = 0;
    for (let index = 1; index < length; index += 1) {
      if (compare(this.peekAt(index), this.peekAt(minimum)) < 0) minimum = index;
    }
    return length === 0 ? undefined : this.getAt(minimum);
  }

  /** Sets the number of assigned instances to 0 on all nodes. */
  resetCounts(): void {
    const { length } = this.#layout.candidates;
    for (let index = 0; index < length; index += 1) {
      if (this.peekAt(index).count !== 0) this.getAt(index).count = 0;
    }
  }

  /** Returns a copy. Both tables share the current candidates from now on. */
  copy(): CandidateTable {
    return new CandidateTable(this.#shareLayout(), this.copyCount + 1);
  }

  /** Like `copy`, where Pacemaker does not copy the table. */
  share(): CandidateTable {
    return new CandidateTable(this.#shareLayout(), this.copyCount);
  }

  #shareLayout(): Layout {
    const own = this.#own;
    if (own !== undefined) {
      const { candidates, shape } = this.#layout;
      this.#layout = { candidates: candidates.map((candidate, index) => own[index] ?? candidate), shape };
      this.#own = undefined;
    }
    return this.#layout;
  }
}
