/** Meta-attributes of a resource: those of its configuration, which all instances of a clone share, and a few of its own. */
export class InstanceMetaAttributes {
  readonly #common: ReadonlyMap<string, string>;
  /** Name, value, name, value. */
  readonly #own: string[] = [];

  constructor(common: ReadonlyMap<string, string>) {
    this.#common = common;
  }

  get(name: string): string | undefined {
    const position = this.#find(name);
    return position === -1 ? this.#common.get(name) : this.#own[position + 1];
  }

  has(name: string): boolean {
    return this.#find(name) !== -1 || this.#common.has(name);
  }

  set(name: string, value: string): void {
    const position = this.#find(name);
    if (position === -1) this.#own.push(name, value);
    else this.#own[position + 1] = value;
  }

  #find(name: string): number {
    for (let i = 0; i < this.#own.length; i += 2) if (this.#own[i] === name) return i;
    return -1;
  }

  *[Symbol.iterator](): Generator<readonly [name: string, value: string]> {
    for (let i = 0; i < this.#own.length; i += 2) {
      yield [this.#own[i] as string, this.#own[i + 1] as string];
    }
    for (const pair of this.#common) if (this.#find(pair[0]) === -1) yield pair;
  }
}
