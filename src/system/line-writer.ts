/** Writes the lines of a log in the background. While the output is stalled or full, lines are dropped and counted. */
import { BlockingQueue } from './blocking-queue.ts';

const MAX_WAITING_BYTES = 4 * 1024 * 1024;

export interface LineOutput {
  /** The name of the output in the health, if it stalls. */
  readonly subject: string;
  /** Calls `takeLines` once, as late as it can. If it rejects, these lines count as dropped. */
  readonly write: (takeLines: () => readonly string[]) => Promise<void>;
  /** Turns a warning into a line. */
  readonly formatWarning: (text: string) => string;
}

export class LineWriter {
  readonly #output: LineOutput;
  readonly #queue: BlockingQueue;
  #lines: string[] = [];
  #bytes = 0;
  #dropped = 0;
  #isWriteDue = false;

  constructor(output: LineOutput) {
    this.#output = output;
    this.#queue = new BlockingQueue(output.subject);
  }

  append(line: string): void {
    if (this.#bytes >= MAX_WAITING_BYTES) this.#dropped += 1;
    else {
      this.#lines.push(line);
      this.#bytes += line.length;
    }
    if (this.#isWriteDue) return;
    this.#isWriteDue = true;
    void this.#queue.add(() => this.#write());
  }

  /** Removes the lines that wait. */
  takeLines(): readonly string[] {
    const { subject, formatWarning } = this.#output;
    const lines = this.#lines;
    if (this.#dropped > 0)
      lines.push(formatWarning(`dropped ${this.#dropped} lines of this log: ${subject} did not accept them`));
    [this.#lines, this.#bytes, this.#dropped, this.#isWriteDue] = [[], 0, 0, false];
    return lines;
  }

  async #write(): Promise<void> {
    let count = 0;
    try {
      await this.#output.write(() => {
        count = this.#lines.length + this.#dropped;
        return this.takeLines();
      });
    } catch {
      this.#dropped += count;
    }
  }
}
