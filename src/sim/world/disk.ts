import type { Random } from '../../core/base/random.ts';
import type { Lineage } from '../../core/cib/lineage.ts';
import type { XmlElement } from '../../core/xml/element.ts';

export interface StoredCib {
  readonly cib: XmlElement;
  readonly lineage?: Lineage;
}

interface PendingWrite {
  readonly stored: StoredCib;
  readonly effect: number;
}

/** Full, read-only, defective. */
export const DISK_ERRORS = ['ENOSPC', 'EROFS', 'EIO'] as const;
type DiskError = (typeof DISK_ERRORS)[number];

export interface DiskContents extends Partial<StoredCib> {
  readonly problems: readonly string[];
}

/**
 * Simulated CIB files of a node. Finished writes are durable. After a crash, an unfinished write may be complete,
 * missing, or torn; a torn file is reported, and the last durable CIB is used.
 */
export class Disk {
  #durable: StoredCib | undefined;
  #pendingWrites: PendingWrite[] = [];
  #isTorn = false;
  #error: DiskError | undefined;
  #isBroken = false;
  #hangsUntil = 0;

  constructor(initialCib: XmlElement | undefined) {
    this.#durable = initialCib === undefined ? undefined : { cib: initialCib };
  }

  get durable(): XmlElement | undefined {
    return this.#durable?.cib;
  }

  get stored(): StoredCib | undefined {
    return this.#durable;
  }

  /** From now on, all writes fail. */
  fail(error: DiskError): void {
    this.#error = error;
  }

  /** Writes end only after this virtual time. */
  hang(until: number): void {
    this.#hangsUntil = until;
  }

  /** From now on, all writes fail, also after `repair`. */
  failForEver(error: DiskError): void {
    this.#error = error;
    this.#isBroken = true;
  }

  repair(): void {
    if (!this.#isBroken) this.#error = undefined;
    this.#hangsUntil = 0;
  }

  /** Virtual time at which a write ends that takes until `time` on a working disk. */
  endOfWrite(time: number): number {
    return Math.max(time, this.#hangsUntil);
  }

  startWrite(effect: number, stored: StoredCib): void {
    this.#pendingWrites.push({ effect, stored: stored });
  }

  /** Makes a write durable, unless the disk fails. After EIO, the data may be on the disk nevertheless. */
  finishWrite(effect: number): 'durable' | 'interrupted' | DiskError {
    const index = this.#pendingWrites.findIndex(pending => pending.effect === effect);
    const pending = this.#pendingWrites[index];
    if (pending === undefined) return 'interrupted';
    this.#pendingWrites.splice(index, 1);
    if (this.#error === undefined || (this.#error === 'EIO' && effect % 2 === 0))
      this.#durable = pending.stored;
    return this.#error ?? 'durable';
  }

  /** A crash of the process or the node: a random number of the pending writes becomes durable. */
  interrupt(random: Random): void {
    const isIdle = this.#pendingWrites.length === 0 || this.#error !== undefined;
    const completed = isIdle ? 0 : random.below(this.#pendingWrites.length + 1);
    const last = this.#pendingWrites[completed - 1];
    if (last !== undefined) this.#durable = last.stored;
    this.#isTorn = completed < this.#pendingWrites.length && random.chance(0.5);
    this.#pendingWrites = [];
  }

  /** Without contents, the disk is empty afterwards. */
  replace(contents: StoredCib | undefined): void {
    this.#durable = contents;
    this.#pendingWrites = [];
    this.#isTorn = false;
  }

  read(): DiskContents {
    const problems = this.#isTorn ? ['cib.xml is damaged, using the newest valid backup'] : [];
    this.#isTorn = false;
    return this.#durable === undefined
      ? { problems: [...problems, 'no usable CIB'] }
      : { ...this.#durable, problems };
  }
}
