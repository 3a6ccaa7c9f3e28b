/**
 * Messages of Pacemaker's IPC: a header of 40 bytes, and XML text with a final NUL. The header has two forms with the same
 * version number. They differ in how a text is sent that exceeds the buffer.
 *
 * | offset | `compressing`: up to Pacemaker 3.0.0 | `multipart`: since 3.0.1 |
 * | --- | --- | --- |
 * | 0 | number of the request or event | the same |
 * | 8 | size of the packet | the same |
 * | 24 | size of the text with its NUL | size of this part with its NUL |
 * | 28 | size of the compressed text, or 0 | flags |
 * | 32 | flags | version (1 byte); at 34: number of the part (2 bytes) |
 * | 36 | version (1 byte) | 0 |
 */
import { compress, decompress } from '../../system/bzip2.ts';

const HEADER_SIZE = 40;
const VERSION = 1;
/** The receive buffer of a client with the header `multipart`. It does not depend on that of the connection. */
const MAX_PART_SIZE = 128 * 1024;

/** The size limit after decompression. */
const MAX_REQUEST_SIZE = 8 * 1024 * 1024;

const FLAGS = {
  compressed: 1,
  wantsResponse: 0x200,
  event: 0x10000,
  part: 0x80000,
  lastPart: 0x100000,
} as const;

export type HeaderForm = 'compressing' | 'multipart';

export interface Request {
  readonly id: number;
  readonly form: HeaderForm;
  /** The client waits for a response. */
  readonly wantsResponse: boolean;
  readonly text: string;
}

/** `undefined` if the packet has another version, is damaged or too long, or is one of several parts: no supported request is so long. */
export function decodeRequest(bytes: Buffer): Request | undefined {
  const form = readForm(bytes);
  if (form === undefined) return undefined;
  const size = bytes.readUInt32LE(24);
  const flags = bytes.readUInt32LE(form === 'compressing' ? 32 : 28);
  const isCompressed = form === 'compressing' && bytes.readUInt32LE(28) > 0;
  if (size > MAX_REQUEST_SIZE) return undefined;
  const body = bytes.subarray(HEADER_SIZE);
  const text = isCompressed ? decompress(body, size) : body;
  if (text === undefined || text.length < size || (flags & FLAGS.part) !== 0) return undefined;
  return {
    id: bytes.readInt32LE(0),
    form,
    wantsResponse: (flags & FLAGS.wantsResponse) !== 0,
    text: text.toString('utf8', 0, Math.max(0, size - 1)),
  };
}

function readForm(bytes: Buffer): HeaderForm | undefined {
  if (bytes.length <= HEADER_SIZE) return undefined;
  if (bytes.readUInt8(36) === VERSION) return 'compressing';
  return bytes.readUInt8(36) === 0 && bytes.readUInt8(32) === VERSION ? 'multipart' : undefined;
}

export interface Answer {
  readonly kind: 'response' | 'event';
  /** Number of the request, or of the event. */
  readonly id: number;
  readonly form: HeaderForm;
  readonly text: string;
}

/** Resolves to the packets of the answer, or to `undefined` if it exceeds `bufferSize` even when it is compressed. */
export async function encodeAnswer(
  answer: Answer,
  bufferSize: number,
): Promise<readonly Buffer[] | undefined> {
  if (answer.form === 'multipart') return encodeParts(answer);
  const plain = Buffer.from(`${answer.text}\0`);
  const isCompressed = HEADER_SIZE + plain.length > bufferSize;
  const body = isCompressed ? await compress(plain, bufferSize - HEADER_SIZE) : plain;
  if (body === undefined) return undefined;
  const packet = createPacket(answer, body);
  packet.writeUInt32LE(plain.length, 24);
  packet.writeUInt32LE(isCompressed ? body.length : 0, 28);
  packet.writeUInt32LE(getFlags(answer) | (isCompressed ? FLAGS.compressed : 0), 32);
  packet.writeUInt8(VERSION, 36);
  return [packet];
}

function encodeParts(answer: Answer): readonly Buffer[] {
  const text = Buffer.from(answer.text);
  const partLength = MAX_PART_SIZE - HEADER_SIZE - 1;
  const count = Math.max(1, Math.ceil(text.length / partLength));
  return Array.from({ length: count }, (_, i) => {
    const body = Buffer.concat([text.subarray(i * partLength, (i + 1) * partLength), Buffer.alloc(1)]);
    const partFlags = count === 1 ? 0 : FLAGS.part | (i === count - 1 ? FLAGS.lastPart : 0);
    const packet = createPacket(answer, body);
    packet.writeUInt32LE(body.length, 24);
    packet.writeUInt32LE(getFlags(answer) | partFlags, 28);
    packet.writeUInt8(VERSION, 32);
    packet.writeUInt16LE(i, 34);
    return packet;
  });
}

const getFlags = ({ kind }: Answer): number => (kind === 'event' ? FLAGS.event : 0);

/** Fills the fields that libqb defines. */
function createPacket({ id }: Answer, body: Buffer): Buffer {
  const packet = Buffer.concat([Buffer.alloc(HEADER_SIZE), body]);
  packet.writeInt32LE(id, 0);
  packet.writeInt32LE(packet.length, 8);
  return packet;
}
