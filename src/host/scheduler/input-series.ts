/**
 * Saves the CIB of each transition, so that `crm_simulate -x` can compute the transition again. As in Pacemaker, there
 * are three series of numbered files: transitions without problems, with warnings, and with errors. When a series
 * reaches its maximum, its oldest files are overwritten.
 */
import { access, mkdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { BlockingQueue, diskOf } from '../../system/blocking-queue.ts';
import { compress } from '../../system/bzip2.ts';
import { replaceFile } from '../../system/replace-file.ts';
import type { InputText } from './input-text.ts';

const FOLDER_MODE = 0o750;
const UNSYNCED = { flush: false };
/** The limit for the inputs that wait for their compression, or for a stalled disk. */
const MAX_UNWRITTEN_BYTES = 64 * 1024 * 1024;
/** bzip2 makes a short text longer. */
const MAX_OVERHEAD_BYTES = 600;
/** bzip2 is the format that Pacemaker's tools look for, but it needs 0.1 s for each megabyte. gzip is 20 times as fast, for a quarter more space. */
const MAX_BZIP2_BYTES = 1024 * 1024;
const EXTENSIONS = ['bz2', 'gz', 'xml'] as const;

interface Content {
  readonly bytes: Uint8Array;
  readonly extension: (typeof EXTENSIONS)[number];
}

export class InputSeries {
  readonly #folder: string;
  readonly #compressions = new BlockingQueue();
  readonly #disk: BlockingQueue;
  #unwrittenBytes = 0;
  #lastPath = Promise.resolve('');

  constructor(folder: string) {
    this.#folder = folder;
    this.#disk = new BlockingQueue(diskOf(folder));
  }

  /** Resolves with the path of the file. Rejects with system errors. */
  save(input: InputText): Promise<string> {
    if (input.data !== undefined) this.#lastPath = this.#saveData(input, input.data);
    return this.#lastPath;
  }

  async #saveData(input: InputText, data: Uint8Array): Promise<string> {
    if (this.#unwrittenBytes > MAX_UNWRITTEN_BYTES)
      throw new Error('too many earlier inputs are not written yet');
    this.#unwrittenBytes += data.length;
    try {
      const content = await this.#compressions.run(() => pack(data));
      return await this.#disk.run(() => this.#write(input, content));
    } finally {
      this.#unwrittenBytes -= data.length;
    }
  }

  async #write({ series, maxFiles }: InputText, { bytes, extension }: Content): Promise<string> {
    await mkdir(this.#folder, { recursive: true, mode: FOLDER_MODE });
    const numberFile = join(this.#folder, `${series}.last`);
    const next = Number.parseInt(await readFile(numberFile, 'utf8').catch(() => ''), 10) || 0;
    const number = maxFiles > 0 && next >= maxFiles ? 0 : next;
    const stem = join(this.#folder, `${series}-${number}`);
    await replaceFile(`${stem}.${extension}`, bytes, UNSYNCED);
    for (const other of EXTENSIONS) if (other !== extension) await rm(`${stem}.${other}`, { force: true });
    await replaceFile(numberFile, `${number + 1}\n`, UNSYNCED);
    return `${stem}.${extension}`;
  }
}

async function pack(data: Uint8Array): Promise<Content> {
  // Each chunk costs a turn of the event loop.
  if (data.length > MAX_BZIP2_BYTES)
    return { bytes: await promisify(gzip)(data, { chunkSize: 256 * 1024 }), extension: 'gz' };

  const bytes = await tryCompress(data);
  return bytes === undefined ? { bytes: data, extension: 'xml' } : { bytes, extension: 'bz2' };
}

/** Does not run the program `bzip2`: a fork slows all of `pacemakerd` down, just when a recovery starts. */
async function tryCompress(data: Uint8Array): Promise<Buffer | undefined> {
  try {
    // `crm_simulate` needs the program to read the file.
    await access('/bin/bzip2');
    return await compress(
      Buffer.from(data.buffer, data.byteOffset, data.length),
      data.length + MAX_OVERHEAD_BYTES,
    );
  } catch {
    return undefined;
  }
}
