import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { LineChannel } from './line-channel.ts';

/** Returns the length of the received line, or the reason for the end of the connection. */
const receiveLine = (mebibytes: number) =>
  new Promise<number | string>(resolve => {
    const socket = new PassThrough();
    const channel = new LineChannel(socket, { line: ({ length }) => resolve(length), closed: resolve });
    const piece = Buffer.alloc(2 ** 20, 'x');
    for (let i = 0; i < mebibytes; i += 1) socket.write(piece);
    channel.send('');
  });

test('a line has room for a CIB at both of its limits', async () =>
  assert.equal(await receiveLine(96), 96 * 2 ** 20));

test('a line above 128 MiB ends the connection', async () =>
  assert.equal(await receiveLine(129), 'line too long'));
