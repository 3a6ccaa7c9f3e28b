/**
 * An immutable array with a fixed length, whose entries may be absent. It is a tree without empty branches, so a change copies
 * only one short path, and a search skips the gaps.
 */
import { assert } from './assert.ts';

const BITS = 4;
const WIDTH = 2 ** BITS;

/** The entries on the lowest level, and further branches above it. */
type Branch = readonly unknown[] | undefined;

const EMPTY_BRANCH: readonly unknown[] = Array.from({ length: WIDTH });
const isPresent = (item: unknown): boolean => item !== undefined;

export class SparseArray<Value> {
  /** Each branch of the root has `2 ** shift` entries. */
  readonly shift: number;
  readonly root: Branch;

  private constructor(shift: number, root: Branch) {
    this.shift = shift;
    this.root = root;
  }

  static ofLength<Value>(length: number): SparseArray<Value> {
    let shift = 0;
    while (WIDTH << shift < length) shift += BITS;
    return new SparseArray(shift, undefined);
  }

  get(index: number): Value | undefined {
    let item: unknown = this.root;
    for (let shift = this.shift; shift >= 0; shift -= BITS)
      item = (item as Branch)?.[(index >> shift) % WIDTH];
    return item as Value | undefined;
  }

  /** `undefined` deletes the entry. */
  with(index: number, value: Value | undefined): SparseArray<Value> {
    assert(index >= 0 && index < WIDTH << this.shift, 'an index is inside its array');
    if (this.get(index) === value) return this;
    return new SparseArray(this.shift, replaceEntry(this.root, this.shift, index, value));
  }

  /** The first index from `start` on that has an entry. */
  findNext(start: number): number | undefined {
    return findEntry(this.root, this.shift, start);
  }

  listValues(): readonly Value[] {
    return (this.root ?? []).flat(this.shift / BITS).filter(isPresent) as Value[];
  }
}

function replaceEntry(branch: Branch, shift: number, index: number, value: unknown): Branch {
  const copy = (branch ?? EMPTY_BRANCH).slice();
  const slot = (index >> shift) % WIDTH;
  copy[slot] = shift === 0 ? value : replaceEntry(copy[slot] as Branch, shift - BITS, index, value);
  return copy[slot] !== undefined || copy.some(isPresent) ? copy : undefined;
}

/** `start` and the result count from the first index of the branch. */
function findEntry(branch: Branch, shift: number, start: number): number | undefined {
  if (branch === undefined) return undefined;
  for (let slot = start >> shift; slot < WIDTH; slot += 1) {
    if (branch[slot] === undefined) continue;
    if (shift === 0) return slot;
    const offset = slot << shift;
    const index = findEntry(branch[slot] as Branch, shift - BITS, Math.max(0, start - offset));
    if (index !== undefined) return offset + index;
  }
  return undefined;
}
