import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRemotePort } from './remote-port.ts';

test('PCMK_remote_port replaces the default port; an invalid value is logged and ignored', () => {
  const lines: string[] = [];
  const read = (text?: string) =>
    readRemotePort({ PCMK_remote_port: text }, { write: (_level, line) => void lines.push(line) });
  assert.equal(read(), 3121);
  assert.equal(read(''), 3121);
  assert.equal(read('3200'), 3200);
  assert.deepEqual(lines, []);
  assert.equal(read('65536'), 3121);
  assert.equal(read('0'), 3121);
  assert.equal(read('high'), 3121);
  assert.equal(lines.at(-1), 'PCMK_remote_port is no number from 1 to 65535: high; using 3121');
});
