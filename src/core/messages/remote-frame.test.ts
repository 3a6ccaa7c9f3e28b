import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../base/random.ts';
import { encodeFrame, FrameReader, MAX_FRAME_BYTES } from './remote-frame.ts';

const createReader = () => new FrameReader(() => assert.fail('nothing is unpacked'));
const createFrame = (text: string) => Buffer.concat(encodeFrame(text, 0x46));

test('the header has the layout of Pacemaker', () => {
  const header = 'bddbdaba 01000000 46000000 00000000 00000000 00000000 f1000000 28000000 00000000 c9000000';
  assert.equal(createFrame('x'.repeat(200)).toString('hex', 0, 40), header.replaceAll(' ', ''));
});

test('frames are read however their bytes are split', () => {
  const texts = ['<a/>', '', '<b c="ä€"/>', 'x'.repeat(300)];
  const bytes = Buffer.concat(texts.map(createFrame));
  for (const size of [1, 7, 40, 45, bytes.length]) {
    const reader = createReader();
    const read: string[] = [];
    for (let i = 0; i < bytes.length; i += size) read.push(...reader.read(bytes.subarray(i, i + size)).texts);
    assert.deepEqual(read, texts);
  }
});

test('a frame of a big-endian host is read', () => {
  const frame = createFrame('<a/>');
  frame.subarray(0, 40).swap32();
  assert.deepEqual(createReader().read(frame), { texts: ['<a/>'] });
});

test('a wrong header is refused before its text arrives, and nothing after it is read', () => {
  const cases = [
    [0, 1, /no frame/],
    [24, MAX_FRAME_BYTES + 1, /the limit is/],
    [24, 0, /do not fit/],
    [28, 0, /do not fit/],
    [32, 6, /do not fit/],
    [36, 0xffffffff, /do not fit/],
  ] as const;
  for (const [offset, value, problem] of cases) {
    const header = createFrame('<b/>').subarray(0, 40);
    header.writeUInt32LE(value, offset);
    const reader = createReader();
    const read = reader.read(Buffer.concat([createFrame('<a/>'), header]));
    assert.deepEqual(read.texts, ['<a/>']);
    assert.match(read.problem ?? '', problem);
    assert.deepEqual(reader.read(createFrame('<c/>')).texts, []);
  }
  assert.match(createReader().read(createFrame('<a/>').fill(1, 44)).problem ?? '', /NUL/);
});

test('a damaged frame never changes the frames before it', () => {
  const random = new Random(1);
  for (let round = 0; round < 3000; round += 1) {
    const damaged = Buffer.concat([createFrame('<b/>'), createFrame('<c/>')]);
    for (let i = random.within(1, 4); i > 0; i -= 1)
      damaged[random.below(damaged.length)] = random.below(256);
    const { texts } = createReader().read(Buffer.concat([createFrame('<a/>'), damaged]));
    assert.equal(texts[0], '<a/>');
    assert.ok(texts.length <= 3);
  }
});

/** The body is never read: each test has its own function in the place of bzip2. */
function createCompressedFrame(textSize: number): Buffer {
  const frame = createFrame('body');
  frame.writeUInt32LE(5, 32);
  frame.writeUInt32LE(textSize, 36);
  return frame;
}

test('a compressed frame that announces more than the limit is refused by its header', () => {
  const header = createCompressedFrame(MAX_FRAME_BYTES).subarray(0, 40);
  assert.match(createReader().read(header).problem ?? '', /the limit is/);
});

test('the compressed frames of one chunk share the limit', () => {
  const reader = new FrameReader((_, size) => new Uint8Array(size));
  const chunk = Buffer.concat([createCompressedFrame(100), createCompressedFrame(MAX_FRAME_BYTES - 40)]);
  const { texts, problem = '' } = reader.read(chunk);
  assert.equal(texts.length, 1);
  assert.match(problem, /arrive together unpack to more than/);
});
