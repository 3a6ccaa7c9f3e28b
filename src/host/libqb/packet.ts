/**
 * Messages of Pacemaker's IPC: a header of 40 bytes, and XML text with a final NUL. Pacemaker 2.x and 3.0.0 use this form:
 *
 * | offset | content |
 * | --- | --- |
 * | 0 | request number, or number of the event |
 * | 8 | size of the packet |
 * | 24 | size of the text with its NUL |
 * | 28 | size of the compressed text, or 0 |
 * | 32 | flags |
 * | 36 | version (1 byte) |
 */
import { compress, decompress } from '../../system/bzip2.ts';

const HEADER_SIZE = 40;
const VERSION = 1;

const FLAGS = { compressed: 1, wantsResponse: 0x200, event: 0x10000 } as const;

export interface Request {
  readonly id: number;
  /** The client waits for a response. */
  readonly wantsResponse: boolean;
  readonly text: string;
}

/** `undefined` if the packet has another version or is damaged. */
export function decodeRequest(bytes: Buffer): Request | undefined {
  if (bytes.length <= HEADER_SIZE || bytes.readUInt8(36) !== VERSION) return undefined;
  const size = bytes.readUInt32LE(24);
  const isCompressed = bytes.readUInt32LE(28) > 0;
  const body = bytes.subarray(HEADER_SIZE);
  const text = isCompressed ? decompress(body, size) : body;
  if (text === undefined || text.length < size) return undefined;
  return {
    id: bytes.readInt32LE(0),
    wantsResponse: (bytes.readUInt32LE(32) & FLAGS.wantsResponse) !== 0,
    text: text.toString('utf8', 0, Math.max(0, size - 1)),
  };
}

interface Answer {
  readonly kind: 'response' | 'event';
  /** Number of the request, or of the event. */
  readonly id: number;
  readonly text: string;
}

/** Compresses the text if the packet would exceed `maxSize`. Resolves to `undefined` if it is still too long then. */
export async function encodeAnswer({ kind, id, text }: Answer, maxSize: number): Promise<Buffer | undefined> {
  const plain = Buffer.from(`${text}\0`);
  const isCompressed = HEADER_SIZE + plain.length > maxSize;
  const body = isCompressed ? await compress(plain, maxSize - HEADER_SIZE) : plain;
  if (body === undefined) return undefined;
  const header = Buffer.alloc(HEADER_SIZE);
  header.writeInt32LE(id, 0);
  header.writeInt32LE(HEADER_SIZE + body.length, 8);
  header.writeUInt32LE(plain.length, 24);
  header.writeUInt32LE(isCompressed ? body.length : 0, 28);
  const flags = (kind === 'event' ? FLAGS.event : 0) | (isCompressed ? FLAGS.compressed : 0);
  header.writeUInt32LE(flags, 32);
  header.writeUInt8(VERSION, 36);
  return Buffer.concat([header, body]);
}
