import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { encodeFrame, FrameAssembler } from './frame-codec.ts';

const LONG = { kind: 'payload', to: 'b', payload: '<lrm_resource id="r"/>'.repeat(100_000) };
const countBytes = pieces => pieces.reduce((sum, piece) => sum + piece.length, 0);

test('a frame is the same after its pieces are put together, with and without compression', () => {
  const frames = [
    LONG,
    { kind: 'payload', payload: 'é' },
    { kind: 'payload', payload: randomBytes(600_000).toString('hex') },
  ];
  for (const mayCompress of [false, true]) {
    for (const frame of frames) {
      const assembler = new FrameAssembler();
      assert.deepEqual(
        encodeFrame(frame, { mayCompress }).flatMap(piece => assembler.add('1:1', piece) ?? []),
        [frame],
      );
    }
  }
  assert.ok(countBytes(encodeFrame(LONG, { mayCompress: true })) < countBytes(encodeFrame(LONG)) / 20);
});

test('frames are compressed only when every process has announced that it reads them', () => {
  const assembler = new FrameAssembler();
  const [announcing] = encodeFrame({ kind: 'farewell' });
  const ofEarlierRelease = Buffer.from([3, ...announcing.subarray(1)]);
  assert.equal(assembler.isCompressionRead, false);
  assembler.keepOnly(['1:10', '2:20']);
  assembler.add('1:10', announcing);
  assert.equal(assembler.isCompressionRead, false);
  assert.deepEqual(assembler.add('2:20', ofEarlierRelease), { kind: 'farewell' });
  assembler.keepOnly(['1:10']);
  assert.equal(assembler.isCompressionRead, false, 'the process may return with the next ring');
  assembler.keepOnly(['1:10', '2:21']);
  assembler.add('2:21', announcing);
  assert.equal(assembler.isCompressionRead, true);
  assembler.keepOnly(['1:10', '2:22']);
  assert.equal(assembler.isCompressionRead, false);
});

test('damaged compressed data are dropped', () => {
  const [piece] = encodeFrame(LONG, { mayCompress: true });
  assert.equal(new FrameAssembler().add('1:1', piece.subarray(0, 100)), undefined);
});
