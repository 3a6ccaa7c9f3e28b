/** A fast hash of 64 bits over a series of texts. It is not cryptographic. */
export class Hash {
  #low = 0x811c9dc5;
  #high = 0x9dc5811c;

  add(text: string): void {
    let low = this.#low;
    let high = this.#high;
    for (let i = 0; i < text.length; i += 1) {
      const unit = text.charCodeAt(i);
      low = Math.imul(low ^ unit, 0x01000193);
      high = Math.imul(high ^ unit, 0x85ebca6b);
    }

    // Marks the end of the text: "ab", "c" must differ from "a", "bc".
    this.#low = low ^ (high >>> 15);
    this.#high = high ^ (low >>> 13);
  }

  /** The hash in hexadecimal. */
  digest(): string {
    const hexadecimal = (word: number) => (word >>> 0).toString(16).padStart(8, '0');
    return hexadecimal(this.#high) + hexadecimal(this.#low);
  }
}
