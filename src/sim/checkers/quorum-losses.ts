/** When each node was without quorum, in virtual time. */
export class QuorumLosses {
  readonly #losses: { readonly node: string; readonly begin: number; end: number }[] = [];

  report(node: string, quorate: boolean, now: number): void {
    const open = this.#losses.find(loss => loss.node === node && loss.end === Number.POSITIVE_INFINITY);
    if (open === undefined && !quorate)
      this.#losses.push({ node, begin: now, end: Number.POSITIVE_INFINITY });
    if (open !== undefined && quorate) open.end = now;
  }

  hasLossBetween(node: string, from: number, to: number): boolean {
    return this.#losses.some(loss => loss.node === node && loss.end > from && loss.begin <= to);
  }
}
