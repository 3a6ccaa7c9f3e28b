import { Random } from '../../../../src/core/base/random.ts';
import { element, type XmlElement } from '../../../../src/core/xml/element.ts';

/** Random values and unique element ids for a generated CIB. */
export class RandomSource extends Random {
  readonly #counts = new Map<string, number>();

  id(prefix: string): string {
    const count = (this.#counts.get(prefix) ?? 0) + 1;
    this.#counts.set(prefix, count);
    return `${prefix}${count}`;
  }

  /** The value with this probability, else `undefined`. */
  maybe<T>(probability: number, value: () => T): T | undefined {
    return this.chance(probability) ? value() : undefined;
  }

  /** A list of `low` to `high` values. */
  list<T>(low: number, high: number, value: () => T): readonly T[] {
    return Array.from({ length: this.within(low, high) }, value);
  }

  /** A non-empty subset, sometimes in another order. */
  subset<T>(from: readonly T[]): readonly T[] {
    const chosen = from.filter(() => this.chance(0.5));
    const subset = chosen.length > 0 ? chosen : from.slice(0, 1);
    return this.chance(0.3) ? this.shuffle(subset) : subset;
  }

  score(): string {
    return this.pick(['0', '1', '5', '10', '50', '100', '-1', '-10', '-50', '-100', 'INFINITY', '-INFINITY']);
  }

  boolean(): string {
    return this.pick(['true', 'false']);
  }

  /** An element with an `nvpair` for each value that is defined; no element if there is none. */
  attributeSet(
    tag: string,
    values: Readonly<Record<string, string | undefined>>,
    rule?: XmlElement,
  ): readonly XmlElement[] {
    const pairs = Object.entries(values).flatMap(([name, value]) =>
      value === undefined ? [] : [element('nvpair', { id: this.id('nv'), name, value })],
    );
    if (pairs.length === 0) return [];
    return [element(tag, { id: this.id('set') }, rule === undefined ? pairs : [rule, ...pairs])];
  }
}
