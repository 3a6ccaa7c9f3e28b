/**
 * Frames of Pacemaker Remote: a header of 40 bytes, then XML and a NUL. The numbers of the header have the sender's byte
 * order, which the first one shows. Pacemaker 3.0.4 compresses a long text with bzip2; this project only reads such frames.
 */
import { type Failure, failWith, isExpectedFailure } from '../base/failure.ts';

const MAGIC = 0xbadadbbd;
const VERSION = 1;
const HEADER_SIZE = 40;
const OFFSET = { version: 4, counter: 8, size: 24, text: 28, compressedSize: 32, textSize: 36 } as const;

/** The protocol has no limit. The largest message is a CIB: up to 60 MB with its escapes, at the supported size. */
export const MAX_FRAME_BYTES = 128 * 1024 * 1024;

/** The two parts must be sent as separate TLS records: Pacemaker reads one record for each event of its socket. */
export function encodeFrame(text: string, counter: number): readonly [header: Uint8Array, body: Uint8Array] {
  const body = new TextEncoder().encode(`${text}\0`);
  const header = new DataView(new ArrayBuffer(HEADER_SIZE));
  header.setUint32(0, MAGIC, true);
  header.setUint32(OFFSET.version, VERSION, true);
  header.setBigUint64(OFFSET.counter, BigInt(counter), true);
  header.setUint32(OFFSET.size, HEADER_SIZE + body.length, true);
  header.setUint32(OFFSET.text, HEADER_SIZE, true);
  header.setUint32(OFFSET.textSize, body.length, true);
  return [new Uint8Array(header.buffer), body];
}

export interface ReadFrames {
  readonly texts: readonly string[];
  /** The bytes after the texts are no frame. The connection must be closed. */
  readonly problem?: string;
}

interface Header {
  readonly size: number;
  readonly textOffset: number;
  /** With the NUL, and after the decompression. */
  readonly textSize: number;
  readonly isCompressed: boolean;
}

/** Returns undefined if the data are damaged, or unpack to more than `maxSize` bytes. It must not hold more than these. */
export type Decompress = (data: Uint8Array, maxSize: number) => Uint8Array | undefined;

/** Splits the bytes of one connection into frames. Until a frame is complete, it holds only bytes that have arrived. */
export class FrameReader {
  /** The start of a frame is in its first `#length` bytes. */
  #buffer = new Uint8Array(0);
  #length = 0;
  #problem: string | undefined;
  readonly #decompress: Decompress;

  constructor(decompress: Decompress) {
    this.#decompress = decompress;
  }

  read(chunk: Uint8Array): ReadFrames {
    const texts: string[] = [];
    if (this.#problem === undefined) {
      this.#append(chunk);
      this.#problem = this.#readFrames(texts);
    }
    return this.#problem === undefined ? { texts } : { texts, problem: this.#problem };
  }

  #append(chunk: Uint8Array): void {
    const length = this.#length + chunk.length;
    if (length > this.#buffer.length) {
      const buffer = new Uint8Array(Math.max(length, 2 * this.#buffer.length));
      buffer.set(this.#buffer);
      this.#buffer = buffer;
    }
    this.#buffer.set(chunk, this.#length);
    this.#length = length;
  }

  #readFrames(texts: string[]): string | undefined {
    let unpackedBytes = 0;
    while (this.#length >= HEADER_SIZE) {
      const header = readHeader(this.#buffer);
      if (isExpectedFailure(header)) return header.message;
      const { size, textSize, isCompressed } = header;
      if (this.#length < size) break;

      // One chunk can have a hundred short frames that each unpack to the limit.
      if (isCompressed) unpackedBytes += textSize;
      if (unpackedBytes > MAX_FRAME_BYTES)
        return `frames that arrive together unpack to more than ${MAX_FRAME_BYTES} bytes`;

      const text = this.#readText(header);
      if (isExpectedFailure(text)) return text.message;
      texts.push(text);
      this.#buffer = this.#buffer.slice(size, this.#length);
      this.#length -= size;
    }
    return undefined;
  }

  #readText({ size, textOffset, textSize, isCompressed }: Header): string | Failure {
    const body = this.#buffer.subarray(textOffset, size);
    const bytes = isCompressed ? this.#decompress(body, textSize) : body;
    if (bytes?.length !== textSize)
      return failWith(
        `a compressed frame does not unpack to the ${textSize} bytes that its header announces`,
      );
    if (bytes.at(-1) !== 0) return failWith('the text of a frame does not end with NUL');

    // An agent's output can be in any encoding, so invalid bytes are replaced.
    return new TextDecoder().decode(bytes.subarray(0, -1));
  }
}

function readHeader(bytes: Uint8Array): Header | Failure {
  const view = new DataView(bytes.buffer, bytes.byteOffset, HEADER_SIZE);
  const isLittleEndian = view.getUint32(0, true) === MAGIC;
  const read = (offset: number) => view.getUint32(offset, isLittleEndian);
  if (read(0) !== MAGIC) return failWith('the data are no frame of Pacemaker Remote');

  const size = read(OFFSET.size);
  const textOffset = read(OFFSET.text);
  const textSize = read(OFFSET.textSize);
  const compressedSize = read(OFFSET.compressedSize);
  const isCompressed = compressedSize !== 0;
  const bodySize = isCompressed ? compressedSize : textSize;

  const largestSize = isCompressed ? Math.max(size, textOffset + textSize) : size;
  if (largestSize > MAX_FRAME_BYTES)
    return failWith(`a frame has ${largestSize} bytes, the limit is ${MAX_FRAME_BYTES}`);
  if (textOffset < HEADER_SIZE || textSize === 0 || textOffset + bodySize !== size)
    return failWith(
      `the sizes in the header of a frame do not fit: ${textOffset} + ${bodySize} is not ${size}`,
    );
  return { size, textOffset, textSize, isCompressed };
}
