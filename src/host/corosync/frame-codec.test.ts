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
  for (const frame of frames) {
    const assembler = new FrameAssembler();
    assert.deepEqual(
      encodeFrame(frame).flatMap(piece => assembler.add('1:1', piece) ?? []),
      [frame],
    );
  }
  assert.ok(countBytes(encodeFrame(LONG)) < LONG.payload.length / 20);
});

test('a greeting is never compressed, and has the bit that a refused release requires', () => {
  const [piece] = encodeFrame({
    ...{
      kind: 'greeting',
      node: { id: '1', name: 'a' },
      incarnation: 'i',
      number: 1,
      boot: 'b'.repeat(5000),
    },
    ...{ protocol: { version: 1, oldest: 1 }, configuredNodes: [], ring: 1, quorate: true },
    ...{ previous: '', isEstablished: false },
  });
  assert.equal(piece[0], 0b0111);
  assert.equal(new FrameAssembler().add('1:1', piece).kind, 'greeting');
});

test('damaged compressed data are dropped', () => {
  const [piece] = encodeFrame(LONG);
  assert.equal(new FrameAssembler().add('1:1', piece.subarray(0, 100)), undefined);
});

test('a frame has room for the CIB of the largest supported cluster', () => {
  const payload = 'x'.repeat(60e6);
  const assembler = new FrameAssembler();
  const [frame] = encodeFrame({ kind: 'payload', payload }).flatMap(
    piece => assembler.add('1:1', piece) ?? [],
  );
  assert.ok(frame.payload === payload);
});
