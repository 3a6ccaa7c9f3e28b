/** The standard streams of a tool. Loading the streams of Node.js would take longer than running a small tool. */

import { writeSync } from 'node:fs';
import { exitNumberOfFailedWrite } from '../core/model/exit-code.ts';

export const STANDARD_OUTPUT = 1;
export const STANDARD_ERROR = 2;
/** Delay before the next write to a full pipe. */
const RETRY_DELAY_MS = 5;

/** Writes a text completely, or ends the process. */
export function writeFully(descriptor: number, text: string): void {
  const bytes = Buffer.from(text);
  for (let i = 0; i < bytes.length;) {
    try {
      i += writeSync(descriptor, bytes, i);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code !== 'EAGAIN') process.exit(exitNumberOfFailedWrite(code));
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_DELAY_MS);
    }
  }
}
